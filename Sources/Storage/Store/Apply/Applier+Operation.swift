import Access
import Catalogue
import Core
import LMDB
import Records

/// Decides one operation: rights as of its entry, condition, schema and code lists. The order of the checks decides
/// what a writer learns and what its session stores, so it changes only with the level.
extension Applier {
    enum Verdict {
        case change(Change)
        case nothing
        case refused(Rejection.Reason)
        case violates(SchemaViolation)
        /// The dataset has indexes, and the key is too long for a new record.
        case longKey
        /// The value of this field of `keyFrom` is not the one in the key.
        case contradictsKey(FieldID)
        /// The key was erased, and the writer is not the owner but reads and writes every record.
        case barredKey

        /// What the writer is told of a verdict that is neither `change` nor `nothing`.
        @inline(never)
        func rejection(of operation: EncodedOperation, at index: Int) -> Rejection {
            switch self {
            case .change, .nothing: unreachable("an operation that is taken has no rejection")
            case let .refused(reason): Rejection(reason, operation: index)
            case let .violates(violation):
                Rejection(.schema, operation: index, field: violation.field, rule: violation.rule)
            case .longKey: .longKey(operation, at: index)
            case let .contradictsKey(field): Rejection(.invalid, operation: index, field: field, text: KeyRule.refusal)
            case .barredKey:
                Rejection(.invalid, operation: index, text: "no import can add this record: ask the dataset's owner")
            }
        }
    }

