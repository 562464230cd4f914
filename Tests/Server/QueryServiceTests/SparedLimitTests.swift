import Core
import Disclosures
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// An agreement with a daily limit beside grants without one.
@Suite(.serialized) struct SparedLimitTests {
    private let reads: Document = ["get", "scan", "count", "watch"]
    private let reached: UInt16 = WireError.limitReached.number

    /// What a mark, and a node that starts, find charged to `limited`.
    private func charged(_ world: World) throws -> UInt64 {
        var sums = MarkSums()
        for line in try world.lines() { sums.add(line) }
        return sums.agreements.filter { $0.agreement == "limited" }.reduce(0) { $0 + $1.records }
    }

    @Test(arguments: [Document.null, "district = '219'"])
    func whatIsShownWithoutItCostsNothing(_ rows: Document) async throws {
        let world = try await World.watched(settings: TestClock().set)
        try await world.index([["owner"], ["district", "owner"]])
        try await world.grant("free", reads, ["owner"], where: rows)
        try await world.grant("limited", reads, ["owner", "capital"], where: rows, limit: 50)
        let asker = try await Asker(world, as: "nobody")
        asker.preamble = asker.preamble([3])
        let named = Selection(filter: "owner <> ''")
        _ = try await asker.get(World.key(0), fields: [3])
        _ = try await asker.multiGet([World.key(0), World.key(3)])
        #expect(try await asker.scan(named, fields: [3]).error == nil)
        _ = try await asker.page(order: "owner")
        _ = try await asker.count(named)
        #expect(try await asker.error(of: Watch(preamble: asker.preamble)) == nil)
        #expect(try Set(world.lines().map(\.right)) == [["free"]])
        // The capital is not personal, but the answer is another one with it.
        _ = try await asker.get(World.key(0))
        #expect(try charged(world) == 1)
        _ = try await asker.count(Selection(filter: "owner <> '' AND capital > 0"))
        #expect(try charged(world) == 2)
        await world.stop()
    }

    @Test func otherRecordsAndOtherActionsCount() async throws {
        let world = try await World.watched(settings: TestClock().set)
        try await world.grant("free", ["scan", "count"], "*", where: "district = '219'")
        try await world.grant("limited", reads, "*", limit: 16)
        let asker = try await Asker(world, as: "nobody")
        _ = try await asker.scan()
        #expect(try charged(world) == 6)
        _ = try await asker.count(Selection(filter: "owner = 'x'"))
        #expect(try await asker.error(of: Watch(preamble: asker.preamble)) == nil)
        #expect(try charged(world) == 16)
        #expect(try await refusal { try await asker.get(World.key(0)) } == reached)
        await world.stop()
    }

    @Test func hiddenAndMissingPersonsCostTheSame() async throws {
        let world = try await World.logged(settings: TestClock().set)
        try await world.grant("free", reads, ["district"], where: "district = '219'", on: "people")
        try await world.grant("limited", reads, "*", where: "district = '219'", limit: 3, on: "people")
        let asker = try await Asker(world, as: "nobody", about: "people")
        for (fields, charge) in [([1], 0), ([2], 3)] as [([UInt16], UInt64)] {
            for key in ["p0", "p1", "p9"] { _ = try await asker.get(Array(key.utf8), fields: fields) }
            #expect(try charged(world) == charge)
        }
        await world.stop()
    }

    @Test func aWriteOfUniqueValuesMeetsOnlyTheLimitThatItNeeds() async throws {
        let world = try await World.logged(settings: TestClock().set)
        let index: Document = ["fields": ["district", "owner"], "unique": ["district", "owner"]]
        try await world.change(.dataset, ["code": "houses", "class": "sharedByDefault", "indexes": [index]])
        try await world.grant("writes", ["write"], "*")
        try await world.grant("free", ["scan"], ["owner"])
        try await world.grant("limited", ["scan"], ["owner"], limit: 1)
        let asker = try await Asker(world, as: "nobody")
        #expect(try await asker.error(writing: world.house(20, in: "220", owner: "OWNER-CANARY-0!")) == nil)
        let move: WriteOperation = try world.update(20, 2, to: "219")
        #expect(try await asker.error(writing: move)?.number == WireError.duplicate.number)
        let paused: WireError = try await world.pause(agreement: "free")
        #expect(try await asker.error(writing: move)?.number == WireError.duplicate.number)
        #expect(try world.lines().map(\.right) == [["free"], ["limited"]])
        #expect(try await asker.error(writing: move) == paused)
        try await world.grant("free", ["get"], ["owner"])
        #expect(try await asker.error(writing: move)?.number == reached)
        await world.stop()
    }
}
