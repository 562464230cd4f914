import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A cluster with groups, and its expansion: a cluster in which each membership has agreements of its own.
///
/// The expansion knows no group. A plain model says which of its agreements are approved.
final class GroupTwins {
    /// What the model knows of one agreement with a group.
    private struct Shared {
        let group: String
        var terms: Document
        var isSuspended: Bool = false
        var isOwners: Bool = false
        var waiting: Set<String> = []
        var byOwner: Set<String> = []
        var byAdministrator: Set<String> = []
        var revoked: Set<String> = []
    }

    static let systems: [String] = ["b/sys", "b/two", "c/sys", "d/sys"]
    private static let parties: [String] = ["b", "b/sys", "b/two", "c", "c/sys", "d"]
    private static let districts: [Document] = ["1", "2", ["1", "3"], ["2"], [], .null]

    let grouped: Fixture
    let expanded: Fixture
    private var random: SeededRandom
    private var members: [String: Set<String>] = ["g": [], "h": []]
    private var left: [String: Set<String>] = ["g": [], "h": []]
    private var shared: [Shared] = []
    private var files: [(group: String, members: [String])] = []
    /// The terms and the state of each agreement of the expansion.
    private var made: [String: (terms: Document, isApproved: Bool)] = [:]
    private var letters: Int = 0

    init(seed: UInt64) throws {
        random = SeededRandom(seed: seed)
        grouped = try Fixture.withChanges(at: .newest)
        expanded = try Fixture.withChanges(at: .newest)
        for world in [grouped, expanded] {
            try world.edit(.agreement, ["code": "g"], .revoke)
            try world.edit(.principal, ["agency": "a", "code": "sys", "steward": true])
            try world.editFields { $0[2] = Fixture.field("owner", "personal") }
            for agency: Document in ["c", "d"] { try world.edit(.agency, ["code": agency]) }
            for path in Self.systems { try world.edit(.principal, Self.principal(path, district: "1")) }
        }
        for group in ["g", "h"] { try apply(file: someParties(), to: group) }
        for group in ["g", "g", "h"] {
            shared.append(Shared(group: group, terms: someTerms()))
            try grouped.edit(.agreement, document(shared.count - 1, "consumerGroup", group))
        }
        try expand()
    }

    func pick<T>(_ choices: [T]) -> T { choices[Int.random(in: choices.indices, using: &random)] }

    private static func principal(_ path: String, district: Document? = nil) -> Document {
        let parts = path.split(separator: "/").map { Document.string(String($0)) }
        guard let district else { return ["agency": parts[0], "code": parts[1]] }
        return ["agency": parts[0], "code": parts[1], "attributes": district == .null ? .null : ["district": district]]
    }

    private func someParties() -> [String] {
        let some = Self.parties.filter { _ in pick([true, true, false]) }
        return some.filter { !$0.contains("/") || !some.contains(String($0.prefix(1))) }
    }

    private func someTerms() -> Document {
        let actions: [Document] = [
            ["get", "scan", "count", "watch"], ["scan", "watch", "write"], ["get", "scan", "watch", "write", "add"],
        ]
        let conditions: [Document] = [.null, "district = $principal.district", "district <> $principal.district"]
        return [
            "actions": pick(actions), "where": pick(conditions), "recordsADay": pick([.null, 5]),
            "fields": pick([["name", "district"], ["name", "district", "owner", "capital", "note"], ["owner"]]),
        ]
    }

    private func document(_ number: Int, _ member: String, _ consumer: String, code: String? = nil) -> Document {
        let first: Document = [
            "code": .string(code ?? "s\(number)"), "dataset": "firms", "purpose": "p",
            "reference": .string("\(letters)/CV"),
        ]
        return .object(
            (first.members ?? []) + [.init(member, .string(consumer))] + (shared[number].terms.members ?? []))
    }

    // MARK: The history

    /// One change of the catalogue, in both clusters.
    func step() throws {
        let (group, number) = (pick(["g", "g", "h"]), pick(Array(shared.indices)))
        switch pick(Array(0..<12)) {
        case 0: try apply(file: someParties(), to: group)
        case 1:
            let old = pick(files)
            try apply(file: old.members, to: old.group)
        case 2, 3: try admit(pick(Self.parties), to: group)
        case 4, 5, 6, 7: try decide(pick([.approve, .approve, .approve, .suspend, .suspend, .revoke]), on: number)
        case 8:
            shared[number].isSuspended.toggle()
            let verb: CatalogueChange.Verb = shared[number].isSuspended ? .suspend : .approve
            try grouped.edit(.agreement, ["code": .string("s\(number)")], verb)
        case 9:
            letters += 1
            shared[number].terms = someTerms()
            let accepted = members[shared[number].group]?.filter { !isStoppedAnywhere($0) }
            shared[number].waiting.subtract(accepted ?? [])
            try grouped.edit(.agreement, document(number, "consumerGroup", shared[number].group))
        case 10:
            let system = Self.principal(pick(Self.systems), district: pick(Self.districts))
            for world in [grouped, expanded] { try world.edit(.principal, system) }
        default: try remake(pick(Self.systems))
        }
        try expand()
    }

    /// Whether any agreement is suspended or revoked for a system of this member.
    private func isStoppedAnywhere(_ member: String) -> Bool {
        shared.flatMap { $0.byOwner.union($0.byAdministrator).union($0.revoked) }
            .contains { $0.hasPrefix(member) || member.hasPrefix($0) }
    }

