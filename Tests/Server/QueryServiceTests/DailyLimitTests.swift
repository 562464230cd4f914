import Core
import Disclosures
import Store
import Synchronization
import TestSupport
import TestTLS
import Testing
import Transport
import Wire

@testable import QueryService

/// `recordsADay`.
@Suite(.serialized) struct DailyLimitTests {
    init() async throws { try await awayFromMidnight(seconds: 30) }

    private let reached = WireError.limitReached.number

    private func limit(_ agreement: String, to records: Int64, in world: World) async throws {
        try await world.change(.agreement, ["code": .string(agreement), "recordsADay": .int(records)])
    }

    @Test func readsEndAtTheLimitUntilMidnight() async throws {
        let clock = TestClock()
        clock.advance(milliseconds: UInt64(LocalDay(at: clock.wallMilliseconds).end - clock.wallMilliseconds - 5_000))
        let world = try await World.logged(houses: 30) {
            clock.set(&$0)
            $0.stepMilliseconds = .infinity
        }
        let near = try await Asker(world, as: "near")
        // What was read before there was a limit counts too.
        _ = try await near.get(World.key(0))
        try await limit("near-own", to: 3, in: world)
        #expect(try await near.found([3, 4, 6, 9, 12].map(World.key)) == [true, false, true])
        let refused = try await near.client.answer(try near.send(Get(preamble: near.preamble, key: World.key(9))))
        let error = try #require(refused.error)
        #expect(error.number == 4_002 && error.errorClass == .throttled && error.retry == .never)
        #expect(error.retryAfterMilliseconds == 5_000)
        #expect(try await refusal { try await near.multiGet([World.key(9)]) } == reached)
        #expect(try await refusal { try await near.count(Selection(filter: "owner = 'x'")) } == reached)
        #expect(try await near.get(World.key(9), fields: [1, 4]).record != nil)
        #expect(try world.lines().reduce(0) { $0 + $1.charge } == 3)
        clock.advance(milliseconds: 5_000)
        let (batches, end) = try await near.scan(batch: 2)
        #expect(batches.map(\.rows.count) == [2, 1] && end?.number == reached)
        await world.stop()
    }

    @Test(arguments: [-1, 1] as [Int64])
    func aDayThatComesBackHasItsOwnCharges(_ days: Int64) async throws {
        let began = WallClock.now(), jump = Atomic<Int64>(0)
        let world = try await World.logged(houses: 30) { $0.wallClock = { began + jump.load(ordering: .relaxed) } }
        let near = try await Asker(world, as: "near")
        try await limit("near-own", to: 3, in: world)
        let keys = [0, 3, 6].map(World.key)
        _ = try await near.get(keys[0])
        // To the nearest moment of the other day, where the certificates are still valid.
        let day = LocalDay(at: began)
        jump.store((days > 0 ? day.end : day.start - 1) - began, ordering: .relaxed)
        #expect(try await near.found(keys).count == 3)
        jump.store(0, ordering: .relaxed)
        #expect(try await near.found(keys).count == 2)
        await world.stop()
    }

    @Test func aMarkOfAnotherNodeCountsFromTheNextRequestOnAndOnlyOnItsDay() async throws {
        let clock = TestClock()
        let day = LocalDay(at: clock.wallMilliseconds + 5_000)
        clock.advance(milliseconds: UInt64(day.end - clock.wallMilliseconds - 5_000))
        let world = try await World.logged(settings: clock.set)
        let near = try await Asker(world, as: "near")
        try await limit("near-own", to: 10, in: world)
        _ = try await near.get(World.key(0))
        let mark = DisclosureMark(
            log: 7, node: "q9", previous: .zero, position: .init(file: 1, bytes: 1),
            hash: [UInt8](repeating: 0, count: 32), agreements: [.init(day: day, agreement: "near-own", records: 10)])
        try await world.apply(.mark(mark))
        #expect(try await refusal { try await near.get(World.key(0)) } == reached)
        clock.advance(milliseconds: 5_000)
        #expect(try await near.get(World.key(0)).record != nil)
        await world.stop()
    }

