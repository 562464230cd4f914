import Core
import LMDB
import Records

/// The changes of an index that keep its status true.
extension IndexStatus {
    /// Adds an entry that is not there, and returns its sums.
    ///
    /// - Parameters:
    ///   - uniqueBytes: what `IndexKey.appendEntry` has returned.
    ///   - isAscending: the entry follows the one before closely, so the search begins at that one's leaf.
    @discardableResult
    mutating func insert(
        _ key: RawSpan, uniqueBytes: Int, isAscending: Bool = false, _ transaction: inout WriteTransaction,
        _ databases: Databases
    ) throws(StoreError) -> DatasetStatistics {
        if try Self.isShared(key.extracting(first: uniqueBytes), transaction, databases) { duplicates += 1 }
        let value = IndexEntries.value(of: key)
        do throws(LMDBError) {
            if isAscending {
                try transaction.set(databases[.indexes], key, value.span.bytes)
            } else {
                try transaction.put(databases[.indexes], key, value.span.bytes)
            }
        } catch { throw .environment(error) }
        let one = DatasetStatistics(records: 1, digest: RecordsDigest(key: key, record: value.span.bytes))
        statistics.add(one)
        return one
    }

    /// Removes an entry, and returns its sums. Throws damage if it is not there.
    @discardableResult
    mutating func remove(
        _ key: RawSpan, uniqueBytes: Int, _ transaction: inout WriteTransaction, _ databases: Databases
    ) throws(StoreError) -> DatasetStatistics {
        let wasThere: Bool
        do throws(LMDBError) { wasThere = try transaction.delete(databases[.indexes], key) } catch {
            throw .environment(error)
        }
        guard wasThere else { throw IndexKey.damage }
        if duplicates > 0, try Self.isShared(key.extracting(first: uniqueBytes), transaction, databases) {
            duplicates -= 1
        }
        let one = IndexEntries.statistics(of: key)
        statistics.remove(one)
        return one
    }

    /// Whether a stored entry has this unique beginning.
    private static func isShared(_ unique: RawSpan, _ transaction: borrowing WriteTransaction, _ databases: Databases)
        throws(StoreError) -> Bool
    {
        guard !unique.isEmpty else { return false }
        return try IndexEntries.count(beginningWith: unique, most: 1, transaction, databases) > 0
    }

    /// Moves the cursor past the next records, and calls with each one that needs an entry. After the dataset's last
    /// record the status is built. Returns the number of records passed.
    @inline(__always)
    mutating func pass(
        _ recordsMax: Int, of dataset: DatasetID, _ transaction: borrowing WriteTransaction, _ databases: Databases,
        _ body: (borrowing RecordView, _ key: RawSpan) -> Void
    ) throws(StoreError) -> Int {
        var (records, bytes) = (0, 0)
        let (prefix, first) = (Applier.key(dataset, []), Applier.key(dataset, cursor + [0]))
        do {
            let rows = try transaction.cursor(databases.records)
            var more = try rows.seek(first.span.bytes)
            while more, rows.key.starts(with: prefix) {
                bytes += rows.value.byteCount
                guard records < recordsMax, records == 0 || bytes <= Limits.indexStepBytes else { return records }
                let whole = rows.key
                let key = whole.extracting(prefix.count..<whole.byteCount)
                let record = try RecordView(rows.value)
                try record.verify(key: key)
                if key.byteCount > Limits.indexedKeyBytes { longKeys += 1 } else { body(record, key) }
                cursor.removeAll(keepingCapacity: true)
                key.withUnsafeBytes { cursor.append(contentsOf: $0) }
                records += 1
                more = try rows.next()
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
        phase = .built
        cursor = []
        return records
    }
}
