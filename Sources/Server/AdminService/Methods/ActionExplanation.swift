import Access
import Catalogue
import Core
import Records
import Store

/// Says of each field of a dataset whether a principal may do one action with it, and why: for administrators.
struct ActionExplanation {
    /// As an agreement names it.
    let name: String
    private let action: Actions

    /// Nil for a name that no action has.
    init?(name: String) {
        guard let action = Actions.names.first(where: { $0.0.utf8.elementsEqual(name.utf8) })?.1 else { return nil }
        self.name = name
        self.action = action
    }

    /// What `ReadView.explain` answers, with the rights to this action in place of what is visible.
    func document(
        _ whole: Document, principal: Principal, dataset: Dataset, key: [UInt8]?, in view: borrowing ReadView
    ) throws(StoreError) -> Document {
        let plan = AccessPlan.compile(for: principal, dataset: dataset, in: view.catalogue, at: view.state.time)
        let action = deciding(in: plan)
        // What a record allows can be said of one that is there.
        var allowed: FieldMask?
        if let key, whole["record"] != "absent", action != .probe {
            allowed = try view.get(key, through: plan, for: action) { $0.mask } ?? FieldMask.none
        }
        let catalogue = view.catalogue
        let rows = dataset.schema.fields.map { row($0, plan, dataset, catalogue, allowed) }
        var members = (whole.members ?? []).map { $0.name == "fields" ? .init("fields", .array(rows)) : $0 }
        members.append(.init("action", .string(name)))
        // To put or to delete a record takes the right to every field.
        if action == .write { members.append(.init("wholeRecords", .bool(plan.allows(.put)))) }
        return .object(members)
    }

    /// The owner may match whatever it may get.
    private func deciding(in plan: AccessPlan) -> Actions { action == .match && plan.isOwner ? .get : action }

    private func row(
        _ field: FieldDefinition, _ plan: AccessPlan, _ dataset: Dataset, _ catalogue: Catalogue, _ allowed: FieldMask?
    ) -> Document {
        func covers(_ grant: AccessPlan.Grant) -> Bool {
            grant.actions.contains(deciding(in: plan)) && grant.fields.contains(field.id)
        }
        let grants = plan.grants.filter(covers)
        let access: String
        var reason = grants.map { Explanation.source(of: $0, dataset, catalogue) }.joined(separator: "; ")
        if grants.isEmpty {
            access = "denied"
            reason = Explanation.pause(of: plan) { $0.grants.contains(where: covers) } ?? "nothing grants it"
        } else if action == .write || action == .add, plan.needsProbe.contains(field.id) {
            access = "denied"
            let lacking: FieldMask = plan.unique.lackingProbe(toWrite: field.id)
            let probe: String =
                lacking == FieldMask([field.id])
                ? "it is unique, and needs the action probe"
                : "it is unique together with others, and needs the action probe on \(dataset.names(of: lacking))"
            reason = Explanation.pause(of: plan) { !$0.needsProbe.contains(field.id) } ?? probe
        } else if action == .probe {
            // Any record may have taken a value, so no row condition bounds it.
            access = "allowed"
            reason = grants.map { Explanation.source(of: $0, nil, catalogue) }.joined(separator: "; ")
        } else if let allowed {
            access = allowed.contains(field.id) ? "allowed" : "denied"
            if !allowed.contains(field.id) { reason += ", which this record does not fulfil" }
        } else {
            access = grants.contains { $0.condition == nil } ? "allowed" : "allowed in some records"
        }
        return [
            "field": .string(field.name), "sensitivity": .string(field.sensitivity.name), "access": .string(access),
            "because": .string(reason),
        ]
    }
}
