import Access
import Catalogue
import Core
import LMDB
import Records
import Testing

@testable import Store

/// An index changes the time of an answer, never its content or order.
@Suite struct QuestionTests {
    typealias Asked = QuestionWorld.Asked

    @Test(arguments: [UInt64(1), 2, 3, 4])
    func randomHistoriesAgreementsAndFiltersGiveTheSameWithAndWithoutIndexes(_ part: UInt64) throws {
        var (ordered, byEntries, byRecords) = (0, 0, 0)
        for seed in part * 100..<part * 100 + 12 {
            var draws = RandomQuestions(seed: seed)
            let world = try QuestionWorld(seed: seed, rights: draws.rights())
            try world.churn()
            try world.index(draws.indexes())
            for round in 0..<90 {
                if round % 30 == 0 { try world.churn() }
                let (asked, path) = (draws.asked(), round % 4 == 0 ? "a/sys" : "b/sys")
                // Large steps fetch whole batches of records, and pages of entries, ahead.
                let step = round % 3 == 0 ? 20_000 : 40
                guard let (answer, way) = try world.ask(asked, as: path, step: step) else { continue }
                try #require(answer == (try world.expected(asked, as: path)), "seed \(seed), \(path): \(asked)")
                guard way.efforts[0].index != nil,
                    answer.keys.count > 1 || answer.counts.first ?? .int64(0) != .int64(0)
                else { continue }
                if way.countsEntries {
                    byEntries += 1
                } else if asked.order.isEmpty {
                    byRecords += 1
                } else {
                    ordered += 1
                }
            }
        }
        #expect(ordered >= 10 && byEntries >= 20 && byRecords >= 40, "\(ordered), \(byEntries), \(byRecords)")
    }