    /// Writes nothing to the state. The record of a put or an update is appended to `records`, and what
    /// the operation changes to `pending` and `entries`.
    ///
    /// - Parameter isErased: the operation is an import's, and its key was erased. To all but the owner it is then as
    ///   if there were a record that they are not shown.
    @inline(__always)
    func judge(
        _ operation: EncodedOperation, in bytes: RawSpan, on target: WriteTarget, at entry: LogEntry,
        isErased: Bool, _ records: inout [UInt8], _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Verdict {
        let kind = target.plan.kind(of: operation, in: bytes)
        let reach = target.plan.reach(of: kind)
        guard reach != .nowhere else { return .refused(target.plan.isPaused(write: kind) ? .paused : .denied) }
        let isBounded = reach == .byRecord
        // A writer whose right to put depends on the record learns by every put whether there is one.
        let mayAddAlone = isBounded && operation.kind == .put && operation.condition == .absent && !target.readsAll
        // It keeps that when a further right lets it put every record.
        let mayStillAdd =
            operation.kind == .put && operation.condition == .absent
            && (target.plan.putsByCondition || target.plan.addsRecords)
        let mayAsk = mayAddAlone || mayStillAdd || target.mayAsk(operation.condition)
        guard mayAsk || target.mayAskOfOwnRecords(operation.condition) else { return .refused(.denied) }

        let key = RecordKey(target.dataset, bytes.extracting(operation.key))
        let old = try stored(key, target.dataset, transaction)
        if isErased, operation.kind == .put {
            if target.plan.isOwner { return .refused(.erased) }
            if !isBounded, target.readsAll { return .barredKey }
            if !mayAddAlone, operation.condition == .absent { return .refused(.conflict) }
        }
        if mayAsk {
            guard mayAddAlone || Self.holds(operation.condition, of: old) else { return .refused(.conflict) }
        } else if let reason = target.refusal(of: operation.condition, onOwn: old, key: bytes.extracting(operation.key))
        {
            return .refused(reason)
        }
        if let digest = operation.shownDigest, try Self.shownDigest(of: old, kind, target) != digest {
            return .refused(.conflict)
        }
        // Without a condition, the right to write whole records is one to all of them, shown or not.
        var isShown = false
        var digest: RecordsDigest?
        if let old {
            isShown = !isBounded && operation.kind != .update || target.plan.shows(old)
            digest = RecordsDigest(key: key.bytes, record: old.bytes)
        }
        // To a deletion and an update, a record that the writer is not shown is one that is not there.
        if operation.kind == .delete {
            guard isShown else { return .nothing }
            guard !isBounded || target.plan.allows(kind, from: old, to: nil) else { return .refused(.denied) }
            if target.takesNotes { try note(operation, in: bytes, from: old, to: RawSpan(), target, at: entry.index) }
            return .change(Change(dataset: target.dataset, key: operation.key, old: digest, new: nil))
        }

        // How large a record is follows from the schema: a rule on the whole would tell how long hidden values are.
        let start = records.count
        let onlyChecks = target.purpose == .stage && !isBounded && target.keyRule.fields.isEmpty
        do throws(SchemaViolation) {
            try target.schema.append(
                recordOf: operation, in: bytes, over: operation.kind == .update ? old : nil, modifiedAt: entry.index,
                time: entry.time, level: target.level, to: &records, onlyChecks: onlyChecks)
        } catch { return .violates(error) }
        guard isShown || operation.kind == .put else { return .refused(.notFound) }
        if let field = try codeNotListed(operation, in: bytes, over: old, target, at: entry.time, transaction) {
            return .violates(SchemaViolation(field: field, rule: .notInCodeList))
        }
        let range = start..<records.count
        if !target.keyRule.fields.isEmpty {
            let new = records.span.bytes.extracting(range)
            if let field = try Self.contradictedPart(of: operation, in: bytes, from: old, to: new, target) {
                return .contradictsKey(field)
            }
        }
        if isBounded {
            let new = try Self.view(records.span.bytes.extracting(range), target.dataset)
            // First the new record alone: a writer that may write none like it is not told whether there is one.
            guard target.plan.allows(kind, from: nil, to: new) else { return .refused(.denied) }
            if old != nil || isErased {
                guard !mayAddAlone else { return .refused(.conflict) }
                // One that the writer is not shown is not replaced, whatever it holds.
                guard isShown, target.plan.allows(kind, from: old, to: new) else { return .refused(.denied) }
            }
        }
        if target.takesNotes {
            guard target.takes(key: operation.key, of: old) else { return .longKey }
            let new = records.span.bytes.extracting(range)
            if !isErased { try note(operation, in: bytes, from: old, to: new, target, at: entry.index) }
        }
        // Its put would replace a hidden record, so a refusal would tell of the erasure.
        if isErased { return .nothing }
        return .change(Change(dataset: target.dataset, key: operation.key, old: digest, new: range))
    }

    /// Notes what the operation changes in a dataset with changes or indexes.
    ///
    /// - Parameter new: empty for a deletion.
    @inline(never)
    private func note(
        _ operation: EncodedOperation, in bytes: RawSpan, from old: RecordView?, to new: RawSpan, _ target: WriteTarget,
        at index: LogIndex
    ) throws(StoreError) {
        if noted != index {
            noted = index
            entries.removeAll()
        }
        if target.keepsChanges {
            noteChange(of: bytes.extracting(operation.key), from: old, to: new, target, at: index)
        }
        guard !target.indexes.isEmpty, !target.skipsEntries else { return }
        if new.isEmpty { return entries.add(key: operation.key, in: bytes, from: old, to: nil, target) }
        let record = try Self.view(new, target.dataset)
        entries.add(key: operation.key, in: bytes, from: old, to: record, target)
    }

    /// The first part of the key to which the operation gives another value. A writer that reads all may repeat a
    /// stored contradiction, as a put of the whole record does. To any other writer that would confirm a guess.
    @inline(never)
    private static func contradictedPart(
        of operation: EncodedOperation, in bytes: RawSpan, from old: RecordView?, to new: RawSpan, _ target: WriteTarget
    ) throws(StoreError) -> FieldID? {
        let given = operation.mask(in: bytes)
        let key = bytes.extracting(operation.key).withUnsafeBytes { [UInt8]($0) }
        let record = try view(new, target.dataset)
        do throws(RecordError) {
            for field in target.keyRule.fields where given.contains(field) {
                guard let value = try record.value(of: field),
                    target.keyRule.isContradicted(by: value, in: field, key: key)
                else { continue }
                guard target.readsAll, let old, try old.value(of: field) == value else { return field }
            }
        } catch { throw .corruptRecord(dataset: target.dataset) }
        return nil
    }

    /// Nil alike for a missing record and for one that the writer is not shown.
    @inline(never)
    private static func shownDigest(
        of record: RecordView?, _ kind: AccessPlan.WriteKind, _ target: WriteTarget
    ) throws(StoreError) -> UInt64? {
        guard let record, let shown = target.plan.mask(of: record, for: target.plan.lookup) else { return nil }
        let compared = shown.intersection(target.plan.fields(of: kind))
        do throws(RecordError) { return ShownDigest.of(try record.values().filter { compared.contains($0.0) }) } catch {
            throw .corruptRecord(dataset: target.dataset)
        }
    }

    private static func holds(_ condition: WriteCondition, of record: RecordView?) -> Bool {
        switch condition {
        case .none: true
        case .absent: record == nil
        case .present: record != nil
        case let .modifiedAt(index): record?.modifiedAt == index
        }
    }

    /// The record as it was written, or nil if there is none. One that does not fit its checksum is never built on: an
    /// update would seal what is damaged anew, and replicas would decide differently.
    @_lifetime(borrow transaction)
    func stored(
        _ key: borrowing RecordKey, _ dataset: DatasetID, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> RecordView? {
        guard let bytes = try find(key, transaction) else { return nil }
        let record = try Self.view(bytes, dataset)
        do throws(RecordError) { try record.verify(key: key.bytes.extracting(4..<key.bytes.byteCount)) } catch {
            throw .corruptRecord(dataset: dataset)
        }
        return record
    }

    @_lifetime(borrow transaction)
    private func find(_ key: borrowing RecordKey, _ transaction: borrowing WriteTransaction) throws(StoreError)
        -> RawSpan?
    {
        do throws(LMDBError) { return try transaction.find(databases.records, key.bytes) } catch {
            throw .environment(error)
        }
    }

    @_lifetime(copy bytes)
    private static func view(_ bytes: RawSpan, _ dataset: DatasetID) throws(StoreError) -> RecordView {
        do throws(RecordError) { return try RecordView(bytes) } catch { throw .corruptRecord(dataset: dataset) }
    }
}

extension Applier.WriteTarget {
    var readsAll: Bool { plan.hidesNothing && plan.actions.contains(.get) }

    /// A key that is too long for an index entry is written only where there is a record. To a writer that is not shown
    /// the record there is none, or the answer would tell.
    fileprivate func takes(key: Range<Int>, of old: RecordView?) -> Bool {
        guard key.count > Limits.indexedKeyBytes, !indexes.isEmpty else { return true }
        guard let old else { return false }
        return plan.shows(old)
    }

    /// Whether the writer may use the condition. Only a reader of the whole record may know whether it exists and when
    /// it changed. A reader that is shown part of every record knows which ones exist.
    func mayAsk(_ condition: WriteCondition) -> Bool {
        switch condition {
        case .none: true
        case .absent, .present: readsAll || level.correctsRights && plan.showsEveryKey
        case .modifiedAt: readsAll
        }
    }

    /// Whether it may use the condition for the records that have an opaque version.
    func mayAskOfOwnRecords(_ condition: WriteCondition) -> Bool { plan.hasVersions && condition != .absent }

    /// Judges such a condition. A hidden record fails it as an absent one does. The index that the answer to a write has
    /// told serves as well as the version.
    @inline(never)
    fileprivate func refusal(of condition: WriteCondition, onOwn record: RecordView?, key: RawSpan) -> Rejection.Reason?
    {
        guard let record, plan.shows(record) else { return .conflict }
        guard let version = plan.version(of: record, key: key) else { return .denied }
        guard case .modifiedAt(let asked) = condition else { return nil }
        return asked.rawValue == version || asked == record.modifiedAt ? nil : .conflict
    }
}
