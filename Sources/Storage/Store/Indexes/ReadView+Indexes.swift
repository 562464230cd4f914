import Access
import Catalogue
import Core
import LMDB
import Records

extension ReadView {
    /// The status of an index. One that this snapshot does not have is neither built nor usable.
    package func status(of index: IndexDefinition) throws(StoreError) -> IndexStatus {
        try IndexStatus.read(index.id, reader.transaction, databases) ?? IndexStatus(phase: .dropped)
    }

    /// Bytes that the entries of all indexes take in the state's file.
    package func indexBytes() throws(StoreError) -> Int {
        try lmdbBorrowing(reader.transaction) { [databases] transaction throws(LMDBError) in
            try transaction.bytes(databases[.indexes])
        }
    }

    /// What the next `Command.indexStep` is for: a dropped index that still has entries, else a sweep, else the oldest
    /// index that is not built. Nil if there is nothing to do.
    ///
    /// - Parameter isLowOnSpace: leaves out builds, whose steps would be refused.
    package func nextIndexWork(isLowOnSpace: Bool) throws(StoreError) -> UInt32? {
        let all = try IndexStatus.readAll(reader.transaction, databases)
        if let dropped = all.first(where: { $0.status.phase == .dropped }) { return dropped.index }
        if let sweep = try nextSweep() { return sweep }
        return isLowOnSpace ? nil : all.first { !$0.status.isBuilt }?.index
    }

    /// Whether this work is a build that hints can speed up: more records lack their entries than one step indexes.
    package func wantsHints(_ work: UInt32) throws(StoreError) -> Bool {
        guard catalogue.level.knowsIndexHints, let (dataset, index) = catalogue.index(work) else { return false }
        let status = try status(of: index)
        return try figures(of: dataset.id).records > status.entries &+ status.longKeys
            &+ UInt64(Limits.indexStepRecords)
    }

    /// The next step of this work. If hints have indexed every record, it says so, and each node checks that.
    package func step(of work: UInt32) throws(StoreError) -> Command {
        guard catalogue.level.checksBuildEnds, let (dataset, index) = catalogue.index(work) else {
            return .indexStep(index: work)
        }
        let status = try status(of: index)
        let records = try figures(of: dataset.id).records
        let isComplete = status.phase == .hinted && status.entries &+ status.longKeys == records
        return .indexStep(index: work, recordsMax: isComplete ? 0 : nil)
    }

    /// Estimates the bytes of the twin that level 4 will give the index, by the dataset's first records. Nil if it will
    /// get none.
    package func bytesOfTwin(of number: UInt32) throws(StoreError) -> Int? {
        guard !catalogue.level.foldsAllPunctuation, let (dataset, index) = catalogue.index(number),
            index.hasFirstFolding
        else { return nil }
        let layout = IndexKey(index.twin(id: number), dataset.schema)
        let keyBytes: Int = try Self.meanKeyBytes(layout, in: dataset.id, reader.transaction, databases)
        // LMDB and the checksum add 16 bytes to a key, and a page that has split is half full.
        return 2 * (keyBytes + 16) * Int(try figures(of: dataset.id).records)
    }

    private static func meanKeyBytes(
        _ layout: IndexKey, in dataset: DatasetID, _ transaction: borrowing ReadTransaction, _ databases: Databases
    ) throws(StoreError) -> Int {
        let prefix: [UInt8] = Applier.key(dataset, [])
        var (keys, sampled): ([UInt8], Int) = ([], 0)
        do {
            let cursor = try transaction.cursor(databases.records)
            var more: Bool = try cursor.seek(prefix.span.bytes)
            while more, sampled < Limits.indexStepRecords, cursor.key.starts(with: prefix) {
                let whole: RawSpan = cursor.key
                let key: RawSpan = whole.extracting(prefix.count..<whole.byteCount)
                let record = try RecordView(cursor.value)
                try record.verify(key: key)
                _ = layout.appendEntry(of: record, key: key, to: &keys)
                sampled += 1
                more = try cursor.next()
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
        return keys.count / max(1, sampled)
    }

    /// Calls with the key of each entry from `low` on and below `high`, until `body` says false. Each is verified by
    /// its checksum. Entries pass no mask: the caller answers for the range.
    ///
    /// - Parameters:
    ///   - low: begins with an index's `IndexKey.prefix`. Neither bound need be an entry's key.
    ///   - backwards: from the last entry of the range to the first.
    /// - Returns: whether `body` took all entries of the range.
    @discardableResult
    func walkEntries(
        from low: [UInt8], to high: [UInt8], backwards: Bool = false,
        _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) throws(StoreError) -> Bool {
        try IndexEntries.walk(
            from: low.span.bytes, to: high.span.bytes, backwards: backwards, reader.transaction, databases, body)
    }
}
