import Access
import Catalogue
import Core
import LMDB
import Records

/// A write's batch: every operation is judged (`Applier+Operation`) before any is carried out, since it takes effect as a whole or not at all,
/// and LMDB's transaction holds other entries' writes too.
extension Applier {
    /// A dataset, and what an active principal may do with it. An object, since a dataset has many parts to count references of.
    final class WriteTarget {
        let plan: AccessPlan
        let dataset: DatasetID
        let schema: Schema
        let level: Level
        let keepsChanges: Bool
        /// The fields whose values a stored change keeps.
        let deciding: FieldMask
        let indexes: [IndexKey]
        /// It has changes or indexes: the one flag that a write to any other dataset tests.
        let takesNotes: Bool
        /// It has no fields below the level that checks them.
        let keyRule: KeyRule
        let purpose: Purpose
        /// The fields whose codes are checked. A load checks those of the dataset's own list in its steps, when earlier
        /// rows are written, and all others when it stages.
        let codeLists: [(field: FieldID, list: DatasetID)]
        /// Whether the dataset has `erasedKeys`; nil until that is needed.
        @exclusivity(unchecked) var hasErasedKeys: Bool?
        var erasedKeys: ErasedKeys?
        /// Whether all indexes are declared and this node has begun none, so that a write changes no entry.
        @exclusivity(unchecked) var skipsEntries: Bool = false

        enum Purpose { case write, stage, step }

        init(_ plan: AccessPlan, _ dataset: Dataset, _ level: Level, deciding: FieldMask, for purpose: Purpose = .write) {
            self.purpose = purpose
            codeLists = dataset.schema.codeLists.filter { purpose == .write || (purpose == .step) == ($0.list == dataset.id) }
            (keepsChanges, self.deciding) = (dataset.keepsChanges, deciding)
            indexes = dataset.indexes.map { IndexKey($0, dataset.schema) }
            keyRule = KeyRule(fields: level.checksKeyParts ? dataset.keyParts : [])
            takesNotes = purpose != .stage && (dataset.keepsChanges || !dataset.indexes.isEmpty)
            (self.plan, self.dataset, schema, self.level) = (plan, dataset.id, dataset.schema, level)
        }
    }

    /// What an operation will do.
    struct Change {
        let dataset: DatasetID
        /// Where it lies in the entry.
        let key: Range<Int>
        /// Of the record that is there.
        let old: RecordsDigest?
        /// Where the new record lies among the batch's; nil for a deletion.
        let new: Range<Int>?
    }

