import Core
import Disclosures
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A logged count that matches exactly one record names it.
@Suite(.serialized) struct OnlyMatchTests {
    private static let indexes: [[[String]]] = [[], [["owner"]], [["district", "owner"]]]

    /// By records and by entries, in one step and in steps of one record.
    @Test(arguments: OnlyMatchTests.indexes, [1, Limits.scanExaminedRecords])
    func theRecordIsNamedAndTheCountIsChargedOnce(_ indexes: [[String]], _ examined: Int) async throws {
        let clock = TestClock()
        let world = try await World.indexed(indexes, houses: 9) {
            clock.set(&$0)
            ($0.examinedMax, $0.stepMilliseconds) = (examined, .infinity)
        }
        try await world.grant("limited", ["count"], "*", limit: 5)
        let asker = try await Asker(world, as: "nobody")
        asker.preamble.context.caseNumber = "HS-1"
        let cases: [(filter: String, records: UInt64, houses: [Int])] = [
            ("owner = 'OWNER-CANARY-0!'", 1, [0]), ("owner > 'OWNER-CANARY-7!'", 1, [8]),
            ("owner CONTAINS WORDS 'canary 3'", 1, [3]), ("owner >= 'OWNER-CANARY-7!'", 2, []), ("owner = 'x'", 0, []),
        ]
        for (filter, records, houses) in cases {
            let counted: Counted = try await asker.count(Selection(filter: filter))
            #expect(counted.records == records, "\(filter)")
            #expect(counted.token.isEmpty, "\(filter)")
            let lines: [DisclosureLine] = try world.lines().filter { $0.id == counted.info.disclosure }
            let (keys, persons): ([String], [String]) = (
                houses.map { "h00000\($0)" }, houses.map { "OWNER-CANARY-\($0)!" }
            )
            #expect(lines.flatMap(\.keys.strings) == keys, "\(filter)")
            #expect(lines.flatMap(\.persons.strings) == persons, "\(filter)")
            if examined > 1 || indexes.isEmpty {
                let expected: Int = examined > 1 ? 1 : 1 + houses.count
                #expect(lines.count == expected, "\(filter)")
            }
        }
        var sums = MarkSums()
        for line in try world.lines() {
            #expect(line.event == .asked)
            #expect(line.fields == ["owner"])
            #expect([line.principal, line.purpose, line.caseNumber] == ["consumer/nobody/sys", "test", "HS-1"])
            sums.add(line)
        }
        #expect(sums.agreements.map(\.records) == [5])
        let refused: UInt16? = try await refusal { try await asker.count(Selection(filter: "owner = 'x'")) }
        #expect(refused == WireError.limitReached.number)
        await world.stop()
    }

    /// The entries decide the count and give the key. A count by records would end with a token: the time is over.
    @Test func aCountByEntriesHasNoTokenBecauseItsTotalIs1() async throws {
        let world = try await World.indexed([["district", "owner"]], houses: 9) {
            ($0.examinedMax, $0.stepMilliseconds) = (1, -1)
        }
        let owner = try await Asker(world, as: "own")
        let counted: Counted = try await owner.count(Selection(filter: "owner = 'OWNER-CANARY-8!'"))
        #expect(counted.records == 1)
        #expect(counted.token.isEmpty)
        #expect(try world.lines().map(\.keys.strings) == [[], ["h000008"]])
        #expect(try world.lines().map(\.right) == [["owner"], []])
        await world.stop()
    }

    /// `near` sees every third house.
    @Test func eachKeyOfTheLineKeepsItsPerson() async throws {
        let world = try await World.logged()
        let near = try await Asker(world, as: "near")
        let cases: [(term: String, keys: [String], persons: [String])] = [
            ("key = 'h000001' OR", ["h000001", "h000003"], ["null", "OWNER-CANARY-3!"]),
            ("key <> 'h000006' AND", ["h000006", "h000003"], ["OWNER-CANARY-6!", "OWNER-CANARY-3!"]),
            ("key = 'h000003' AND", ["h000003"], ["OWNER-CANARY-3!"]),
            ("owner = 'OWNER-CANARY-1!' OR", ["h000003"], ["OWNER-CANARY-3!"]),
        ]
        for (term, keys, persons) in cases {
            #expect(try await near.count(Selection(filter: term + " owner = 'OWNER-CANARY-3!'")).records == 1)
            let line: DisclosureLine = try #require(try world.lines().last)
            #expect(line.keys.strings == keys, "\(term)")
            #expect(line.persons.strings == persons, "\(term)")
        }
        await world.stop()
    }

    @Test func aCountWithoutPersonalDataStillHasNoLine() async throws {
        let world = try await World.indexed([["capital"]])
        let owner = try await Asker(world, as: "own")
        for filter in ["capital = 1003", "name = 'house 3!'"] {
            #expect(try await owner.count(Selection(filter: filter)).records == 1)
        }
        #expect(try world.lines().isEmpty)
        await world.stop()
    }
}
