import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// Keeps out of the log what a principal may write to no record, as of a snapshot. It grants nothing: the state machine decides when it applies.
enum WriteCheck {
    struct Denial: Equatable {
        let dataset: DatasetID
        /// Follows from the catalogue and the operation's fields, never from a value.
        let error: WireError
    }

    /// Whether the state machine would refuse the write because the catalogue has changed since it was described.
    static func isOutdated(_ write: WriteBody, _ view: borrowing ReadView) -> Bool {
        write.describedAt != LogIndex(0) && write.describedAt < view.state.policyIndex
    }

    /// The first operation that is not allowed; nil if all are.
    /// Notes in `writer` of which fields the write can tell that a value is taken.
    static func denied(_ write: WriteBody, by writer: inout Writer, view: borrowing ReadView, plans: inout PlanCache) -> Denial? {
        let principal = writer.principal
        guard let who = view.catalogue.principal(principal), who.active else {
            return Denial(dataset: DatasetID(0), error: WireError(.unauthenticated, operation: 0))
        }
        let (policyIndex, time) = (view.state.policyIndex, view.state.time)
        for (place, operation) in write.operations.enumerated() {
            var plan =
                plans.lastPlan(principal: principal, dataset: operation.dataset, policyIndex: policyIndex, at: time)
                ?? plans.plan(principal: principal, dataset: operation.dataset, in: view.catalogue, at: time)
            if plan?.actions.isEmpty != false, let closed = view.catalogue.closedError {
                guard operation.isErasure else { return Denial(dataset: operation.dataset, error: closed) }
                plan = view.catalogue.planIfOpen(of: principal, for: operation.dataset, at: time)
            }
            if operation.concernsErasure, plan?.isOwner != true {
                var error: WireError = .onlyOwnerErases
                error.operation = place
                return Denial(dataset: operation.dataset, error: error)
            }
            if operation.shownDigest != nil {
                guard operation.dataset == write.operations[0].dataset else {
                    return Denial(dataset: operation.dataset, error: WireError(.unsupported, operation: place))
                }
                writer.compares = true
            }
            let kind = plan?.kind(of: operation, in: write.bytes) ?? .put
            guard let plan, plan.allows(kind) else {
                var error: WireError = reason(against: kind, plan, view.catalogue.dataset(operation.dataset))
                error.operation = place
                return Denial(dataset: operation.dataset, error: error)
            }
            if !plan.probed.isEmpty, operation.kind != .delete {
                writer.noteProbe(of: plan.fields(of: kind).intersection(plan.probed), by: plan)
            }
        }
        return nil
    }

    /// Why the plan forbids such a write. It names no field that the principal does not know.
    private static func reason(against kind: AccessPlan.WriteKind, _ plan: AccessPlan?, _ dataset: Dataset?) -> WireError {
        if let end = plan?.endOfPause(until: { $0.allows(kind) }) { return .paused(until: end) }
        guard let plan = plan?.withoutPauses, let dataset, plan.fields(of: kind).isSubset(of: plan.writable),
            let field = plan.fields(of: kind).intersection(plan.needsProbe).fields.first.flatMap(dataset.schema.field)
        else { return WireError(.denied) }
        let lacking: FieldMask = plan.unique.lackingProbe(toWrite: field.id).intersection(plan.known)
        let (name, names) = (field.name, dataset.names(of: lacking))
        let detail: String =
            if lacking.isEmpty {
                "field \(name) is unique by a rule that your rights do not cover: ask an administrator for kho access explain"
            } else if lacking == FieldMask([field.id]) {
                "field \(name) is unique: to update it or put records, ask the dataset's owner for the action probe"
            } else {
                "field \(name) is unique together with others: ask the dataset's owner for the action probe on \(names)"
            }
        return WireError(.denied, field: field.id, detail: detail)
    }
}
