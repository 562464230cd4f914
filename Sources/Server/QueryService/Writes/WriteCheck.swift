import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// Keeps out of the log what a principal may write to no record, as of a snapshot. It grants nothing: the state machine decides when it applies.
enum WriteCheck {
    struct Denial: Equatable {
        let operation: Int
        let dataset: DatasetID
        let code: ErrorCode
        /// The unique field, if nothing but the lack of `probe` forbids the operation.
        var unique: FieldDefinition?
        /// Nothing but a pause forbids it.
        var isPaused = false
        var endOfPause: LogTime?

        /// Follows from the catalogue and the operation's fields, never from a value.
        var error: WireError {
            if isPaused {
                var error = WireError.paused(until: endOfPause)
                error.operation = operation
                return error
            }
            let detail = unique.map {
                "field \($0.name) is unique: to update it or put records, ask the dataset's owner for the action probe"
            }
            return WireError(code, operation: operation, field: unique?.id, detail: detail ?? "")
        }
    }

    /// What becomes of a write's `described at`.
    enum DescriptionCheck {
        /// The entry carries it, if there is one, and the state machine checks it.
        case inEntry
        /// Entries of this level cannot carry it, and it is that of the snapshot.
        case current
        /// Entries of this level cannot carry it, and the snapshot has another catalogue.
        case outdated
    }

    /// Only `inEntry` holds for any snapshot. The others need one behind a barrier: an older one may lack a change of
    /// the catalogue, or of the level.
    static func description(of write: WriteBody, _ view: borrowing ReadView) -> DescriptionCheck {
        if write.describedAt == LogIndex(0) || view.catalogue.level.checksDescriptions { return .inEntry }
        return write.describedAt == view.state.policyIndex ? .current : .outdated
    }

    /// Whether the state machine would refuse the write because the catalogue has changed since it was described.
    static func isOutdated(_ write: WriteBody, _ view: borrowing ReadView) -> Bool {
        guard view.catalogue.level.checksDescriptions, write.describedAt != LogIndex(0) else { return false }
        return write.describedAt < view.state.policyIndex
    }

    /// The first operation that is not allowed; nil if all are.
    /// Notes in `writer` by which agreements the write can tell that a value is taken.
    static func denied(_ write: WriteBody, by writer: inout Writer, view: borrowing ReadView, plans: inout PlanCache) -> Denial? {
        let principal = writer.principal
        guard let who = view.catalogue.principal(principal), who.active else {
            return Denial(operation: 0, dataset: DatasetID(0), code: .unauthenticated)
        }
        let (policyIndex, time) = (view.state.policyIndex, view.state.time)
        for (place, operation) in write.operations.enumerated() {
            let plan =
                plans.lastPlan(principal: principal, dataset: operation.dataset, policyIndex: policyIndex, at: time)
                ?? plans.plan(principal: principal, dataset: operation.dataset, in: view.catalogue, at: time)
            guard let plan, plan.allows(AccessPlan.WriteKind(operation, in: write.bytes)) else {
                let unique = uniqueField(barring: operation, in: write.bytes, plan, view)
                let isPaused = plan?.isPaused(write: AccessPlan.WriteKind(operation, in: write.bytes)) ?? false
                let end = isPaused ? plan?.endOfPause(for: .write) : nil
                return Denial(operation: place, dataset: operation.dataset, code: .denied, unique: unique, isPaused: isPaused, endOfPause: end)
            }
            if !plan.probed.isEmpty, operation.kind != .delete {
                let fields = operation.kind == .put ? FieldMask.all : operation.mask(in: write.bytes)
                for field in fields.intersection(plan.probed).fields {
                    let codes = plan.agreementsProbing(FieldMask([field]))
                    if !writer.probesBy.contains(codes) { writer.probesBy.append(codes) }
                }
            }
        }
        return nil
    }

    /// A field that needs `probe`, of an operation that sets only fields which the principal may write.
    private static func uniqueField(
        barring operation: EncodedOperation, in bytes: RawSpan, _ plan: AccessPlan?, _ view: borrowing ReadView
    ) -> FieldDefinition? {
        guard let plan, operation.kind != .delete, let schema = view.catalogue.dataset(operation.dataset)?.schema
        else { return nil }
        let needed = operation.kind == .put ? schema.mask : operation.mask(in: bytes)
        guard needed.isSubset(of: plan.writable) else { return nil }
        return schema.fields.first { needed.contains($0.id) && plan.needsProbe.contains($0.id) }
    }
}
