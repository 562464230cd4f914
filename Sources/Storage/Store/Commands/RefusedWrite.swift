import Access
import Catalogue
import Core
import Records

/// Finds the pause behind a refusal that depends on a record, on a write's condition or on a code list.
///
/// It runs where the client is answered, so it holds at every level. It goes only by what the writer has sent and what
/// it may read now: a paused agreement tells nothing of a record, and a hidden record counts as a missing one.
package struct RefusedWrite {
    private let command: [UInt8]
    private let rejection: Rejection
    private let writer: PrincipalID
    private let operation: EncodedOperation

    /// A record, and the fields of it that the writer knows.
    private typealias KnownRecord = (bytes: [UInt8], fields: FieldMask)

    /// Nil for a refusal that no pause can cause.
    package init?(_ command: [UInt8], _ rejection: Rejection) {
        guard [.denied, .paused].contains(rejection.reason) || rejection.rule == .notInCodeList,
            let write = EncodedWrite(command), write.operations.indices.contains(rejection.operation),
            !write.operations[rejection.operation].concernsErasure
        else { return nil }
        (self.command, self.rejection) = (command, rejection)
        (writer, operation) = (write.header.principal, write.operations[rejection.operation])
    }

    /// When the pause ends that has caused the refusal; nil if none has.
    package func endOfPause(_ view: borrowing ReadView, plans: inout PlanCache) throws(StoreError) -> LogTime? {
        let (catalogue, time, command) = (view.catalogue, view.state.time, command)
        guard let dataset = catalogue.dataset(operation.dataset),
            let plan = plans.plan(principal: writer, dataset: dataset.id, in: catalogue, at: time)
        else { return nil }
        if let field = rejection.field {
            // A retry gets the stored refusal with any operations, so the field may be one of another dataset.
            guard plan.known.contains(field), let list = dataset.schema.field(field)?.codeList else { return nil }
            return plans.plan(principal: writer, dataset: list, in: catalogue, at: time).flatMap(
                Self.endOfPause(ofCodes:))
        }
        guard !plan.afterPauses.isEmpty else { return nil }
        let kind = plan.kind(of: operation, in: command.span.bytes)
        if rejection.reason == .paused { return plan.endOfPause { $0.allows(kind) } }
        let records: [KnownRecord] = try records(in: dataset, plan, written: plan.fields(of: kind), view)
        func mayAsk(_ plan: AccessPlan) -> Bool {
            let adds: Bool = operation.kind == .put && operation.condition == .absent
            let target = Applier.WriteTarget(plan, dataset, catalogue.level, deciding: .none)
            return adds && (plan.reach(of: kind) == .byRecord || plan.putsByCondition || plan.addsRecords)
                || target.mayAsk(operation.condition) || target.mayAskOfOwnRecords(operation.condition)
        }
        return plan.endOfPause { mayAsk($0) && Self.allows(kind, to: records, by: $0) }
            ?? plan.endOfPause { mayAsk($0) && $0.reach(of: kind) == .everywhere }
    }

    /// While a pause may hide codes, it is the reason for each code that is not shown, whether the list has it or not.
    private static func endOfPause(ofCodes list: AccessPlan) -> LogTime? {
        func readers(_ plan: AccessPlan) -> [AccessPlan.Grant] {
            plan.grants.filter { !$0.actions.isDisjoint(with: .read) }
        }
        let now: [AccessPlan.Grant] = readers(list.withoutDatasetPause)
        guard now.allSatisfy({ $0.condition != nil }) else { return nil }
        return list.withoutDatasetPause.endOfPause { readers($0).count > now.count }
    }

    /// The stored record if the writer sees it, and the one that it would write.
    private func records(
        in dataset: Dataset, _ plan: AccessPlan, written: FieldMask, _ view: borrowing ReadView
    ) throws(StoreError) -> [KnownRecord] {
        let command: [UInt8] = command
        var old: KnownRecord?
        for action in [Actions.get, .scan] where old == nil {
            old = try view.get(Array(command[operation.key]), through: plan, for: action) { record in
                var bytes: [UInt8] = []
                record.write(into: &bytes, requested: record.mask)
                return (bytes, record.mask)
            }
        }
        let stored: [KnownRecord] = old.map { [$0] } ?? []
        guard operation.kind != .delete else { return stored }
        // Without the hidden fields, which may be required.
        let known: FieldMask = written.union(old?.fields ?? FieldMask.none).intersection(dataset.schema.mask)
        let schema = Schema(version: 0, fields: dataset.schema.fields.filter { known.contains($0.id) })
        let base: [UInt8] = operation.kind == .update ? old?.bytes ?? [] : []
        var new: [UInt8] = []
        do throws(SchemaViolation) {
            try schema.append(
                recordOf: operation, in: command.span.bytes, over: try? RecordView(base.span.bytes),
                modifiedAt: LogIndex(0), time: .zero, level: view.catalogue.level, to: &new)
        } catch { return stored }
        return stored + [(new, known)]
    }

    /// Whether grants cover the write whose conditions are sure to hold for the records.
    private static func allows(_ kind: AccessPlan.WriteKind, to records: [KnownRecord], by plan: AccessPlan) -> Bool {
        let holding: [AccessPlan.Grant] = plan.grants.filter { grant in
            grant.actions.contains(.write) && records.allSatisfy { holds(grant.condition, for: $0.bytes, $0.fields) }
        }
        return plan.allows(kind)
            && plan.fields(of: kind).isSubset(of: holding.reduce(FieldMask.none) { $0.union($1.fields) })
    }

    private static func holds(_ condition: Condition?, for bytes: [UInt8], _ known: FieldMask) -> Bool {
        guard let condition else { return true }
        guard let record = try? RecordView(bytes.span.bytes) else { return false }
        return condition.evaluate(record, shown: known) == .true
    }
}