    /// Every comparison with every value: texts with U+0000 or alike in 96 bytes, −0, the least int64.
    @Test func valuesAtTheEdgesAreFoundAsTheFilterJudgesThem() throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        try world.index(QuestionWorld.names.map { [$0] })
        try world.set(QuestionWorld.keys.map { ($0, world.row()) })
        for (name, values) in QuestionWorld.fields {
            let kind = values[0].kind
            let operators = ["=", "<>"] + (kind == .bool ? [] : ["<", "<=", ">", ">="])
            for value in values {
                let literal = kind == .string || kind == .date ? "'\(value.text ?? "")'" : value.text ?? ""
                for symbol in operators + (kind == .string ? ["STARTS WITH"] : []) {
                    let filter = "\(name) \(symbol) \(literal)"
                    for asked in [Asked(filter: filter), Asked(action: .count, filter: "NOT " + filter)] {
                        let (answer, way) = try #require(try world.ask(asked, as: "a/sys", race: 100))
                        #expect(answer == (try world.expected(asked, as: "a/sys")), "\(asked)")
                        #expect(way.efforts[0].index != nil, "\(asked)")
                    }
                }
            }
        }
    }

    /// Records `k0`… of commune 219 or 220 in turns, with ascending days.
    private func numbered(_ indexes: [[String]], rights: [QuestionWorld.Right] = []) throws -> QuestionWorld {
        let world = try QuestionWorld(seed: 1, rights: rights)
        try world.index(indexes)
        try world.set(
            QuestionWorld.keys.enumerated().map { number, key in
                (key, [.string(number % 2 == 0 ? "219" : "220"), .string("n\(number)"), .int64(Int64(number))])
            })
        return world
    }

    @Test func aLookupUnderARowConditionReadsOneEntryAndOneRecord() throws {
        let right = QuestionWorld.Right(fields: QuestionWorld.names, condition: "commune = $principal.district")
        let world = try numbered([["commune", "day"], ["name"], ["name", "commune"]], rights: [right])
        let (answer, way) = try #require(try world.ask(Asked(filter: "name = 'n4'")))
        #expect(answer.keys == ["k4"] && way.efforts.map { [$0.entries, $0.records] } == [[1, 1]])
        let (hidden, other) = try #require(try world.ask(Asked(filter: "name = 'n5'")))
        #expect(hidden.keys.isEmpty && other.efforts.map { [$0.entries, $0.records] } == [[0, 0]])
    }

    @Test func theShortestRangeWinsAndWithoutOneTheDatasetIsRead() throws {
        let world = try numbered([["name"], ["day"]])
        let ids = try #require(try world.fixture.catalogue.dataset(code: "d")).indexes.map(\.id)
        func way(_ filter: String) throws -> QueryPlan.Effort {
            try #require(try world.ask(Asked(filter: filter), as: "a/sys")).1.efforts[0]
        }
        #expect(try way("name > 'a' AND day > 69").index == ids[1])
        #expect(try way("name > 'n8' AND day > 0").index == ids[0])
        let lost = try way("name > 'a' AND day > 0")
        #expect(lost.index == nil && lost.isRaceLost && lost.entries == 48)
    }

    @Test func aCountByEntriesReadsNoRecord() throws {
        let world = try numbered([["commune", "day"]])
        let asked = Asked(action: .count, filter: "day >= 61", group: "commune")
        let (answer, way) = try #require(try world.ask(asked, as: "a/sys"))
        #expect(answer.counts == [.int64(11), .string("219"), .int64(5), .string("220"), .int64(6)])
        #expect(way.countsEntries && way.efforts[0].records == 0)
    }

    @Test(arguments: [1, 2, 7], [false, true])
    func groupsByValuesAscendFromRecordsAndFromEntries(_ field: Int, _ hasIndex: Bool) throws {
        let (world, (name, all)) = (try QuestionWorld(seed: 1, rights: []), QuestionWorld.fields[field])
        let values: [Value] = [.null] + all.filter { $0 != .string("Ân") }
        try world.index(hasIndex ? [[name]] : [])
        try world.set(values.reversed().enumerated().map { ("k\($0)", Array(repeating: .null, count: field) + [$1]) })
        let (answer, way) = try #require(try world.ask(Asked(action: .count, group: name), as: "a/sys"))
        #expect(Array(answer.counts[1...]) == values.flatMap { [$0, .int64(1)] } && way.countsEntries == hasIndex)
    }

    @Test func aCountByGroupsTakesTheIndexThatBeginsWithTheirField() throws {
        let world = try numbered([["name", "commune"], ["commune", "day"]])
        let ids = try #require(try world.fixture.catalogue.dataset(code: "d")).indexes.map(\.id)
        let (answer, way) = try #require(try world.ask(Asked(action: .count, group: "commune"), as: "a/sys"))
        #expect(answer.counts == [.int64(72), .string("219"), .int64(36), .string("220"), .int64(36)])
        #expect(way.efforts.map(\.index) == [ids[1]])
    }

    @Test func noIndexIsPlannedAfterOneThatBindsEveryComparedColumn() throws {
        let right = QuestionWorld.Right(fields: QuestionWorld.names, condition: "commune = $principal.district")
        let world = try numbered([["name", "commune"], ["commune", "day"]], rights: [right])
        #expect(try world.ask(Asked(filter: "name = 'n4'"))?.1.plan.count == 1)
        #expect(try world.ask(Asked(filter: "name = 'n4' AND day = 4"))?.1.plan.count == 2)
    }

    @Test func anIndexIsNotUsedBeforeItIsBuilt() throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        try world.set((0..<Limits.indexStepRecords + 9).map { ("r\($0)", [.null, .null, .int64(Int64($0))]) })
        try world.index([["day"]])
        let asked = Asked(filter: "day = 99")
        let (before, way) = try #require(try world.ask(asked, as: "a/sys", step: 1_000))
        #expect(before.keys == ["r99"] && way.plan.isEmpty)
        #expect(try world.ask(Asked(order: "day"), as: "a/sys") == nil)
        let index = try #require(try world.fixture.catalogue.dataset(code: "d")).indexes[0].id
        try world.fixture.apply(.indexReady(index))
        let (after, built) = try #require(try world.ask(asked, as: "a/sys"))
        #expect(after == before && built.efforts[0].index == index)
    }

    @Test func anEntryWithoutItsRecordIsDamage() throws {
        let world = try numbered([["day"]])
        let (generation, dataset) = (world.fixture.store.open.generation, try world.fixture.dataset("d"))
        var transaction = try generation.environment.beginWrite()
        _ = try transaction.delete(generation.databases.records, Applier.key(dataset, Array("k7".utf8)))
        try transaction.commit()
        for asked in [Asked(filter: "day = 7"), Asked(filter: "day < 9"), Asked(order: "day DESC")] {
            #expect(throws: IndexKey.damage) { try world.ask(asked, as: "a/sys") }
        }
    }

    @Test func anExplanationSaysWhyEachIndexIsUsedOrNotAndWhichIsNeeded() throws {
        let right = QuestionWorld.Right(fields: ["name", "day"], condition: "commune = $principal.district")
        let world = try numbered([["name"], ["name", "commune"], ["day"]], rights: [right])
        let (principal, dataset) = (try world.fixture.principal("b/sys"), try world.fixture.dataset("d"))
        func explain(_ filter: String, order: String = "") throws -> Document {
            try world.fixture.store.withReadView { view throws(StoreError) in
                try view.explainQuestion(
                    principal: principal, dataset: dataset, filter: filter, order: order, group: "")
            }
        }
        let lookup = try explain("name = 'n4'")
        #expect(lookup["indexes"]?.array?.map { $0["permitted"]?.bool } == [false, true, false])
        #expect(lookup["indexes"]?.array?[0]["because"]?.string?.hasSuffix("the caller does not see") == true)
        #expect(lookup["needs"]?.array == [] && lookup["refused"]?.string == nil)
        let ordered = try explain("", order: "day DESC")
        #expect(ordered["needs"]?.array == ["commune", "day"] && ordered["refused"]?.string == nil)
        #expect(ordered["sorts"] == true && lookup["sorts"] == false)
        let narrowed = try explain("name = 'n4'", order: "key DESC")
        #expect(narrowed["indexes"]?.array?.map { $0["permitted"]?.bool } == [false, true, false])
        #expect(narrowed["sorts"] == true && narrowed["needs"]?.array == [])
        #expect(try explain("", order: "secret")["refused"]?.string?.hasPrefix("the order names") == true)
        #expect(try explain("", order: "secret") == explain("", order: "nothing"))
        #expect(try explain("secret = 'x'") == explain("nothing = 'x'"))
    }

    @Test func anExplanationRefusesGroupsByValuesOfAPersonalSelection() throws {
        let world: QuestionWorld = try QuestionWorld(seed: 1, rights: [])
        let fields: Document = [
            ["name": "name", "kind": "string", "sensitivity": "personal"],
            ["name": "job", "kind": "string", "sensitivity": "internal"],
            ["name": "open", "kind": "bool", "sensitivity": "internal"],
        ]
        try world.change(
            .dataset,
            ["code": "p", "owner": "a", "class": "sharedOnRequest", "keySensitivity": "personal", "fields": fields])
        let (principal, dataset) = (try world.fixture.principal("a/sys"), try world.fixture.dataset("p"))
        let reason: String = "a count that selects by personal data groups only by a bool or a code list"
        let cases: [(filter: String, group: String, refusal: String?)] = [
            ("name = 'x'", "job", reason), ("key > 'x'", "job", reason), ("name = 'x'", "open", nil),
            ("open = true", "job", nil),
        ]
        for (filter, group, refusal) in cases {
            let answer: Document = try world.fixture.store.withReadView { view throws(StoreError) in
                try view.explainQuestion(
                    principal: principal, dataset: dataset, filter: filter, order: "", group: group)
            }
            #expect(answer["refused"]?.string == refusal, "\(filter) by \(group)")
        }
    }
}
