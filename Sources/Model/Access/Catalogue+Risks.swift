import Catalogue
import Core
import Records

/// Finds what a file may do only with consent: lose stored values, end a unique rule, or give a principal more than
/// agreements and groups say.
///
/// It compares the catalogues before and after a whole request, since nobody reads between its changes. A sentence has
/// no count in it, so that a consent to it outlasts writes.
extension Catalogue {
    /// One sentence for each effect on this object that needs consent.
    ///
    /// - Parameters:
    ///   - filled: the datasets that have records.
    ///   - valued: those deleted fields of this dataset for which some record has a value.
    package func risks(
        to kind: ObjectKind, _ code: String, since old: Catalogue, at time: LogTime, filled: Set<DatasetID>,
        valued: FieldMask
    ) -> [String] {
        switch kind {
        case .dataset:
            guard let after = dataset(code: code), let before = old.dataset(after.id) else { return [] }
            let regrouped = agreements(regroupedBy: after, since: old).filter { $0.stands(at: time) }.map(\.code)
            let merged =
                regrouped.isEmpty ? [] : ["successors change the records of agreements: \(regrouped.abridged())"]
            guard filled.contains(after.id) else { return merged }
            let lost = before.schema.fields.filter { valued.contains($0.id) }
            return lost.map { "the values of the field \($0.name) are deleted" } + openings(from: before, to: after)
                + endedIndexes(of: before, after) + old.newDeleters(from: before, to: after, at: time) + merged
        case .principal:
            return principal(path: code).map { gains(of: $0, since: old, at: time, filled: filled) } ?? []
        case .issuer:
            guard let after = issuer(code: code), case .principal(let id) = after.consumer,
                let before = old.issuer(after.id), before.consumer != after.consumer
            else { return [] }
            return ["all its tokens get the rights of \(path(of: id))"]
        default: return []
        }
    }

    /// Throws if the dataset has lost a field by which an agreement selects its records: that would show none. A
    /// question by `match` would need one value less.
    package func expectConditionFields(of code: String, since old: Catalogue, at time: LogTime) throws(CatalogueError) {
        guard let after = dataset(code: code), let before = old.dataset(after.id) else { return }
        for field in before.schema.fields where after.schema.field(field.id) == nil {
            let readers = agreements(about: after.id).filter {
                $0.stands(at: time)
                    && ($0.condition?.fields.contains(field.id) == true
                        || $0.actions.contains(.match) && $0.fields.contains(field.id))
            }
            guard !readers.isEmpty else { continue }
            throw CatalogueError(
                path: "removed",
                message: "agreements select their records by the field \(field.name); "
                    + "first change or revoke them: \(readers.map(\.code).abridged())")
        }
    }

    // MARK: Datasets

    private func openings(from before: Dataset, to after: Dataset) -> [String] {
        var risks: [String] = []
        if before.owner != after.owner {
            risks.append(
                "the records pass from \(code(of: .agency(before.owner))) to \(code(of: .agency(after.owner)))")
        }
        // `sharedByDefault` has fewer readers than `open`, but shows them the internal fields too.
        let added = AccessPlan.fields(ofClassOf: after).subtracting(AccessPlan.fields(ofClassOf: before))
        let isWider = before.sharing == .sharedOnRequest || after.sharing == .open
        if before.sharing != after.sharing, isWider || !added.intersection(before.schema.mask).isEmpty {
            risks.append("the class widens from \(before.sharing.rawValue) to \(after.sharing.rawValue)")
        } else if AccessPlan.showsEverybody(after), !AccessPlan.showsEverybody(before) {
            risks.append("every registered system gets to see the keys")
        }
        if after.keySensitivity < before.keySensitivity {
            risks.append("the keys are lowered from \(before.keySensitivity.name) to \(after.keySensitivity.name)")
        }
        for field in after.schema.fields {
            guard let was = before.schema.field(field.id)?.sensitivity, field.sensitivity < was else { continue }
            risks.append("the field \(field.name) is lowered from \(was.name) to \(field.sensitivity.name)")
        }
        return risks
    }

