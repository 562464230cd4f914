import Catalogue
import Core
import Disclosures
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// What WATCH tells is logged, counted and limited like a scan.
@Suite(.serialized) struct WatchDisclosureTests {
    @Test func rowsHaveLinesAndARequestWithoutRowsHasNone() async throws {
        let world = try await World.watched()
        let near = try await Follower(world, as: "near", about: "people")
        let first = try await near.ask()
        #expect(try await near.ask().info.disclosure == 0)
        try await world.write(world.removal(Array("p0".utf8), from: "people"))
        let second = try await near.ask()
        let lines = try world.lines()
        #expect(lines.map(\.keys.strings) == [["p0", "p2"], ["p0"]] && lines.map(\.isNotFound) == [false, true])
        #expect(lines.map(\.id) == [first.info.disclosure, second.info.disclosure])
        #expect(lines.allSatisfy { $0.operation == "WATCH" })
        await world.server.flushCounts()
        _ = await withCheckedContinuation { done in world.disclosures.cut { done.resume(returning: $0) } }
        let counts = try world.lines(counts: true).filter { $0.dataset == "people" }
        #expect(
            counts.reduce(into: ReadCounts()) { $0 += $1.counts } == ReadCounts(requests: 2, records: 2, notFound: 1))
        await world.stop()
    }

    @Test func anAnswerWaitsForItsLine() async throws {
        let disk = GatedDisk()
        let world = try await World.watched(disk: disk)
        let near = try await Follower(world, as: "near")
        disk.set(.wait)
        let stream = try near.asker.send(near.request)
        try await until("the log syncs") { disk.isSyncing }
        _ = try await near.asker.get(World.key(0), fields: [1])
        #expect(!near.asker.hasCanary)
        disk.set(.pass)
        #expect(try await near.take(stream).rows.count == 3 && near.asker.hasCanary)
        await world.stop()
    }

    @Test func rowsThatWereReadBeforeTheirFieldBecamePersonalGetTheirLines() async throws {
        let world = try await World.watched(houses: 400) { ($0.examinedMax, $0.stepMilliseconds) = (1, .infinity) }
        let stat = try await Follower(world, as: "stat")
        let steps = { await world.server.turns().reduce(0) { $0 + $1.behindBarrier } }
        let (before, stream) = (await steps(), try stat.asker.send(stat.request))
        while await steps() < before + 3 { await Task.yield() }
        let fields: Document = [
            ["name": "name", "sensitivity": "personal"], ["name": "district"], ["name": "owner"], ["name": "capital"],
        ]
        try await world.change(.dataset, ["code": "houses", "fields": fields])
        let answer = try await stat.take(stream)
        let isAfter = answer.info.policyIndex == world.store.applied.policyIndex
        #expect(answer.rows.count == 400)
        #expect(try Set(world.lines().flatMap(\.keys.strings)).count == (isAfter ? 400 : 0))
        await world.stop()
    }

    @Test func aCopyStopsAtTheDailyLimitAndGoesOnAfterMidnight() async throws {
        let clock = TestClock()
        let world = try await World.watched(settings: clock.set)
        try await world.change(.agreement, ["code": "near-own", "recordsADay": 2])
        let near = try await Follower(world, as: "near")
        #expect(try await near.ask().told == ["begins", "h000000", "h000003"])
        #expect(try await refusal { try await near.ask() } == 4_002)
        clock.advance(milliseconds: UInt64(LocalDay(at: clock.wallMilliseconds).end - clock.wallMilliseconds))
        #expect(try await near.catchUp() == ["h000006"])
        await world.stop()
    }

    @Test func aPrefixOfPersonalKeysIsAskedOnceAndRefusedAtTheLimitWithOrWithoutAChange() async throws {
        let world = try await World.watched(settings: TestClock().set)
        let near = try await Follower(world, as: "near", about: "people")
        near.request.prefix = Array("p1".utf8)
        #expect(try await near.catchUp() == ["begins"])
        #expect(try await near.catchUp() == [])
        #expect(try world.lines().map(\.event) == [.asked])
        try await world.change(.agreement, ["code": "near-people", "recordsADay": 1])
        #expect(try await refusal { try await near.ask() } == 4_002)
        await world.stop()
    }
}
