import Access
import Catalogue
import Core
import LMDB
import Records

/// Writes and removes the rows of `changes`, and notes since when rights have held.
extension Applier {
    /// Old rows go whenever the log's time passes a multiple of this, so also where nobody writes any more.
    private static var expiryMilliseconds: Int64 { 10_000 }
    /// The most rows that expire at such a time, and the least that an entry with changes may remove.
    static let expiryRowsByTime = 1_000, expiryRowsByWrite = 8

    func decidingFields(of dataset: Dataset) -> FieldMask {
        if let known = deciding[dataset.id] { return known }
        let fields = ChangeFilter.decidingFields(of: dataset, in: catalogue)
        deciding[dataset.id] = fields
        return fields
    }

    /// - Parameter new: empty for a deletion.
    func noteChange(of key: RawSpan, from old: RecordView?, to new: RawSpan, _ target: WriteTarget, at index: LogIndex)
    {
        if let old {
            pending.add(key: key, from: old.bytes, to: new, target, at: index)
        } else {
            pending.add(key: key, from: RawSpan(), to: new, target, at: index)
        }
    }

    /// Stores the changes of a batch that is taken. Up to twice as many old rows go, so removal keeps up.
    @inline(never)
    func storeChanges(of entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        var statistics = try statistics(of: .changes, transaction)
        let link: UInt32? =
            catalogue.level.knowsHistories ? HistoryFingerprint.link(entry.payload, to: statistics.digest) : nil
        let rows: Int
        do throws(LMDBError) {
            rows = try pending.store(at: entry.time, link: link, in: databases[.changes], &statistics, &transaction)
        } catch {
            // Only a damaged key can be above that of a new row.
            throw error.isImpossibleKey ? ChangeRow.damage : .environment(error)
        }
        summed[SummedDatabase.changes.rawValue] = statistics
        try removeChanges(oldAt: entry.time, rowsMax: max(Self.expiryRowsByWrite, 2 * rows), &transaction)
    }

    /// Removes expired rows as the log's time advances.
    @inline(__always)
    func expireChanges(from before: LogTime, to time: LogTime, _ transaction: inout WriteTransaction) throws(StoreError)
    {
        guard time.milliseconds / Self.expiryMilliseconds != before.milliseconds / Self.expiryMilliseconds else {
            return
        }
        try removeChanges(oldAt: time, rowsMax: Self.expiryRowsByTime, &transaction)
    }

    @inline(never)
    func removeChanges(oldAt time: LogTime, rowsMax: Int, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        if let oldestChange, oldestChange.isKept(at: time) { return }
        var statistics = try statistics(of: .changes, transaction)
        let rows = try oldChanges(at: time, rowsMax: rowsMax, &statistics, transaction)
        guard let last = rows.last else { return }
        var key = ByteWriter(capacity: 10)
        for row in rows {
            row.position.write(over: &key)
            let wasThere: Bool
            do throws(LMDBError) { wasThere = try transaction.delete(databases[.changes], key.bytes) } catch {
                throw .environment(error)
            }
            guard wasThere else { throw ChangeRow.damage }
        }
        summed[SummedDatabase.changes.rawValue] = statistics
        guard catalogue.level.knowsHistories else { return }
        var checksum = ByteWriter(capacity: 4)
        checksum.write(last.checksum)
        try put(&transaction, databases.meta, HistoryFingerprint.expiredKey, checksum.bytes)
    }

    /// The first rows that are no longer kept. Takes them out of the statistics.
    private func oldChanges(
        at time: LogTime, rowsMax: Int, _ statistics: inout DatasetStatistics, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> [ChangeRow] {
        var rows: [ChangeRow] = []
        oldestChange = time
        do {
            let cursor = try transaction.cursor(databases[.changes])
            var more = try cursor.first()
            while more {
                let row = try ChangeRow(key: cursor.key, value: cursor.value)
                guard rows.count < rowsMax, !row.time.isKept(at: time) else {
                    oldestChange = row.time
                    break
                }
                rows.append(row)
                statistics.remove(key: cursor.key, value: cursor.value)
                more = try cursor.next()
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw ChangeRow.damage }
        return rows
    }

    /// Writes `since` of the objects whose rights the entry breaks, and deletes that of those which it deletes.
    func noteBreaks(
        _ results: [CatalogueResult], from old: Catalogue, to new: Catalogue, at entry: LogEntry,
        _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        guard new.level.knowsChanges else { return }
        for result in results where result.effect == .deleted {
            // The catalogue's key is the object's kind and its number.
            for key in result.removed { try delete(&transaction, databases.meta, Since.prefix + key.dropFirst()) }
        }
        for object in BrokenRights.objects(results, from: old, to: new, at: entry.time) {
            var value = ByteWriter(capacity: 12)
            value.write(entry.index.rawValue)
            if new.level.knowsHistories, let dataset = new.dataset(DatasetID(rawValue: object)) {
                value.write(try link(to: dataset.id, at: entry.time, transaction))
            }
            try put(&transaction, databases.meta, Since.key(object), value.bytes)
        }
    }

    /// A hash of the time and of the dataset's records, which may have been written without changes.
    private func link(
        to dataset: DatasetID, at time: LogTime, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> UInt32 {
        let stored: DatasetStatistics = try DatasetStatistics.read(transaction, databases, dataset)
        let current: DatasetStatistics = figures.first { $0.dataset == dataset }?.figures ?? stored
        var out = ByteWriter(capacity: 8)
        out.write(time.milliseconds)
        return HistoryFingerprint.link(out.bytes, to: current.digest)
    }
}

/// In `meta`: `since | object u32 → index u64`, the last entry that broke the object's rights (`BrokenRights`). From
/// level 4 on, a dataset's index is followed by a link u32 to its records (`HistoryFingerprint`).
enum Since {
    static let prefix = Array("since".utf8)

    static func key(_ object: UInt32) -> [UInt8] {
        var out = ByteWriter(capacity: 9)
        out.write(raw: prefix)
        out.write(object)
        return out.bytes
    }

    /// Reads an object's index; 0 if it has none.
    static func read(
        _ object: UInt32, _ transaction: borrowing ReadTransaction, _ databases: Databases
    ) throws(StoreError) -> LogIndex {
        guard let bytes = try databases.meta.value(of: key(object), transaction) else { return LogIndex(0) }
        guard bytes.count >= 8 else { throw .corrupt(path: "meta/since", what: "\(bytes.count) bytes") }
        return LogIndex(bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
    }
}

extension LogTime {
    /// Whether changes of this time are still stored. One rule for removing and for reading, or a deletion could be
    /// lost.
    package func isKept(at now: LogTime) -> Bool { milliseconds >= now.milliseconds - Limits.changeMilliseconds }
}