    @Test func whatOtherGrantsShowIsStillAnsweredAndARefusalTellsOfNobody() async throws {
        let world = try await World.logged()
        try await world.agree("near-others", "near/sys", on: "people", where: "district = '220'")
        try await limit("near-people", to: 1, in: world)
        let near = try await Asker(world, as: "near", about: "people")
        _ = try await near.get("p0")
        #expect(try await near.get("p1").record != nil)
        #expect(try world.lines().map(\.right) == [["near-people"], ["near-others"]])
        // Whether the person is there or not.
        for key in ["p2", "p9"] {
            #expect(try await refusal { try await near.get(key) } == reached)
            #expect(try await refusal { try await near.count(Selection(prefix: Array(key.utf8))) } == reached)
        }
        for filter in ["illness = 'ILLNESS-CANARY'", "illness = 'none'"] {
            #expect(try await near.scan(Selection(filter: filter)).error?.number == reached)
        }
        // A record that two agreements show needs only one.
        try await world.agree("near-all", "near/sys", on: "people", where: "district <> ''")
        #expect(try await near.get("p2").record != nil && world.lines().last?.right == ["near-all"])
        await world.stop()
    }

    @Test func aRefusalTellsOfNobodyWhereAnotherGrantShowsEveryKey() async throws {
        let world = try await World.logged()
        try await world.change(
            .agreement,
            [
                "code": "near-districts", "dataset": "people", "consumer": "near/sys", "actions": ["get"],
                "fields": ["district"], "purpose": "test",
            ])
        try await limit("near-people", to: 1, in: world)
        let near = try await Asker(world, as: "near", about: "people")
        _ = try await near.get("p0")
        for key in ["p2", "p9"] {
            #expect(try await refusal { try await near.get(key) } == reached)
            #expect(try await near.get(Array(key.utf8), fields: [1]).info.disclosure != 0)
        }
        await world.stop()
    }

    @Test func aChangeOfTheCatalogueDoesNotChargeAScanTwice() async throws {
        let disk = GatedDisk()
        // After its first step the scan has a part of a batch, and waits for the disk.
        let world = try await World.logged(disk: disk) {
            ($0.examinedMax, $0.stepMilliseconds, $0.disclosureBacklogBytes) = (4, 60_000, 2)
        }
        try await limit("near-own", to: 3, in: world)
        let near = try await Asker(world, as: "near")
        disk.set(.wait)
        let scan = try near.send(Scan(preamble: near.preamble, selection: Selection(), credit: 9))
        try await until("the log syncs") { disk.isSyncing }
        try await world.change(.agency, ["code": "later"])
        disk.set(.pass)
        let (batches, error) = try await near.batches(of: scan)
        #expect(batches.flatMap(\.rows).count == 3 && error == nil)
        await world.stop()
    }

    /// Asks for one record over several connections at once, until each is refused. How often it was shown.
    private func drain(_ world: World, port: Int) async throws -> Int {
        var askers: [Asker] = []
        for _ in 0..<4 { askers.append(try await Asker(world, as: "near", port: port)) }
        for asker in askers { for _ in 0..<30 { _ = try asker.send(Get(preamble: asker.preamble, key: World.key(0))) } }
        var shown = 0
        for asker in askers {
            for stream in UInt32(1)...30 {
                let error = try await asker.client.answer(stream).error
                if error == nil { shown += 1 } else { #expect(error?.number == reached) }
            }
        }
        return shown
    }

    /// Runs a further query service with a log of its own on the world's replica.
    private func drain(_ world: World, at node: String) async throws -> Int {
        let log = DisclosureLog(.init(folder: world.folder.path + "/" + node, node: node))
        let settings = QuerySettings(
            node: node, version: "0", clusterName: World.cluster, clusterID: ClusterID(high: 3, low: 4))
        let server = QueryServer(
            settings: settings, group: world.group, replica: world.replica, store: world.store, disclosures: log
        ) { _ in }
        let identity = RenewableIdentity(try Certificates.shared.get().identity("node"))
        let shown = try await drain(world, port: try await server.start(host: "127.0.0.1", port: 0, identity: identity))
        await server.stop(withinMilliseconds: 200)
        log.stop()
        return shown
    }

    @Test func belowLevelEightAndOverARestartEachNodeShowsAtMostTheLimit() async throws {
        let world = try await World.logged(level: .seven)
        try await limit("near-own", to: 50, in: world)
        #expect(try await drain(world, port: world.port) == 50)
        #expect(try await drain(world, at: "q2") == 50)
        #expect(try await drain(world, at: "q2") == 0)
        let mark = DisclosureMark(
            log: 7, node: "q9", previous: .zero, position: .init(file: 1, bytes: 1),
            hash: [UInt8](repeating: 0, count: 32),
            agreements: [.init(day: LocalDay(at: WallClock.now()), agreement: "near-own", records: 45)])
        try await world.apply(.mark(mark))
        #expect(try await drain(world, at: "q3") == 5)
        await world.stop()
    }
}
