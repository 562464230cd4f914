import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A prepared lookup finds and reads what an ordinary search does, whatever is hidden from the caller.
@Suite struct PreparedLookupTests {
    private struct Outcome: Equatable {
        var rows: [[UInt8]] = []
        var effort = QueryPlan.Effort()

        mutating func add(_ key: RawSpan, _ record: borrowing MaskedRecord) -> Bool {
            var row: [UInt8] = key.withUnsafeBytes { Array($0) }
            record.write(into: &row, requested: nil)
            rows.append(row)
            return true
        }
    }

    /// One principal's plan in a world.
    private struct Caller {
        let world: QuestionWorld
        let plan: AccessPlan
        private let ahead = LookupsAhead()

        init(_ world: QuestionWorld) throws { (self.world, plan) = (world, try world.plan()) }

        /// Searches, and prepares the filter's shape. Returns nil if the filter is refused.
        @discardableResult
        func ordinary(_ filter: String) throws -> Outcome? {
            guard let query = world.question(.init(filter: filter), plan) else { return nil }
            return try world.fixture.store.withReadView { view throws(StoreError) in
                let search: QueryPlan = try view.search(query, through: plan)
                try view.prepare(search, filter: filter)
                var outcome: Outcome = try run(search, view)
                // A merge of several ranges counts the search for each as one more entry.
                if search.candidates.count == 1, let path = search.candidates.first, path.isInKeyOrder,
                    path.rangeCount > 1
                {
                    outcome.effort.entries -= path.rangeCount
                }
                return outcome
            }
        }

        /// Returns nil if no prepared lookup answers.
        ///
        /// - Parameter others: the filters that are searched together with it. Two make it read the pages itself.
        func prepared(_ filter: String, rows: Int = .max, after others: [String] = []) throws -> Outcome? {
            guard let lookup = plan.lookup(for: filter) else { return nil }
            return try world.fixture.store.withReadView { view throws(StoreError) in
                ahead.removeAll()
                for other in others.compactMap(plan.lookup) + [lookup] { view.add(other, rows: rows, to: ahead) }
                view.fetch(ahead)
                guard let found = try ahead.found(ahead.count - 1) else { return nil }
                var outcome = Outcome()
                outcome.effort = .init(index: lookup.prepared.index.id, entries: found.count, records: found.count)
                _ = try view.read(found, lookup.query, through: plan) { outcome.add($0, $1) }
                return outcome
            }
        }

        private func run(_ search: QueryPlan, _ view: borrowing ReadView) throws(StoreError) -> Outcome {
            var (search, outcome) = (search, Outcome())
            _ = try view.find(&search, from: .at([]), keys: ([], nil, []), examinedMax: 100_000) { outcome.add($0, $1) }
            outcome.effort = search.effort
            return outcome
        }
    }

    /// Draws filters of one shape: the first columns of an index, often without the commune, and sometimes another one.
    private func filters(by index: [String], in world: QuestionWorld) -> [String] {
        var columns: [String] = index.prefix(world.pick([1, 2, 3])).filter { $0 != "commune" || world.chance(3) }
        if columns.isEmpty || world.chance(5) { columns.insert(world.pick(QuestionWorld.names), at: 0) }
        return (0..<6).map { _ in
            columns.map { column in
                let field = QuestionWorld.fields.first { $0.name == Column.parts(of: column).name }
                let value: Value = world.pick(field?.values ?? [])
                let quote: String = value.kind == .string || value.kind == .date ? "'" : ""
                return "\(column) = \(quote)\(value.text ?? "")\(quote)"
            }.joined(separator: " AND ")
        }
    }

    /// Compares both ways, and the prepared one with that of a twin world. Returns how many lookups found rows.
    private func compare(_ indexes: [[String]], in world: QuestionWorld, _ label: String) throws -> Int {
        try world.index(indexes)
        for _ in 0..<2 { try world.churn() }
        let caller = try Caller(world)
        let filters: [String] = indexes.flatMap { self.filters(by: $0, in: world) }
        let expected: [Outcome?] = try filters.map(caller.ordinary)
        let found: [Outcome?] = try filters.map { try caller.prepared($0) }
        try world.changeWhatIsHidden(from: .scan)
        for (slot, filter) in filters.enumerated() {
            if found[slot] != nil { try #require(found[slot] == expected[slot], "\(label): \(filter)") }
            try #require(try caller.prepared(filter) == found[slot], "the twin of \(label): \(filter)")
            try #require(
                try caller.prepared(filter, after: filters) == found[slot], "among others, \(label): \(filter)")
        }
        return found.count { $0?.rows.isEmpty == false }
    }

    @Test func randomLookupsEqualOrdinarySearchesAndThoseOfTwinWorlds() throws {
        var answered: Int = 0
        for seed in UInt64(0)..<30 {
            var draws = RandomQuestions(seed: seed)
            let world = try QuestionWorld(seed: seed, rights: draws.rights())
            answered += try compare(draws.indexes(), in: world, "seed \(seed)")
        }
        #expect(answered >= 100)
    }

    private func world(where condition: String? = nil) throws -> QuestionWorld {
        try QuestionWorld(seed: 7, rights: [.init(fields: QuestionWorld.names, condition: condition)])
    }

