import Access
import Catalogue
import Core
import LMDB
import Records

/// Finds the operations of a batch that would change no value in a snapshot, so that they can stay out of the log.
///
/// An operation is unchanged only if the state machine would take it and store the same bytes, apart from index and
/// time. Any other one stays in the batch, and the state machine decides about it as ever.
package struct BatchFilter {
    /// A batch without its unchanged operations.
    package struct Outcome {
        /// A count u16 and the operations to propose. If all are unchanged the first stays, so there is always a write.
        package let bytes: [UInt8]
        /// The number of unchanged operations, and the fields that they give or clear.
        package let unchanged: Int, fields: FieldMask
        /// For `WriteCommand.omitsRows`.
        package let omitsRows: Bool
        /// The indexes in the batch of the operations that are not unchanged.
        package let changed: [Int]
    }

    /// The writer's rights to the dataset. Operations on other datasets are never unchanged.
    package let plan: AccessPlan
    private let schema: Schema
    private let level: Level
    /// The writer's rights to the code lists of the dataset's fields, at levels where a record cannot keep its code.
    private var lists: [(field: FieldID, plan: AccessPlan?)] = []
    /// The record that an operation would store. Kept for its memory.
    private var record: [UInt8] = []

    /// Returns nil unless the principal is a system of the dataset's owner: the outcome confirms a guess of values.
    package init?(for principal: PrincipalID, dataset: DatasetID, _ view: borrowing ReadView, plans: inout PlanCache) {
        let (catalogue, time) = (view.catalogue, view.state.time)
        guard let plan = plans.plan(principal: principal, dataset: dataset, in: catalogue, at: time), plan.isOwner,
            plan.hidesNothing, let schema = catalogue.dataset(dataset)?.schema
        else { return nil }
        self.plan = plan
        self.schema = schema
        level = catalogue.level
        for (field, list) in schema.codeLists where !level.answersQuestions {
            lists.append((field, plans.plan(principal: principal, dataset: list, in: catalogue, at: time)))
        }
    }

    /// Whether any operation is unchanged. It reads no record after the first such one.
    package mutating func findsAny(
        among operations: [EncodedOperation], in bytes: RawSpan, _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        for operation in operations where try isUnchanged(operation, in: bytes, view) { return true }
        return false
    }

    /// Returns nil if the batch stays as it is.
    package mutating func filter(
        _ operations: [EncodedOperation], in bytes: RawSpan, _ view: borrowing ReadView
    ) throws(StoreError) -> Outcome? {
        // Such a batch is refused, and must not become valid.
        guard Applier.firstRepeatedKey(operations, in: bytes) == nil else { return nil }
        var changed: [Int] = []
        var fields = FieldMask()
        for (index, operation) in operations.enumerated() {
            if try isUnchanged(operation, in: bytes, view) {
                fields = fields.union(operation.kind == .put ? plan.known : operation.mask(in: bytes))
            } else {
                changed.append(index)
            }
        }
        let unchanged = operations.count - changed.count
        guard unchanged > 0 else { return nil }
        let kept = changed.isEmpty ? [operations[0]] : changed.map { operations[$0] }
        var out = ByteWriter()
        out.write(UInt16(kept.count))
        for operation in kept { out.write(raw: bytes.extracting(operation.range)) }
        let omitsRows = kept.count < operations.count
        return Outcome(bytes: out.bytes, unchanged: unchanged, fields: fields, omitsRows: omitsRows, changed: changed)
    }

    private mutating func isUnchanged(
        _ operation: EncodedOperation, in bytes: RawSpan, _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        guard operation.dataset == plan.dataset, operation.kind != .delete, operation.condition == .none,
            operation.shownDigest == nil,
            try storesTheSame(operation, in: bytes, view.reader.transaction, view.databases),
            TextRules.isStorable(bytes.extracting(operation.key), at: level)
        else { return false }
        // A code may have left its list since the record was written.
        var last: EncodedOperation.Field?
        while !lists.isEmpty, let field = operation.field(after: last, in: bytes) {
            last = field
            guard !field.isNull, let list = lists.first(where: { $0.field == field.id }) else { continue }
            guard let codes = list.plan,
                try view.get(bytes.extracting(field.content), through: codes, { _ in true }) == true
            else { return false }
        }
        return true
    }

    private mutating func storesTheSame(
        _ operation: EncodedOperation, in bytes: RawSpan, _ transaction: borrowing ReadTransaction,
        _ databases: Databases
    ) throws(StoreError) -> Bool {
        let key = bytes.extracting(operation.key)
        record.removeAll(keepingCapacity: true)
        do {
            let location = RecordLocation.unknown.found
            guard let stored = try transaction.get(databases.records, plan.dataset.rawValue, key, at: location) else {
                return false
            }
            let old = try RecordView(stored)
            try schema.append(
                recordOf: operation, in: bytes, over: operation.kind == .update ? old : nil, modifiedAt: old.modifiedAt,
                time: old.modifiedTime, level: level, to: &record)
            // The bytes include the schema's version and the checksum, so an older or a damaged record differs.
            return record.span.bytes.order(stored) == 0
        } catch let error as LMDBError { throw .environment(error) } catch { return false }
    }
}
