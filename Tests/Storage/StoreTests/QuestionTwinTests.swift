import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Worlds that differ only in what the caller does not see give the same answers and plans, and read the same numbers
/// of entries and records by an index.
@Suite struct QuestionTwinTests {
    typealias Asked = QuestionWorld.Asked
    typealias Right = QuestionWorld.Right

    /// Asks in the world and in three twins; how each question was answered, or nil where it was refused or
    /// lacks an index for its order. `SortTests` compares the twins of such orders.
    @discardableResult
    private func compare(_ questions: [Asked], in world: QuestionWorld, _ label: String = "") throws -> [QuestionWorld
        .Way?]
    {
        var ways = [QuestionWorld.Way?](repeating: nil, count: questions.count)
        let plan: AccessPlan = try world.plan()
        for action in [Actions.scan, .count] {
            let places = questions.indices.filter { world.question(questions[$0], plan)?.action == action }
            let first = try places.map { try world.ask(questions[$0]) }
            for _ in 0..<3 {
                try world.changeWhatIsHidden(from: action)
                for (place, before) in zip(places, first) {
                    let after = try world.ask(questions[place])
                    try #require(after?.0 == before?.0, "\(label) \(questions[place])")
                    try #require(after?.1 == before?.1, "\(label) \(questions[place])")
                    ways[place] = before?.1
                }
            }
        }
        return ways
    }

    /// For each question the columns of the index that served it: empty if the dataset was read, nil if it was refused.
    private func served(_ questions: [Asked], by indexes: [[String]], under rights: [Right]) throws -> [[String]?] {
        let world = try QuestionWorld(seed: 7, rights: rights)
        try world.index(indexes)
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        let dataset = try #require(try world.fixture.catalogue.dataset(code: "d"))
        return try compare(questions, in: world).map { way in
            way.map { way in dataset.indexes.first { $0.id == way.efforts[0].index }.map(dataset.columnNames) ?? [] }
        }
    }

    /// Days everywhere; names and `open` in the own commune only.
    private let withheld = [
        Right(fields: ["commune", "day"]),
        Right(fields: ["commune", "day", "name", "open"], condition: "commune = $principal.district"),
    ]

    @Test func aPrefixOfAFieldWithheldInOtherCommunesAlsoWithARangeOfOneKey() throws {
        let filter = "name STARTS WITH 'an'"
        let questions = [Asked(filter: filter), Asked(filter: filter, keys: (Array("k3".utf8), Array("k30".utf8), []))]
        #expect(try served(questions, by: [["name"], ["fold(name)"]], under: withheld) == [[], []])
        let both = try served(questions, by: [["name"], ["commune", "name"]], under: withheld)
        #expect(both == [["commune", "name"], ["commune", "name"]])
    }

    @Test func anOrderAndGroupsByAFieldWithheldInOtherCommunes() throws {
        let questions = [Asked(order: "name DESC"), Asked(action: .count, group: "open")]
        #expect(try served(questions, by: [["name"], ["open"], ["open", "commune"]], under: withheld) == [nil, []])
        let indexes = [["commune", "name"], ["commune", "open"]]
        // The other communes' records are counted too, and their entries would tell their values.
        #expect(try served(questions, by: indexes, under: withheld) == [indexes[0], []])
        let own = [Asked(action: .count, filter: "commune = '219'", group: "open")]
        #expect(try served(own, by: [indexes[1]], under: withheld) == [indexes[1]])
    }

    @Test func groupsByValuesReadOnlyWhatAScanShows() throws {
        let rights = [
            Right(fields: QuestionWorld.names, actions: ["count"]),
            Right(fields: ["commune", "name", "day", "born", "rate"], condition: "commune = '219'", actions: ["scan"]),
        ]
        let questions = ["name", "day", "born", "rate", "secret"].map { Asked(action: .count, group: $0) }
        #expect(try served(questions, by: [["name"], ["day"], ["born"]], under: rights) == [[], [], [], nil, nil])
        let indexes = [["commune", "name"], ["commune", "day"], ["commune", "born"]]
        #expect(try served(Array(questions[..<3]), by: indexes, under: rights) == indexes)
    }

    @Test func aHiddenLastColumnAlsoWithinAnOrOfACount() throws {
        let rights = [Right(fields: ["commune"]), Right(fields: ["commune", "secret"], condition: "open = true")]
        let world = try QuestionWorld(seed: 7, rights: rights)
        try world.index([["commune", "secret"]])
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        let filters = [
            "commune = '219'", "commune = '219' AND secret = 'x'",
            "commune = '219' AND (secret = 'x' OR secret IS NULL)",
            "commune = '219' AND secret = 'x' OR commune = '220'", "commune = '219' AND NOT secret > 'x'",
        ]
        let ways = try compare(filters.flatMap { [Asked(filter: $0), Asked(action: .count, filter: $0)] }, in: world)
        // The commune's range serves, and its records decide.
        #expect(ways.allSatisfy { $0?.plan.count == 1 && $0?.countsEntries == false })
    }

