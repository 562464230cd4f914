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

        init(_ plan: AccessPlan, _ dataset: Dataset, _ level: Level, deciding: FieldMask) {
            (keepsChanges, self.deciding) = (dataset.keepsChanges, deciding)
            indexes = dataset.indexes.map { IndexKey($0, dataset.schema) }
            keyRule = KeyRule(fields: level.checksKeyParts ? dataset.keyParts : [])
            takesNotes = dataset.keepsChanges || !dataset.indexes.isEmpty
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
        var target = target
        if target?.plan.principal != principal || target?.plan.holds(policyIndex: catalogue.policyIndex, at: entry.time) != true {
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
        var records: [UInt8] = []
        swap(&records, &self.records)
        defer {
            records.removeAll(keepingCapacity: true)
            swap(&records, &self.records)
        }
        var changes: [Change] = []
        changes.reserveCapacity(write.operations.count)
        var hasErasure: Bool = false
        let repeated = Self.firstRepeatedKey(write.operations, in: bytes)
        for (place, operation) in write.operations.enumerated() {
            guard !operation.key.isEmpty, TextRules.isStorable(bytes.extracting(operation.key), at: level) else {
                return .rejected(Rejection(.invalid, operation: place, text: "a key is 1 to \(Limits.recordKeyBytes) bytes of UTF-8 in NFC"))
            }
            guard place != repeated else { return .rejected(Rejection(.invalid, operation: place, text: "a key stands twice in a batch")) }
            if target?.dataset != operation.dataset { target = newTarget(operation.dataset, of: principal, at: entry.time) }
            guard let target else { return .rejected(Rejection(.denied, operation: place)) }
            if operation.concernsErasure {
                if let reason = try objection(to: operation, on: target, at: entry.index, transaction) {
                    return .rejected(Rejection(reason, operation: place))
                }
                hasErasure = hasErasure || operation.isErasure
            }
            // Releases of the earlier levels stop at such an entry, so query nodes propose none.
            guard operation.shownDigest == nil || level.comparesShownValues else { throw .unknownCommand(entry.index) }
            switch try judge(operation, in: bytes, on: target, at: entry, &records, transaction) {
            case let .change(change): changes.append(change)
            case .nothing: break
            case let .refused(reason): return .rejected(Rejection(reason, operation: place))
            case let .violates(violation): return .rejected(Rejection(.schema, operation: place, field: violation.field, rule: violation.rule))
            case .longKey: return .rejected(.longKey(operation, at: place))
            case let .contradictsKey(field):
                return .rejected(Rejection(.invalid, operation: place, field: field, text: KeyRule.refusal))
            }
        }
        if noted == entry.index, let refusal = try storeNotes(of: write, at: entry, &transaction) { return .rejected(refusal) }
        try carryOut(changes, keys: bytes, records: records.span.bytes, &transaction)
        if hasErasure { try noteErasures(of: write, at: entry.index, &transaction) }
        return .written(entry.index)
    }

    /// The last check of a batch, for duplicates. Unless that refuses it, its entries of indexes and its changes are stored.
    @inline(never)
    private func storeNotes(of write: EncodedWrite, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) -> Rejection? {
        let bytes = entry.payload.span.bytes
        if let move = try firstDuplicate(keys: bytes, transaction) {
            return .duplicate(write, at: write.operations.firstIndex { $0.key == move.key } ?? 0, field: move.field, in: bytes)
        }
        try storeEntries(keys: bytes, &transaction)
        if pending.index == entry.index { try storeChanges(of: entry, &transaction) }
        return nil
    }

    /// Nil if there is no such dataset.
    private func newTarget(_ id: DatasetID, of principal: PrincipalID, at time: LogTime) -> WriteTarget? {
        guard let dataset = catalogue.dataset(id), let plan = plans.plan(principal: principal, dataset: id, in: catalogue, at: time, level: catalogue.level)
        else { return nil }
        target = WriteTarget(plan, dataset, catalogue.level, deciding: dataset.keepsChanges ? decidingFields(of: dataset) : FieldMask())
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
