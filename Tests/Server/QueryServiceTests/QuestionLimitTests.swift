import Core
import Disclosures
import KhoClient
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// Orders and groups at their limits: `recordsADay`, and the groups of one answer.
@Suite(.serialized) struct QuestionLimitTests {
    private let reached = WireError.limitReached.number

    /// All rows of an ordered scan, the token of its last batch, and its error.
    private func scan(_ asker: Asker, order: String, after token: [UInt8] = []) async throws -> (
        numbers: [Int], token: [UInt8], error: UInt16?
    ) {
        let scan = Scan(preamble: asker.preamble, selection: Selection(), credit: .max, token: token, order: order)
        let (batches, error) = try await asker.batches(of: try asker.send(scan))
        return (batches.flatMap(\.numbers), batches.last?.token ?? [], error?.number)
    }

    @Test func anOrderedScanEndsAtTheDailyLimitAndGoesOnThereTheNextDay() async throws {
        let clock = TestClock()
        clock.advance(milliseconds: UInt64(LocalDay(at: clock.wallMilliseconds).end - clock.wallMilliseconds - 1))
        let world = try await World.indexed([["district", "capital"]], houses: 15, settings: clock.set)
        try await world.change(.agreement, ["code": "near-own", "recordsADay": 3])
        let near = try await Asker(world, as: "near")
        let first = try await scan(near, order: "capital DESC")
        #expect(first.numbers == [12, 9, 6] && first.error == reached)
        let refused = try await scan(near, order: "capital DESC", after: first.token)
        #expect(refused.numbers.isEmpty && refused.error == reached)
        clock.advance(milliseconds: 1)
        let rest = try await scan(near, order: "capital DESC", after: first.token)
        #expect(rest.numbers == [3, 0] && rest.error == nil)
        #expect(try world.lines().reduce(0) { $0 + $1.charge } == 5)
        await world.stop()
    }

    /// The order tells of the field, though no record shows it.
    @Test func anOrderByAPersonalFieldCountsAgainstTheDailyLimitAndOthersDoNot() async throws {
        let indexes = [["district", "owner"], ["district", "capital"]]
        let world = try await World.indexed(indexes, settings: TestClock().set)
        try await world.change(.agreement, ["code": "near-own", "recordsADay": 3])
        let near = try await Asker(world, as: "near")
        near.preamble = near.preamble([1])
        // One for the question, and one for each record.
        let first = try await scan(near, order: "owner DESC")
        #expect(first.numbers == [9, 6] && first.error == reached)
        #expect(try await refusal { try await near.page(order: "owner") } == reached)
        #expect(try await refusal { try await near.page("name = 'none'", order: "owner") } == reached)
        #expect(try await near.page(order: "capital DESC").numbers == [9, 6, 3, 0])
        #expect(try world.lines().reduce(0) { $0 + $1.charge } == 3 && !near.hasCanary)
        await world.stop()
    }

    @Test(arguments: [[], [["ill"], ["insured"]]])
    func groupsByAPersonalFieldCountAgainstTheDailyLimitAndOthersDoNot(_ indexes: [[String]]) async throws {
        let clock = TestClock()
        let world = try await World.logged(houses: 0) {
            clock.set(&$0)
            ($0.examinedMax, $0.stepMilliseconds) = (1, .infinity)
        }
        let fields: Document = [
            ["name": "ill", "kind": "bool", "sensitivity": "sensitive"],
            ["name": "insured", "kind": "bool", "sensitivity": "internal"],
        ]
        try await world.change(
            .dataset, ["code": "cases", "owner": "own", "class": "sharedOnRequest", "fields": fields])
        try await world.index(indexes, of: "cases")
        try await world.change(
            .agreement,
            [
                "code": "near-cases", "dataset": "cases", "consumer": "near/sys", "actions": ["count"], "fields": "*",
                "purpose": "test", "recordsADay": 2,
            ])
        try await put(0..<12, in: "cases", of: world) { [.bool($0 < 2), .bool($0 < 5)] }
        let near = try await Asker(world, as: "near", about: "cases")
        // A count of many steps is charged once.
        for _ in 0..<2 { #expect(try await near.count(by: "ill").groups.map(\.records) == [10, 2]) }
        #expect(try await refusal { try await near.count(by: "ill") } == reached)
        #expect(try await refusal { try await near.count("ill = true", by: "insured") } == reached)
        #expect(try await near.count(by: "insured").groups.map(\.records) == [7, 5])
        #expect(try world.lines().map(\.charge) == [1, 1])
        #expect(await world.server.indexUses().isEmpty == indexes.isEmpty)
        await world.stop()
    }

    @Test func anAnswerHasAtMost16384GroupsAndTheRestFollowsByItsToken() async throws {
        let world = try await World.logged(houses: 0) { $0.stepMilliseconds = .infinity }
        let field: Document = ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"]
        try await world.change(.dataset, ["code": "shops", "owner": "own", "class": "open", "fields": [field]])
        try await world.index([["unit"]], of: "shops")
        let most = 16_384
        func code(_ number: Int) -> Value { .string(String(decoding: World.key(number), as: UTF8.self)) }
        try await put(0..<most + 1, in: "units", of: world) { _ in [] }
        try await put(0..<most, in: "shops", of: world) { [code($0)] }
        let owner = try await Asker(world, as: "own", about: "shops")
        let whole = try await owner.count(by: "unit")
        #expect(whole.groups.count == most && whole.records == UInt64(most) && whole.token.isEmpty)

        // A new group, and after it one of the first answer again.
        try await put(most..<most + 2, in: "shops", of: world) { [code($0 % (most + 1))] }
        for indexes in [[["unit"]], []] {
            try await world.index(indexes, of: "shops")
            let first = try await owner.count(by: "unit"), rest = try await owner.count(by: "unit", after: first.token)
            let isSame = first.groups == whole.groups
            #expect(isSame && first.records == UInt64(most))
            #expect(rest.groups.map(\.value) == [code(0), code(most)] && rest.records == 2 && rest.token.isEmpty)
        }
        await world.stop()
    }

    /// - Parameter values: of a record's fields, in their order.
    private func put(_ numbers: Range<Int>, in code: String, of world: World, values: (Int) -> [Value]) async throws {
        let (client, dataset) = (try await world.client("own"), try world.dataset(code))
        defer { client.close() }
        for start in stride(from: numbers.lowerBound, to: numbers.upperBound, by: 500) {
            _ = try await client.batch(
                (start..<min(start + 500, numbers.upperBound)).map { number in
                    WriteOperation(
                        kind: .put, dataset: dataset, key: World.key(number),
                        fields: values(number).enumerated().map { .init(FieldID(UInt16($0 + 1)), $1) })
                })
        }
    }
}
