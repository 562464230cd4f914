import Catalogue
import Core
import Records

extension Command {
    /// What a command is where space is short, given the catalogue that it will meet. A change of the catalogue is
    /// tried on a copy, so its effect decides and not its wording.
    package static func need(_ bytes: [UInt8], in catalogue: Catalogue, at time: LogTime) -> Need {
        guard var command = try? Command(decoding: bytes) else { return .patient }
        if case let .byToken(_, inner) = command { command = inner }
        if case let .indexStep(index, _) = command { return catalogue.index(index) == nil ? .urgent : .patient }
        return (try? command.addsNothing(to: catalogue, at: time)) == true ? .withdrawal : command.need
    }

    /// - Throws: if the catalogue refuses the command.
    private func addsNothing(to old: Catalogue, at time: LogTime) throws -> Bool {
        var new: Catalogue = old
        let index: LogIndex = old.policyIndex.next
        func addsNothing(_ change: CatalogueChange, by actor: PrincipalID) throws -> Bool {
            let result: CatalogueResult = try new.apply(change, by: actor, at: index, time: time)
            return !Additions.exist(in: result, from: old, to: new)
        }
        switch self {
        case let .catalogue(command): return try addsNothing(command.change, by: command.actor)
        case let .catalogueChanges(changes, actor):
            new.releaseIdentities(for: changes)
            return try changes.allSatisfy { try addsNothing($0, by: actor) }
        case let .act(act, actor):
            let results: [CatalogueResult] = try new.perform(act, by: actor, at: index, time: time).results
            return !results.contains { Additions.exist(in: $0, from: old, to: new) }
        case .close: return true
        default: return false
        }
    }
}

/// Finds what evidently adds an object, data or a right. What cannot be compared, such as two row conditions or two
/// keys of an issuer, counts as no addition: it may take a right away, and it replaces an object in its place.
private enum Additions {
    static func exist(in result: CatalogueResult, from old: Catalogue, to new: Catalogue) -> Bool {
        guard result.effect == .updated else { return result.effect == .created && result.kind != .revocation }
        func compare<Object>(_ find: (Catalogue) -> Object?, _ adds: (Object, Object) -> Bool) -> Bool {
            guard let before = find(old), let after = find(new) else { return true }
            return adds(before, after)
        }
        let code: String = result.code
        switch result.kind {
        case .agreement: return compare({ $0.agreement(code: code) }, widens)
        case .dataset: return compare({ $0.dataset(code: code) }, extends)
        case .issuer: return compare({ $0.issuer(code: code) }) { !$0.active && $1.active }
        case .principal:
            return compare({ $0.principal(path: code) }) {
                !$0.active && $1.active || !$0.steward && $1.steward || !$0.clerk && $1.clerk
                    || $0.isLimited && !$1.isLimited
            }
        case .group:
            return compare({ $0.group(code: code) }) { old, new in new.members.contains { old.member($0.code) == nil } }
        case .agency, .revocation, .rules: return false
        }
    }

    private static func widens(_ old: Agreement, _ new: Agreement) -> Bool {
        guard new.state == .approved else { return false }
        guard old.state == .approved, new.actions.isSubset(of: old.actions), new.fields.isSubset(of: old.fields),
            !new.loosens(old)
        else { return true }
        if new.memberStates.contains(where: { $0.state == .approved && old[member: $0.code].state != .approved }) {
            return true
        }
        let beginsEarlier: Bool = (new.from?.milliseconds ?? .min) < (old.from?.milliseconds ?? .min)
        let endsLater: Bool = (new.until?.milliseconds ?? .max) > (old.until?.milliseconds ?? .max)
        let showsMore: Bool = (new.recordsADay ?? .max) > (old.recordsADay ?? .max)
        return beginsEarlier || endsLater || showsMore || (old.condition != nil && new.condition == nil)
    }

    private static func extends(_ old: Dataset, _ new: Dataset) -> Bool {
        let hasNewIndex: Bool = new.indexes.contains { index in !old.indexes.contains { $0.id == index.id } }
        let showsField: Bool = new.schema.fields.contains { field in
            old.schema.field(field.id).map { field.sensitivity < $0.sensitivity } ?? true
        }
        let opens: Bool = old.sharing == .sharedOnRequest && new.sharing != .sharedOnRequest
        return hasNewIndex || showsField || opens || new.keySensitivity < old.keySensitivity
            || (new.keepsChanges && !old.keepsChanges) || new.successors.pairs.count > old.successors.pairs.count
    }
}