    @Test func wordsAndKeysPermitNoIndexAndNoCountByEntries() throws {
        let world = try QuestionWorld(
            seed: 7, rights: withheld.map { Right(fields: $0.fields, condition: $0.condition ?? "day > 0") })
        try world.index([["name"], ["fold(name)"], ["commune", "name"], ["commune"]])
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        let terms: [String] = [
            "name CONTAINS WORDS 'an'", "(name, commune, key) CONTAINS WORDS 'an 220'", "commune CONTAINS WORDS '219'",
            "key BETWEEN 'k1' AND 'k4'", "key IN ('k1', 'k2', 'k3', 'k4', 'k5', 'k6', 'k7')", "fold(key) > 'K3'",
        ].flatMap { [$0, "NOT \($0)"] }
        func ways(_ filters: [String]) throws -> [QuestionWorld.Way?] {
            try compare(filters.flatMap { [Asked(filter: $0), Asked(action: .count, filter: $0)] }, in: world)
        }
        #expect(try ways(terms + terms.map { "commune = '219' OR \($0)" }).allSatisfy { $0?.plan == [] })
        let narrowed: [QuestionWorld.Way?] = try ways(terms.map { "commune = '219' AND \($0)" })
        #expect(narrowed.allSatisfy { $0?.plan.isEmpty == false && $0?.countsEntries == false })
    }

    @Test func betweenIsServedLikeItsTwoComparisons() throws {
        let questions = ["name BETWEEN 'a' AND 'b'", "name NOT BETWEEN 'a' AND 'b'"].map { Asked(filter: $0) }
        let index = ["commune", "name"]
        #expect(try served(questions, by: [["name"]], under: withheld) == [[], []])
        #expect(try served(questions, by: [["name"], index], under: withheld) == [index, index])
    }

    @Test func aHiddenFieldInWordsOrBetweenIsRefusedLikeAnUnknownOne() throws {
        let plan: AccessPlan = try QuestionWorld(seed: 7, rights: withheld).plan()
        for form in ["? CONTAINS WORDS 'x'", "(key, ?) CONTAINS WORDS 'x'", "? BETWEEN 'a' AND 'b'"] {
            let failures: [Query.Failure?] = ["secret", "fee", "nobody"].map { name in
                #expect(throws: Query.Failure.self) {
                    try Query(.scan, filter: form.replacing("?", with: name), through: plan)
                }
            }
            #expect(
                failures.allSatisfy { $0?.message == failures[2]?.message && $0?.position == failures[2]?.position })
        }
    }

    @Test func overlappingGrantsOnAHiddenField() throws {
        let rights = ["commune IN ('219', '220')", "commune = '220'", "commune = '221' AND day > 0"].map {
            Right(fields: ["day", "name"], condition: $0)
        }
        let questions = [Asked(order: "day"), Asked(filter: "day = 1"), Asked(action: .count, filter: "day < 1")]
        let index = ["commune", "day"]
        #expect(try served(questions, by: [["day"], ["commune"], index], under: rights) == [index, index, index])
    }

    @Test(arguments: [
        "commune = $principal.gone", "commune <> $principal.gone", "commune NOT IN ('220', $principal.gone)",
    ])
    func aMissingAttributeOfThePrincipalOpensNoRange(_ condition: String) throws {
        let rights = [condition, "commune = '219'"].map { Right(fields: QuestionWorld.names, condition: $0) }
        let questions = [Asked(order: "day"), Asked(filter: "day = 1")]
        let index = ["commune", "day"]
        #expect(try served(questions, by: [["day"]], under: rights) == [nil, []])
        #expect(try served(questions, by: [["day"], index], under: rights) == [index, index])
    }

    @Test func aNegatedRowConditionDoesNotTakeInNull() throws {
        let rights = [Right(fields: QuestionWorld.names, condition: "NOT (day > 0)")]
        let questions = [Asked(order: "day"), Asked(filter: "day IS NULL"), Asked(action: .count)]
        #expect(try served(questions, by: [["day"]], under: rights) == [["day"], ["day"], ["day"]])
    }

    @Test func boundsOnAFoldedFieldImplyNothingAboutTheField() throws {
        let rights = [Right(fields: QuestionWorld.names, condition: "name = 'an'")]
        #expect(try served([Asked(filter: "fold(name) = 'an'")], by: [["fold(name)"]], under: rights) == [[]])
    }

    @Test func aRowConditionThatEndsWithinLongTextsPermitsNoRangeThere() throws {
        let text = "'\(QuestionWorld.long)mb'"
        let questions = [Asked(order: "name"), Asked(filter: "name = \(text)"), Asked(filter: "name < 'b'")]
        let rights = [Right(fields: QuestionWorld.names, condition: "name <= \(text)")]
        #expect(try served(questions, by: [["name"]], under: rights) == [nil, ["name"], ["name"]])
    }

    @Test func aGrantOfAnotherActionImpliesNothing() throws {
        let rights = [
            Right(fields: QuestionWorld.names, actions: ["count"]),
            Right(fields: QuestionWorld.names, condition: "commune = '219'", actions: ["scan"]),
        ]
        let questions = [Asked(filter: "day = 1"), Asked(action: .count, filter: "day = 1")]
        #expect(try served(questions, by: [["day"]], under: rights) == [[], ["day"]])
    }

    @Test(arguments: [UInt64(1), 2, 3, 4])
    func randomTwinWorldsReadTheSame(_ part: UInt64) throws {
        var byIndex = 0
        for seed in part * 1_000..<part * 1_000 + 10 {
            var draws = RandomQuestions(seed: seed)
            let world = try QuestionWorld(seed: seed, rights: draws.rights())
            try world.index(draws.indexes())
            for _ in 0..<2 { try world.churn() }
            let ways = try compare((0..<40).map { _ in draws.asked() }, in: world, "seed \(seed):")
            byIndex += ways.count { $0?.efforts[0].index != nil && $0?.efforts[0].entries ?? 0 > 1 }
        }
        #expect(byIndex >= 25)
    }
}
