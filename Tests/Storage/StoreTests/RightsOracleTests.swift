import Access
import Catalogue
import Core
import Records
import TestSeed
import Testing

@testable import Store

/// Random agreements and mergers, against a model of reads, filters, `match` and opaque versions.
@Suite struct RightsOracleTests {
    @Test func theStoreAnswersAsTheModelDoes() throws {
        var seen: Set<String> = []
        for round in 0..<60 {
            var oracle = try RightsModel(seed: TestSeed.value(round: round))
            for key in oracle.houses.keys.sorted() + ["absent"] {
                seen.formUnion(try oracle.checkQuestions(about: key) + oracle.checkVersion(of: key))
            }
            for _ in 0..<8 { try oracle.checkFilter() }
        }
        #expect(seen == ["yes", "no", "refused", "version", "conflict", "denied"])
    }
}

/// A world, and what `b/sys` must get of it. The model replaces each retired code by its successor, in the record and in
/// the literals of `=`, `<>` and `IN`, and then evaluates the plain condition.
private struct RightsModel {
    /// A condition on the district. It is null exactly where the district is, unless it asks for that.
    struct Rule {
        let text: String
        let holds: (String?) -> Bool?
    }

    struct Grant {
        let actions: [String], fields: Set<String>, rule: Rule?
    }

    static let codes: [String] = ["211", "213", "219", "220", "311", "319"]
    static let fields: [String] = ["name", "district", "owner", "capital"]
    /// The ways to write each name.
    static let names: [[String]] = [["Hoà", "hòa", " HOÀ"], ["Dũng", "dũng"], ["Dung", "DUNG "]]

    let seed: UInt64
    let world: Fixture
    private(set) var houses: [String: (name: Int, district: String?)] = [:]
    private var random: SeededRandom
    private var successors: [String: String] = [:]
    private var grants: [Grant] = []

    init(seed: UInt64) throws {
        self.seed = seed
        random = SeededRandom(seed: seed)
        world = try Fixture.world(at: .newest)
        if pick([true, false]) { try world.edit(.dataset, ["code": "houses", "indexes": [["fields": ["district"]]]]) }
        for code in Self.codes { try world.send(world.put("units", code, [])) }
        for (number, district) in (Self.codes + [nil]).enumerated() {
            let name = pick([0, 1, 2])
            houses["h\(number)"] = (name, district)
            let values = [.string(Self.names[name][0]), district.map(Value.string) ?? .null]
            try world.send(world.put("houses", "h\(number)", [(1, values[0]), (2, values[1])]))
        }
        let order = Self.codes.shuffled(using: &random)
        for index in 0..<order.count - 1 where pick([true, false]) {
            successors[order[index]] = pick(Array(order[(index + 1)...]))
        }
        for number in 0..<pick([1, 2, 3]) { try agree("g\(number)") }
        let map = successors.sorted { $0.key < $1.key }.map { Document.Member($0.key, .string($0.value)) }
        try world.edit(.dataset, ["code": "units", "successors": .object(map)])
    }

