import Catalogue
import Core
import LMDB
import Records

/// Declares indexes, and clears dropped ones a step at a time.
///
/// Below level 8 steps build them too. After every entry of the log, an index then holds the entries of the records up
/// to its cursor. Once it is hinted it holds those of some later records too, and never any other.
extension Applier {
    /// Entries that one step clears. They lie side by side, so they cost fewer pages than a step of a build.
    static let clearedEntries = 8 * Limits.indexStepRecords
    /// Records that the first steps of one change of the catalogue index, however many datasets it names.
    private static let declaredRecords = Limits.indexesPerDataset * Limits.indexStepRecords

    /// `Command.indexStep`. Does nothing for an index that is built or gone.
    func step(index: UInt32, recordsMax: Int, at entry: LogEntry, _ transaction: inout WriteTransaction)
        throws(StoreError)
    {
        guard let position = try find(index: index, transaction) else { return }
        switch statuses[position].status.phase {
        case .built: break
        case .dropped: try clear(at: position, &transaction)
        case .declared:
            guard recordsMax == 0 else { return }
            guard let (dataset, definition) = catalogue.index(index) else { throw IndexKey.damage }
            try makeReady(definition, of: dataset, at: position, &transaction)
            try retireIndexes(at: entry, &transaction)
        case .building, .hinted:
            guard let (dataset, definition) = catalogue.index(index) else { throw IndexKey.damage }
            _ = try build(definition, of: dataset, at: position, recordsMax: recordsMax, &transaction)
            if statuses[position].status.isBuilt { return try retireIndexes(at: entry, &transaction) }
            guard recordsMax == 0, catalogue.level.checksBuildEnds else { return }
            throw .corrupt(path: "indexes", what: "index \(index) is complete on the leader, and not here")
        }
    }

    /// `Command.indexHint`. Does nothing for an index that is declared, built or gone, and skips missing records.
    func follow(_ hint: IndexHint, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard let (dataset, definition) = catalogue.index(hint.index) else { return }
        let position = try position(ofIndex: hint.index, transaction)
        guard [.building, .hinted].contains(statuses[position].status.phase) else { return }
        statuses[position].status.phase = .hinted
        let layout = IndexKey(definition, dataset.schema)
        let keys = hint.bytes
        var found = FoundEntries()
        for range in hint.keys {
            let key = keys.span.bytes.extracting(range)
            guard let record = try stored(RecordKey(dataset.id, key), dataset.id, transaction) else {
                try verifyAbsence(of: RecordKey(dataset.id, key), in: dataset.id, transaction)
                continue
            }
            found.add(layout, of: record, key: key)
        }
        try insert(found, at: position, ifAbsent: true, &transaction)
    }

