import Catalogue
import Core
import Records

/// Finds the objects whose rights have a break at an entry: a copy that depends on one of them begins anew.
///
/// Only the catalogues before and after the whole entry count, since nobody reads between its changes. Nothing is found
/// for a dataset without changes: `changes: true` is itself a break, and covers all before it.
package enum BrokenRights {
    /// The objects' numbers; one may come twice.
    ///
    /// - Parameters:
    ///   - results: of the entry's changes, which made `new` of `old`.
    ///   - time: the entry's.
    package static func objects(
        _ results: [CatalogueResult], from old: Catalogue, to new: Catalogue, at time: LogTime
    ) -> [UInt32] {
        guard new.keepsChanges else { return [] }
        var numbers: [UInt32] = []
        for result in results where result.stored != nil {
            // A later change of the entry may have deleted the object.
            switch result.kind {
            case .principal:
                guard let after = new.principal(path: result.code) else { continue }
                if !continues(old.principal(after.id), as: after) { numbers.append(after.id.rawValue) }
            case .agreement:
                guard let after = new.agreement(code: result.code), let dataset = new.dataset(after.dataset),
                    dataset.keepsChanges
                else { continue }
                let before = old.agreement(after.id)
                if !continues(before, as: after, dataset.schema.mask, at: time) { numbers.append(after.id.rawValue) }
            case .dataset:
                guard let after = new.dataset(code: result.code) else { continue }
                numbers += new.agreements(regroupedBy: after, since: old)
                    .filter { new.dataset($0.dataset)?.keepsChanges == true }.map(\.id.rawValue)
                guard after.keepsChanges else { continue }
                let before = old.dataset(after.id)
                if !continues(before, as: after) { numbers.append(after.id.rawValue) }
                guard let deleted = before?.schema.mask.subtracting(after.schema.mask), !deleted.isEmpty else {
                    continue
                }
                for agreement in new.agreements(about: after.id) {
                    guard let named = agreement.condition?.fields else { continue }
                    if !named.intersection(deleted).isEmpty { numbers.append(agreement.id.rawValue) }
                }
            // A group and an agreement hold their members' breaks themselves: `GroupMembership.since`.
            case .agency, .issuer, .revocation, .rules, .group: break
            }
        }
        return numbers
    }

    /// A principal's agency and its role never change.
    private static func continues(_ before: Principal?, as after: Principal) -> Bool {
        guard let before else { return false }
        return before.active == after.active && before.isLimited == after.isLimited
            && before.attributes.count == after.attributes.count
            && before.attributes.allSatisfy(after.attributes.contains)
    }

    private static func continues(_ before: Dataset?, as after: Dataset) -> Bool {
        guard let before else { return false }
        return before.keepsChanges && before.owner == after.owner && before.sharing == after.sharing
            && before.kind == after.kind && AccessPlan.fields(ofClassOf: before) == AccessPlan.fields(ofClassOf: after)
    }

    /// Lists what may differ, so that a new member of agreements is a break until it is named here.
    private static func continues(
        _ before: Agreement?, as after: Agreement, _ existing: FieldMask, at time: LogTime
    ) -> Bool {
        guard var same = before else { return false }
        (same.purpose, same.recordsADay, same.starBound) = (after.purpose, after.recordsADay, after.starBound)
        // A pause breaks by the log's time, as a term does: `canContinue` asks the plan for it.
        same.keepStewardship(of: after)
        same.reference = after.reference
        same.isCaseRequired = after.isCaseRequired
        if same.fields.intersection(existing) == after.fields.intersection(existing) { same.fields = after.fields }
        if same.actions.symmetricDifference(after.actions).isSubset(of: [.probe, .add, .match]) {
            same.actions = after.actions
        }
        if same.until.map({ time < $0 }) ?? true { same.until = after.until }
        return same == after
    }
}