    private mutating func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }

    private mutating func agree(_ code: String) throws {
        // Without `count`, every plan hides something.
        let actions = pick([
            ["match"], ["match", "scan"], ["get", "scan"], ["get", "scan", "write"], ["get", "write"],
        ])
        let fields = pick([Self.fields, Self.fields, ["name"], ["name", "district"]])
        let rule = pick([true, true, true, false]) ? rule(depth: 1, hasAttribute: true) : nil
        try world.allow(
            .array(actions.map { .string($0) }), .array(fields.map { .string($0) }),
            where: rule.map { .string($0.text) } ?? .null, code: .string(code))
        grants.append(Grant(actions: actions, fields: Set(fields), rule: rule))
    }

    private func current(_ code: String) -> String { successors[code].map(current) ?? code }

    private mutating func rule(depth: Int, hasAttribute: Bool) -> Rule {
        let (one, other) = (pick(Self.codes), pick(Self.codes))
        let (first, second, own) = (current(one), current(other), current("219"))
        func test(_ text: String, _ holds: @escaping (String) -> Bool) -> Rule {
            Rule(text: "district " + text) { $0.map(holds) }
        }
        var all = [
            test("= '\(one)'") { $0 == first }, test("<> '\(one)'") { $0 != first },
            test("IN ('\(one)', '\(other)')") { $0 == first || $0 == second }, test("< '\(one)'") { $0 < one },
            test(">= '\(one)'") { $0 >= one }, test("STARTS WITH '\(one.prefix(2))'") { $0.hasPrefix(one.prefix(2)) },
        ]
        if hasAttribute { all.append(test("= $principal.district") { $0 == own }) }
        guard depth > 0 else { return pick(all) }
        let a = rule(depth: depth - 1, hasAttribute: hasAttribute)
        let b = rule(depth: depth - 1, hasAttribute: hasAttribute)
        all.append(Rule(text: "NOT (\(a.text))") { a.holds($0).map(!) })
        all.append(Rule(text: "(\(a.text)) OR district IS NULL") { $0 == nil || a.holds($0) == true })
        all.append(Rule(text: "(\(a.text)) OR (\(b.text))") { $0.map { a.holds($0) == true || b.holds($0) == true } })
        return pick(all)
    }

    /// The grants of the action that cover the house.
    private func covering(_ key: String, _ action: String) -> [Grant] {
        guard let house = houses[key] else { return [] }
        return grants.filter { grant in
            grant.actions.contains(action)
                && (grant.rule == nil || grant.rule?.holds(house.district.map(current)) == true)
        }
    }

    private func coverAllFields(_ grants: [Grant]) -> Bool { Set(grants.flatMap(\.fields)).count == Self.fields.count }

    private func reading<T>(_ body: (borrowing ReadView, AccessPlan) throws(StoreError) -> T) throws -> T {
        let catalogue = try world.catalogue
        let plan = AccessPlan.compile(
            for: try #require(catalogue.principal(path: "b/sys")),
            dataset: try #require(catalogue.dataset(code: "houses")),
            in: catalogue, at: world.store.applied.time)
        return try world.store.withReadView { view throws(StoreError) in try body(view, plan) }
    }

    /// Returns the kinds of answers that it has met.
    mutating func checkQuestions(about key: String) throws -> [String] {
        var kinds: [String] = []
        for fields in [Self.fields, ["name"], ["district", "name"], ["district"]] {
            let house = houses[key] ?? (0, nil)
            let name = pick([house.name, house.name, pick([0, 1, 2])])
            let district = pick([house.district, house.district.map(current), pick(Self.codes)])
            let texts = ["name": pick(Self.names[name]), "district": district ?? ""]
            let isAllowed = grants.contains { $0.actions.contains("match") && $0.fields == Set(fields) }
            let isYes =
                covering(key, "match").contains { $0.fields == Set(fields) } && name == house.name
                && (!fields.contains("district") || district.map(current) == house.district.map(current))
            let answer = try reading { view, plan throws(StoreError) in
                try view.answer(fields.map { ($0, texts[$0] ?? "") }, about: Array(key.utf8), through: plan)
            }
            #expect(answer == (isAllowed ? isYes : nil), "KHO_SEED=\(seed): \(key) \(fields) \(texts)")
            kinds.append(isAllowed ? (isYes ? "yes" : "no") : "refused")
        }
        return kinds
    }

    /// Returns the kind of outcome that it has met.
    func checkVersion(of key: String) throws -> [String] {
        let record = try world.get("houses", key, as: "b/sys")
        let hasVersion = coverAllFields(covering(key, "get")) && coverAllFields(covering(key, "write"))
        #expect((record == nil) == covering(key, "get").isEmpty, "KHO_SEED=\(seed): \(key)")
        #expect((record?.version != nil) == hasVersion, "KHO_SEED=\(seed): \(key)")
        func refusal(_ version: LogIndex) throws -> Rejection.Reason? {
            let update = try world.put("houses", key, [(1, .string("x"))], .modifiedAt(version), kind: .update)
            return try world.trial(of: update)?.reason
        }
        let mayAsk = ["get", "write"].allSatisfy { action in
            coverAllFields(grants.filter { $0.actions.contains(action) })
        }
        let isHidden = covering(key, "get").isEmpty && covering(key, "scan").isEmpty
        let expected: Rejection.Reason = mayAsk && (isHidden || hasVersion) ? .conflict : .denied
        #expect(try refusal(LogIndex(1)) == expected, "KHO_SEED=\(seed): \(key)")
        guard let version = record?.version else { return [expected == .conflict ? "conflict" : "denied"] }
        #expect(try refusal(version) == nil, "KHO_SEED=\(seed): \(key)")
        return ["version"]
    }

    mutating func checkFilter() throws {
        let filter = rule(depth: 1, hasAttribute: false)
        var found: [String] = []
        try reading { view, plan throws(StoreError) in
            guard plan.actions.contains(.scan), let query = try? Query(.scan, filter: filter.text, through: plan)
            else { return }
            var search = try view.search(query, through: plan)
            _ = try view.find(&search, from: .at([]), keys: ([], nil, []), examinedMax: 1_000) { key, _ in
                found.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                return true
            }
        }
        let expected = houses.filter { key, house in
            covering(key, "scan").contains { $0.fields.contains("district") }
                && filter.holds(house.district.map(current)) == true
        }
        #expect(found.sorted() == expected.keys.sorted(), "KHO_SEED=\(seed): \(filter.text) with \(successors)")
    }
}