    private func isValid(_ codes: Set<String>) -> Bool {
        !codes.contains { $0.contains("/") && codes.contains(String($0.prefix(1))) }
    }

    private func set(_ codes: Set<String>, in group: String) {
        let old = members[group] ?? []
        left[group] = (left[group] ?? []).union(old).subtracting(codes)
        members[group] = codes
        for number in shared.indices where shared[number].group == group {
            let waiting = codes.subtracting(old).filter { shared[number].isOwners || isStoppedAnywhere($0) }
            shared[number].waiting.formUnion(waiting)
        }
    }

    private func apply(file codes: [String], to group: String) throws {
        files.append((group, codes))
        try grouped.edit(.group, ["code": .string(group), "members": .array(codes.map { .string($0) })])
        set(Set(codes).subtracting(left[group] ?? []), in: group)
    }

    private func admit(_ code: String, to group: String) throws {
        let codes = (members[group] ?? []).union([code])
        let outcome = try grouped.change(.group, ["code": .string(group), "members": [.string(code)]], verb: .admit)
        #expect(outcome.isTaken == isValid(codes))
        if isValid(codes) { set(codes, in: group) }
    }

    private func decide(_ verb: StewardVerb, on number: Int) throws {
        var model = shared[number]
        let stopped = model.byOwner.union(model.byAdministrator).union(model.waiting)
        let choices = (verb == .approve && !stopped.isEmpty ? stopped : members[model.group] ?? []).sorted()
        guard !choices.isEmpty else { return }
        let (code, isSteward, hasLetter) = (pick(choices), pick([true, false]), pick([true, true, false]))
        letters += 1
        var request: [Document.Member] = [.init("code", .string("s\(number)")), .init("members", [.string(code)])]
        if verb == .approve, !isSteward, hasLetter { request.append(.init("reference", .string("\(letters)/CV"))) }
        let actor = isSteward ? try grouped.principal("a/sys") : Fixture.admin
        let outcome = try grouped.apply(.act(StewardCommand(verb: verb, document: .object(request)), actor: actor))
        var isAllowed = true
        switch verb {
        case .approve:
            let isOwnersMatter = model.byOwner.contains(code) || model.waiting.contains(code)
            isAllowed =
                !model.revoked.contains(code)
                && (isSteward ? !model.byAdministrator.contains(code) : hasLetter || !isOwnersMatter)
            for set in [\Shared.waiting, \.byOwner, \.byAdministrator] { model[keyPath: set].remove(code) }
        case .suspend where !model.revoked.contains(code):
            if isSteward { model.byOwner.insert(code) } else { model.byAdministrator.insert(code) }
        default: model.revoked.insert(code)
        }
        #expect(outcome.isTaken == isAllowed, "\(verb) \(code)")
        let sets = [\Shared.waiting, \.byOwner, \.byAdministrator, \.revoked]
        if isSteward, sets.contains(where: { model[keyPath: $0] != shared[number][keyPath: $0] }) {
            model.isOwners = true
        }
        guard isAllowed else { return }
        if verb == .approve, shared[number].waiting.contains(code) { try interrupt(code, in: number) }
        shared[number] = model
    }

    /// To accept a party that has left begins new copies also where its agency, or its system, is a member now.
    private func interrupt(_ party: String, in number: Int) throws {
        for system in Self.systems where system.hasPrefix(party) {
            let member = system == party ? String(system.prefix(1)) : system
            let code = "s\(number).\(member).\(system)".replacing("/", with: "-")
            guard made[code]?.isApproved == true else { continue }
            for verb in [CatalogueChange.Verb.suspend, .approve] {
                try expanded.edit(.agreement, ["code": .string(code)], verb)
            }
        }
    }

    /// Deletes a system and makes it again. The expansion only interrupts it, since its agreements would go with it.
    private func remake(_ path: String) throws {
        let document = try #require(try grouped.catalogue.document(of: .principal, code: path))
        let isMember = members.values.contains { $0.contains(path) }
        #expect(try grouped.change(.principal, Self.principal(path), verb: .delete).isTaken == !isMember)
        guard !isMember else { return }
        try grouped.edit(.principal, document)
        try expanded.edit(.principal, Self.principal(path), .deactivate)
        for world in [grouped, expanded] { try world.edit(.principal, Self.principal(path), .activate) }
    }

    /// Gives each system of each member an agreement of its own, whose code begins with the account.
    private func expand() throws {
        for (number, model) in shared.enumerated() {
            for system in Self.systems {
                let codes = [system, String(system.prefix(1))]
                let isStopped = !model.byOwner.union(model.byAdministrator).union(model.revoked).isDisjoint(with: codes)
                for member in codes {
                    let code = "s\(number).\(member).\(system)".replacing("/", with: "-")
                    let isApproved =
                        members[model.group]?.contains(member) == true && !model.waiting.contains(member) && !isStopped
                        && !model.isSuspended
                    if made[code]?.terms != model.terms {
                        try expanded.edit(.agreement, document(number, "consumer", system, code: code))
                    }
                    if made[code]?.isApproved ?? true != isApproved {
                        try expanded.edit(.agreement, ["code": .string(code)], isApproved ? .approve : .suspend)
                    }
                    made[code] = (model.terms, isApproved)
                }
            }
        }
    }
}

extension CommandOutcome? {
    /// Whether it is that of a change of the catalogue that was not refused.
    var isTaken: Bool { if case .catalogueChanged? = self { true } else { false } }
}