    /// Checks the records on both sides of a key that was not found. A search that a damaged key has misled ends
    /// beside that key, or between two that do not enclose the wanted one.
    private func verifyAbsence(
        of key: borrowing RecordKey, in dataset: DatasetID, _ transaction: borrowing WriteTransaction
    )
        throws(StoreError)
    {
        do {
            let cursor = try transaction.cursor(databases.records)
            var isFound = try cursor.seek(key.bytes)
            for side in [1, -1] {
                if side < 0 { isFound = try isFound ? cursor.previous() : cursor.last() }
                guard isFound else { continue }
                let whole = cursor.key
                guard whole.byteCount > 4, whole.order(key.bytes) * side > 0 else { throw IndexKey.damage }
                let record = try RecordView(cursor.value)
                try record.verify(key: whole.extracting(4..<whole.byteCount))
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
    }

    /// Drops the replaced indexes whose successors are built. That changes the catalogue, and so the policy index.
    func retireIndexes(at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        var (changed, results) = (catalogue, [CatalogueResult]())
        for dataset in catalogue.datasetsWithReplacedIndexes {
            var built: [UInt32] = []
            for index in dataset.indexes {
                let position: Int = try position(ofIndex: index.id, transaction)
                if statuses[position].status.isBuilt { built.append(index.id) }
            }
            if let result = changed.retireIndexes(of: dataset.id, built: built, at: entry.index) {
                results.append(result)
            }
        }
        if !results.isEmpty { try adopt(changed, results, at: entry, &transaction) }
    }

    /// Makes the first step of each index that `catalogue` has and `old` lacks, and marks the others as dropped.
    func noteIndexes(since old: Catalogue, _ transaction: inout WriteTransaction) throws(StoreError) {
        let changes = catalogue.datasets.changes(since: old.datasets)
        for case (let before?, let after) in changes {
            for index in before.indexes where after?.hasIndex(index.id) != true {
                let position = try position(ofIndex: index.id, transaction)
                guard !statuses[position].status.isDeclared else {
                    if localBuild?.layout.index.id == index.id { localBuild = nil }
                    hasLocalWork = true
                    try forgetIndex(at: position, &transaction)
                    continue
                }
                var dropped = IndexStatus(phase: .dropped)
                dropped.statistics = statuses[position].status.statistics
                statuses[position].status = dropped
                if dropped.entries == 0 { try clear(at: position, &transaction) }
            }
        }
        var rest = Self.declaredRecords
        for case (let before, let dataset?) in changes {
            for index in dataset.indexes where before?.hasIndex(index.id) != true {
                statuses.append((index.id, IndexStatus()))
                let most = min(rest, Limits.indexStepRecords)
                rest -= try build(index, of: dataset, at: statuses.count - 1, recordsMax: most, &transaction)
            }
        }
        stagedEntries += Self.declaredRecords - rest
    }

    /// - Returns: the number of records that the cursor has passed.
    private func build(
        _ index: IndexDefinition, of dataset: Dataset, at position: Int, recordsMax: Int,
        _ transaction: inout WriteTransaction
    ) throws(StoreError) -> Int {
        var status = statuses[position].status
        let isHinted = status.phase == .hinted
        // No record has two entries, so none lacks its own.
        if isHinted, try status.entries + status.longKeys == records(of: dataset.id, transaction) {
            statuses[position].status.phase = .built
            statuses[position].status.cursor = []
            return 0
        }
        var found = FoundEntries()
        let layout = IndexKey(index, dataset.schema)
        let passed = try status.pass(recordsMax, of: dataset.id, transaction, databases) { record, key in
            found.add(layout, of: record, key: key)
        }
        guard status.isBuilt || !catalogue.level.buildsLocally else {
            statuses[position].status = IndexStatus(phase: .declared)
            hasLocalWork = true
            return passed
        }
        statuses[position].status = status
        try insert(found, at: position, ifAbsent: isHinted, &transaction)
        if status.isBuilt { try expectComplete(index, of: dataset, at: position, transaction) }
        return passed
    }

    /// A damaged key may have misled the search for the cursor, or ended the dataset early.
    func expectComplete(
        _ index: IndexDefinition, of dataset: Dataset, at position: Int, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) {
        let status = statuses[position].status
        guard try status.entries &+ status.longKeys != records(of: dataset.id, transaction) else { return }
        let what = "the status of index \(index.id) does not fit the records of dataset \(dataset.id)"
        throw .corrupt(path: "indexes", what: what)
    }

    private func insert(
        _ found: FoundEntries, at position: Int, ifAbsent: Bool, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        let bytes = found.keys.bytes
        for entry in found.entries {
            do throws(LMDBError) {
                let key = bytes.span.bytes.extracting(entry.key)
                if ifAbsent, try transaction.find(databases[.indexes], key) != nil { continue }
            } catch { throw .environment(error) }
            try insert(entry, in: bytes.span.bytes, intoIndexAt: position, isAscending: ifAbsent, &transaction)
        }
    }

    /// Removes the first entries of a dropped index, and with the last one its status.
    private func clear(at position: Int, _ transaction: inout WriteTransaction) throws(StoreError) {
        let index = statuses[position].index
        let (keys, isLast) = try IndexEntries.first(Self.clearedEntries, of: index, transaction, databases)
        for key in keys { try remove(key.span.bytes, uniqueBytes: 0, fromIndexAt: position, &transaction) }
        if isLast { try forgetIndex(at: position, &transaction) }
    }

    private func forgetIndex(at position: Int, _ transaction: inout WriteTransaction) throws(StoreError) {
        let (index, status) = statuses.remove(at: position)
        guard status.statistics == DatasetStatistics() else { throw IndexKey.damage }
        try delete(&transaction, databases.meta, IndexStatus.key(index))
    }
}

/// The entries of one step or hint, which are made before any is inserted.
private struct FoundEntries {
    var keys: PendingEntries = PendingEntries()
    var entries: [PendingEntries.Entry] = []

    mutating func add(_ layout: IndexKey, of record: borrowing RecordView, key: RawSpan) {
        entries.append(keys.append(layout, of: record, key: key))
    }
}
