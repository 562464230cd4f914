import Access
import Core
import Records
import Testing

@testable import Store

/// What the store reads for filters by the key and by words.
@Suite struct KeyAndWordQueryTests {
    private func world(indexes: [[String]] = []) throws -> QuestionWorld {
        let world = try QuestionWorld(seed: 1, rights: [.init(fields: QuestionWorld.names)])
        try world.index(indexes)
        let row: [Value] = [.string("219"), .string(String(repeating: "word ", count: 64))]
        try world.set(QuestionWorld.keys.map { ($0, row) })
        return world
    }

    /// The keys that the first step finds, and whether it is the last.
    private func step(_ filter: String, of examinedMax: Int, in world: QuestionWorld) throws -> ([String], Bool) {
        let plan: AccessPlan = try world.plan()
        let query: Query = try #require(world.question(.init(filter: filter), plan))
        var keys: [String] = []
        let end: ReadView.ScanEnd = try world.fixture.store.withReadView { view throws(StoreError) in
            var search: QueryPlan = try view.search(query, through: plan)
            return try view.find(&search, from: .at([]), keys: ([], nil, []), examinedMax: examinedMax) { key, _ in
                keys.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                return true
            }
        }
        return (keys, end.isComplete)
    }

    @Test func keyTermsNarrowTheRangeOrSeek() throws {
        let world: QuestionWorld = try world()
        #expect(try step("key STARTS WITH 'k7' AND commune = '219'", of: 3, in: world) == (["k7", "k70", "k71"], true))
        #expect(try step("key BETWEEN 'k50' AND 'k51'", of: 2, in: world) == (["k50", "k51"], true))
        #expect(try step("NOT (key <= 'k8' OR commune = '220')", of: 1, in: world) == (["k9"], true))
        #expect(try step("key IN ('k9', 'k0', 'k9', '') OR key = 'k'", of: 25, in: world) == (["k0", "k9"], true))
        #expect(try step("key IN ('k9', 'k0')", of: 8, in: world) == (["k0"], false))
        #expect(try step("key > 'k5' AND key < 'k4'", of: 1, in: world) == ([], true))
    }

    /// Each name has 320 bytes, which count as 10 records.
    @Test func longTextsEndAStepSooner() throws {
        let (world, words): (QuestionWorld, String) = (try world(indexes: [["commune"]]), "name CONTAINS WORDS 'word'")
        #expect(try step("name > ''", of: 33, in: world).0.count == 33)
        #expect(try step(words, of: 33, in: world).0.count == 3)
        #expect(try step("commune = '219' AND \(words)", of: 33, in: world).0.count == 2)
        #expect(try step("key IN ('k1', 'k2', 'k3') AND \(words)", of: 33, in: world).0.count == 2)
    }

    private func term(_ world: QuestionWorld, depth: Int) -> String {
        if world.chance(5) { return "NOT (\(term(world, depth: depth)))" }
        if depth > 0 {
            return "(\(term(world, depth: depth - 1)) \(world.pick(["AND", "OR"])) \(term(world, depth: depth - 1)))"
        }
        let keys: [String] = ["", "k", "k1", "k30", "k5", "k7", "l", "k5" + String(repeating: "!", count: 600)]
        let (a, b): (String, String) = (world.pick(keys), world.pick(keys))
        return world.pick([
            "key \(world.pick(["=", "<>", "<", "<=", ">", ">="])) '\(a)'", "key IN ('\(a)', '\(b)', 'k12', 'k64')",
            "key STARTS WITH '\(a)'", "key BETWEEN '\(a)' AND '\(b)'", "fold(key) > '\(a.uppercased())'",
            "name CONTAINS WORDS 'an'", "(key, commune) CONTAINS WORDS '219'", "day BETWEEN 0 AND 2",
        ])
    }

    @Test(arguments: [UInt64(1), 2, 3, 4, 5, 6])
    func randomFiltersFindWhatReadingEveryRecordFinds(_ seed: UInt64) throws {
        var draws: RandomQuestions = RandomQuestions(seed: seed)
        let world = try QuestionWorld(seed: seed, rights: draws.rights() + [.init(fields: ["commune", "day"])])
        try world.index(draws.indexes())
        for _ in 0..<3 { try world.churn() }
        var answered: Int = 0
        for _ in 0..<120 {
            var asked: QuestionWorld.Asked = draws.asked()
            asked.filter += asked.filter.isEmpty ? "" : world.pick([" AND ", " AND ", " OR "])
            asked.filter += term(world, depth: world.pick([0, 1, 2]))
            guard let (answer, _) = try world.ask(asked) else { continue }
            try #require(try answer == world.expected(asked), "seed \(seed): \(asked)")
            answered += 1
        }
        #expect(answered >= 20)
    }
}