    func apply(_ write: EncodedWrite, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> CommandOutcome {
        let (principal, bytes, level) = (write.header.principal, entry.payload.span.bytes, catalogue.level)
        let purpose: WriteTarget.Purpose = write.mark?.isStaged == true ? .stage : .write
        var target = target
        if target?.plan.principal != principal || target?.purpose != purpose || target?.plan.holds(policyIndex: catalogue.policyIndex, at: entry.time) != true {
            target = nil
            guard catalogue.principal(principal)?.active == true else { return .rejected(Rejection(.unauthenticated)) }
        }
        if catalogue.isClosed, !write.operations.allSatisfy(\.isErasure) { return .rejected(Rejection(.closed)) }
        // A higher one is from the cluster that this one was restored from.
        guard write.describedAt == LogIndex(0) || write.describedAt == catalogue.policyIndex else {
            return .rejected(Rejection(.catalogueChanged))
        }
        guard !write.operations.isEmpty, write.operations.count <= Limits.batchOperations else {
            return .rejected(Rejection(.invalid, text: "a batch has 1 to \(Limits.batchOperations) operations"))
        }
        var load: Load?
        if purpose == .stage {
            switch try self.load(staging: write, transaction) {
            case let .success(found): load = found
            case let .failure(refusal): return .rejected(refusal)
            }
        }
        var records: [UInt8] = []
        swap(&records, &self.records)
        defer {
            records.removeAll(keepingCapacity: true)
            swap(&records, &self.records)
        }
        var changes: [Change] = []
        changes.reserveCapacity(write.operations.count)
        var hasErasure: Bool = false, mayReadmit: Bool = false
        // Puts of erased keys that are dropped, and the owner's deletions that find no record.
        var (blanks, missed) = ([Int](), [Change]())
        let repeated = Self.firstRepeatedKey(write.operations, in: bytes)
        for (place, operation) in write.operations.enumerated() {
            guard !operation.key.isEmpty, TextRules.isStorable(bytes.extracting(operation.key), at: level) else {
                return .rejected(Rejection(.invalid, operation: place, text: "a key is 1 to \(Limits.recordKeyBytes) bytes of UTF-8 in NFC"))
            }
            guard place != repeated else { return .rejected(Rejection(.invalid, operation: place, text: "a key stands twice in a batch")) }
            if target?.dataset != operation.dataset { target = newTarget(operation.dataset, of: principal, at: entry.time, for: purpose) }
            guard let target else { return .rejected(Rejection(.denied, operation: place)) }
            if operation.concernsErasure {
                if let reason = try objection(to: operation, on: target, at: entry.index, transaction) {
                    return .rejected(Rejection(reason, operation: place))
                }
                hasErasure = hasErasure || operation.isErasure
            }
            // Releases of the earlier levels stop at such an entry, so query nodes propose none.
            guard operation.shownDigest == nil || level.comparesShownValues else { throw .unknownCommand(entry.index) }
            if state.loadBits != 0, try mustWaitForLoad(operation, on: target, transaction) { return .rejected(Rejection(.loading)) }
            let isErased = try write.mark == nil ? false : isErased(operation, in: bytes, on: target, readmitted: load?.readmitted, transaction)
            switch try judge(operation, in: bytes, on: target, at: entry, isErased: isErased, &records, transaction) {
            case let .change(change):
                changes.append(change)
                if change.old == nil, target.hasErasedKeys != false { mayReadmit = true }
            case .nothing where isErased: blanks.append(place)
            case .nothing:
                guard state.loadBits != 0, target.plan.isOwner else { break }
                missed.append(Change(dataset: operation.dataset, key: operation.key, old: nil, new: nil))
            case let refusal: return .rejected(refusal.rejection(of: operation, at: place))
            }
        }
        if let load { return try stage(write, blanks: blanks, in: load, at: entry, &transaction) }
        if noted == entry.index, let refusal = try storeNotes(of: write, at: entry, &transaction) { return .rejected(refusal) }
        try carryOut(changes, keys: bytes, records: records.span.bytes, &transaction)
        if state.loadBits != 0 { try noteLaterWrites(changes + missed, keys: bytes, at: entry.index, &transaction) }
        if mayReadmit, level.knowsLoads { try readmit(changes, keys: bytes, by: principal, at: entry.time, &transaction) }
        if hasErasure { try noteErasures(of: write, at: entry, &transaction) }
        return .written(entry.index)
    }

    /// The last check of a batch, for duplicates. Unless that refuses it, its entries of indexes and its changes are stored.
    @inline(never)
    private func storeNotes(of write: EncodedWrite, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> Rejection? {
        let bytes = entry.payload.span.bytes
        if let move = try duplicates(keys: bytes, most: 1, transaction).first {
            return .duplicate(write, at: write.operations.firstIndex { $0.key == move.key } ?? 0, field: move.field, in: bytes)
        }
        try storeEntries(keys: bytes, &transaction)
        if pending.index == entry.index { try storeChanges(of: entry, &transaction) }
        return nil
    }

    /// Nil if there is no such dataset.
    func newTarget(_ id: DatasetID, of principal: PrincipalID, at time: LogTime, for purpose: WriteTarget.Purpose) -> WriteTarget? {
        guard let dataset = catalogue.dataset(id), let plan = plans.plan(principal: principal, dataset: id, in: catalogue, at: time, level: catalogue.level)
        else { return nil }
        target = WriteTarget(plan, dataset, catalogue.level, deciding: dataset.keepsChanges ? decidingFields(of: dataset) : FieldMask(), for: purpose)
        return target
    }

    /// The place of the first operation whose record one before it names. Keys that ascend, as in an import, are not sorted.
    static func firstRepeatedKey(_ operations: [EncodedOperation], in bytes: RawSpan) -> Int? {
        func order(_ a: Int, _ b: Int) -> Int {
            let (a, b) = (operations[a], operations[b])
            if a.dataset != b.dataset { return a.dataset < b.dataset ? -1 : 1 }
            return bytes.extracting(a.key).order(bytes.extracting(b.key))
        }
        if operations.indices.dropFirst().allSatisfy({ order($0 - 1, $0) < 0 }) { return nil }
        // The sort is stable.
        let places = operations.indices.sorted { order($0, $1) < 0 }
        var first: Int?
        for (before, place) in zip(places, places.dropFirst()) where order(before, place) == 0 { first = min(first ?? place, place) }
        return first
    }

    /// Writes the records, and keeps the figures: once for each run of changes to one dataset.
    func carryOut(_ changes: [Change], keys: RawSpan, records: RawSpan, _ transaction: inout WriteTransaction) throws(StoreError) {
        var (added, removed) = (DatasetStatistics(), DatasetStatistics())
        for (place, change) in changes.enumerated() {
            let key = RecordKey(change.dataset, keys.extracting(change.key))
            if let old = change.old { removed.add(DatasetStatistics(records: 1, digest: old)) }
            if let new = change.new {
                let record = records.extracting(new)
                added.add(DatasetStatistics(records: 1, digest: RecordsDigest(key: key.bytes, record: record)))
                do throws(LMDBError) { try transaction.set(databases.records, key.bytes, record) } catch { throw .environment(error) }
            } else {
                try delete(&transaction, databases.records, key.bytes.withUnsafeBytes { [UInt8]($0) })
            }
            guard place + 1 == changes.count || changes[place + 1].dataset != change.dataset else { continue }
            try adjust(change.dataset, transaction) { figures in
                figures.add(added)
                figures.records -= removed.records
                figures.digest = figures.digest &- removed.digest
            }
            (added, removed) = (DatasetStatistics(), DatasetStatistics())
        }
    }

    static func key(_ dataset: DatasetID, _ key: [UInt8]) -> [UInt8] {
        var out = ByteWriter(capacity: 4 + key.count)
        out.write(dataset.rawValue)
        out.write(raw: key)
        return out.bytes
    }
}