    private func endedIndexes(of before: Dataset, _ after: Dataset) -> [String] {
        let ended = before.listedIndexes.filter { index in
            index.uniqueColumns > 0 && !after.listedIndexes.contains { $0.isAsStrict(as: index) }
        }
        return ended.map { "the index \(before.text(of: $0)) ends, so duplicates are accepted" }
    }

    /// Deleting a record needs the right to every field, which a writer gets when the fields that it lacks go.
    private func newDeleters(from before: Dataset, to after: Dataset, at time: LogTime) -> [String] {
        guard !before.schema.mask.isSubset(of: after.schema.mask) else { return [] }
        let writers = agreements(about: before.id).filter { $0.stands(at: time) && $0.actions.contains(.write) }
        let whole = writers.filter { agreement in
            let all = systems(of: agreement.consumer).map { agreements(of: $0, about: before.id) }
            return !before.schema.mask.isSubset(of: agreement.fields)
                && all.contains { held in
                    let writing = held.filter { $0.stands(at: time) && $0.actions.contains(.write) }
                    return after.schema.mask.isSubset(of: writing.reduce(FieldMask.none) { $0.union($1.fields) })
                }
        }
        return whole.isEmpty ? [] : ["writers get the right to delete records: \(whole.map(\.code).abridged())"]
    }

    // MARK: Principals

    private func gains(of after: Principal, since old: Catalogue, at time: LogTime, filled: Set<DatasetID>) -> [String]
    {
        var risks: [String] = []
        let before = old.principal(after.id)
        // One that was deleted comes back inactive, and its certificate is still valid.
        guard before != nil || !after.active else { return [] }
        let held = agreements(heldBy: .principal(after.id)) + agreements(heldBy: .agency(after.agency))
        let widened = held.filter { agreement in
            agreement.stands(at: time) && old.agreement(agreement.id)?.isOwnersDecision == true
                && agreement.condition?.root.widens(from: before?.attributes ?? [], to: after.attributes) == true
        }
        if !widened.isEmpty {
            risks.append("its attributes widen what owners have decided: \(widened.map(\.code).abridged())")
        }
        guard let before else { return risks }
        if after.active, !before.active { risks.append("it becomes active again") }
        if old.document(of: before)["limited"] == true, document(of: after)["limited"] != true {
            risks.append("it is no longer limited")
        }
        if after.steward, !before.steward, !filled.isEmpty { risks.append("it becomes a steward") }
        if after.clerk, !before.clerk, datasets(of: after.agency).contains(where: { filled.contains($0.id) }) {
            risks.append("it becomes a clerk")
        }
        for identity in after.identities where !before.identities.contains(identity) {
            guard let holder = old.principals.first(where: { $0.identities.contains(identity) }) else { continue }
            risks.append("the tokens of \(old.path(of: holder.id)) get its rights")
        }
        return risks
    }
}

extension Agreement {
    /// Whether it gives rights, or will again when a suspension or a pause ends or its term begins.
    func stands(at time: LogTime) -> Bool {
        (state == .approved || state == .suspended) && term(at: time) != .past
    }
}

extension Condition.Node {
    /// Whether other attributes may give it this truth value in a record where it had not.
    fileprivate func widens(from old: [Principal.Attribute], to new: [Principal.Attribute], truth: Bool = true) -> Bool
    {
        switch self {
        case .and(let nodes), .or(let nodes): return nodes.contains { $0.widens(from: old, to: new, truth: truth) }
        case .not(let node): return node.widens(from: old, to: new, truth: !truth)
        default: break
        }
        return Condition(self).attributes.contains { name in
            let before = old.first { $0.name == name }?.value, after = new.first { $0.name == name }?.value
            func texts(_ value: Value?) -> Set<String> {
                if case .list(let texts)? = value { Set(texts) } else { Set([value?.text].compactMap { $0 }) }
            }
            // A comparison with a missing or empty attribute is UNKNOWN.
            guard before != after, !texts(after).isEmpty else { return false }
            let needsMatch: Bool
            switch self {
            case .among, .compare(_, .equal, _): needsMatch = truth
            case .compare(_, .notEqual, _): needsMatch = !truth
            default: return true
            }
            if needsMatch { return !texts(after).isSubset(of: texts(before)) }
            return texts(before).isEmpty || !texts(before).isSubset(of: texts(after))
        }
    }
}