    @Test(arguments: [
        "commune = $principal.district", "commune IN ('219', '221')", "commune <> '220'", "commune STARTS WITH '22'",
        "commune IS NULL OR commune > '220'",
    ])
    func aRowConditionBoundsTheColumnAfterTheLiteral(_ condition: String) throws {
        let indexes: [[String]] = ["fold(name)", "day", "rate", "fee", "born", "open"].map { [$0, "commune"] }
        #expect(try compare(indexes, in: try world(where: condition), condition) >= 5)
    }

    @Test func aRowConditionsFieldIsNotPrepared() throws {
        let world = try world(where: "commune = $principal.district")
        try world.index([["day", "commune"]])
        let caller = try Caller(world)
        #expect(try caller.ordinary("day = 1 AND commune = '219'")?.effort.index != nil)
        #expect(try caller.prepared("day = 1 AND commune = '220'") == nil)
    }

    private func row(day: Int64) -> QuestionWorld.Row { [.string("219"), .null, .int64(day)] }

    @Test func sixteenEntriesAreALookupIfTheyFitOneBatch() throws {
        let world = try world()
        try world.index([["day"]])
        try world.set((0..<33).map { ("k\($0)", row(day: $0 % 2)) })
        let caller = try Caller(world)
        #expect(try caller.ordinary("day = 0")?.rows.count == 17)
        #expect(try caller.prepared("day = 0") == nil)
        #expect(try caller.prepared("day = 1")?.rows.count == 16)
        #expect(try caller.prepared("day = 1", rows: 15) == nil)
        #expect(try caller.prepared("day = 1", after: ["day = 0", "day = 0"]) == caller.ordinary("day = 1"))
    }

    /// A damaged key could lead a search past the entries that it looks for.
    @Test(arguments: [1, 3], [[], ["day = 4", "day = 4"]])
    func aDamagedNeighbourFailsALookup(_ neighbour: Int, others: [String]) throws {
        let world = try world()
        try world.index([["day"]])
        try world.set((0..<5).map { ("k\($0)", row(day: $0)) })
        let caller = try Caller(world)
        #expect(try caller.ordinary("day = 2")?.rows.count == 1)
        try world.fixture.tamper(world.fixture.entryKeys[neighbour], [0, 0, 0, 0])
        #expect(throws: IndexKey.damage) { try caller.prepared("day = 2", after: others) }
    }

    @Test func lookupsTogetherFindTheEntriesAtTheEndsOfLeaves() throws {
        let world = try world()
        try world.index([["day"]])
        try world.set((0..<900).map { ("k\($0)", row(day: $0 / 3)) })
        let caller = try Caller(world)
        for day in -1...300 {
            let expected = try caller.ordinary("day = \(day)")
            try #require(expected?.rows.count == ((0..<300).contains(day) ? 3 : 0))
            try #require(try caller.prepared("day = \(day)", after: ["day = 7", "day = 299"]) == expected, "\(day)")
        }
    }

    @Test func aWrongEntryShowsNoRecord() throws {
        let world = try world()
        try world.index([["day"]])
        try world.set((0..<2).map { ("k\($0)", row(day: $0)) })
        let caller = try Caller(world)
        let right = try #require(try caller.ordinary("day = 0"))
        let wrong: [UInt8] = Array(try world.fixture.entryKeys[0].dropLast()) + [UInt8(ascii: "1")]
        try world.fixture.tamper(wrong, IndexKey.prefix(of: CRC32C.of(wrong)))
        let found = try #require(try caller.prepared("day = 0"))
        #expect(found.effort.entries == 2 && found.rows == right.rows)
    }

    /// The damage shows that the second range is read, although the first has too many entries.
    @Test func everyRangeIsSearched() throws {
        let world = try world(where: "commune IN ('219', '221')")
        try world.index([["day", "commune"]])
        try world.set((0..<20).map { ("k\($0)", row(day: 1)) })
        try world.set([("k20", [.string("221"), .null, .int64(1)])])
        let caller = try Caller(world)
        #expect(try caller.ordinary("day = 1")?.rows.count == 21)
        #expect(try caller.prepared("day = 1") == nil)
        try world.fixture.tamper(world.fixture.entryKeys[20], [0, 0, 0, 0])
        #expect(throws: IndexKey.damage) { try caller.prepared("day = 1") }
    }

    @Test func aPlanKeepsItsLastEightShapesToItself() throws {
        let world = try world()
        try world.index([["day"]])
        let caller = try Caller(world)
        let filters: [String] = (0..<9).map { String(repeating: " ", count: $0) + "day = 1" }
        for filter in filters + filters.suffix(2) { try caller.ordinary(filter) }
        #expect(try filters.filter { try caller.prepared($0) == nil } == [filters[0]])
        #expect(try Caller(world).prepared(filters[8]) == nil)
    }

    @Test func anIndexThatBecomesUsableIsNoticedUnderTheSamePlan() throws {
        let world = try world()
        try world.index([["day"]])
        try world.set((0...Int64(Limits.indexStepRecords)).map { ("k\($0)", row(day: $0)) })
        try world.index([["day"], ["day", "commune"]])
        let (caller, filter) = (try Caller(world), "day = 1 AND commune = '219'")
        let indexes: [UInt32] = try #require(try world.fixture.catalogue.dataset(code: "d")).indexes.map(\.id)
        try caller.ordinary(filter)
        #expect(try caller.prepared(filter)?.effort.index == indexes[0])
        try world.fixture.apply(.indexReady(indexes[1]))
        #expect(try caller.prepared(filter) == nil)
        try caller.ordinary(filter)
        #expect(try caller.prepared(filter)?.effort.index == indexes[1])
    }
}
