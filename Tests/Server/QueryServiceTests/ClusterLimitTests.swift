import Core
import Disclosures
import Store
import TestSupport
import TestTLS
import Testing
import Transport
import Wire

@testable import QueryService

extension Asker {
    /// Whether each key has a record, up to the daily limit. Like a client, it asks again for the rest of a MULTIGET.
    func found(_ keys: [[UInt8]]) async throws -> [Bool] {
        var found: [Bool] = []
        while found.count < keys.count {
            do { found += try await multiGet(Array(keys[found.count...])).records.map { $0 != nil } } catch {
                guard (error as? WireError)?.number == WireError.limitReached.number else { throw error }
                break
            }
        }
        return found
    }
}

/// `recordsADay` with several query nodes, each with a disclosure log of its own.
@Suite(.serialized) struct ClusterLimitTests {
    init() async throws { try await awayFromMidnight(seconds: 60) }

    private struct Node {
        let server: QueryServer, log: DisclosureLog, near: Asker

        init(_ name: String, in world: World) async throws {
            log = DisclosureLog(.init(folder: world.folder.path + "/" + name, node: name))
            let settings = QuerySettings(
                node: name, version: "0", clusterName: World.cluster, clusterID: world.store.cluster)
            server = QueryServer(
                settings: settings, group: world.group, replica: world.replica, store: world.store, disclosures: log
            ) { _ in }
            let identity = RenewableIdentity(try Certificates.shared.get().identity("node"))
            near = try await Asker(
                world, as: "near", port: try await server.start(host: "127.0.0.1", port: 0, identity: identity))
        }

        func stop() async {
            await server.stop(withinMilliseconds: 50)
            log.stop()
        }
    }

    private func limit(_ agreement: String = "near-own", to records: Int64, in world: World) async throws {
        try await world.change(.agreement, ["code": .string(agreement), "recordsADay": .int(records)])
    }

    private func keys(_ count: Int) -> [[UInt8]] { Array(repeating: World.key(0), count: count) }

    private func shares(in world: World, daysLater days: Int32 = 0) throws -> DayShares {
        let day = LocalDay(rawValue: LocalDay(at: WallClock.now()).rawValue + days)
        return try world.store.withReadView { view throws(StoreError) in try view.shares(of: "near-own", on: day) }
    }

    @Test func threeNodesThatAreAskedAtOnceShowTheLimitTogether() async throws {
        let world = try await World.logged()
        try await limit(to: 50, in: world)
        let nodes = [try await Node("q2", in: world), try await Node("q3", in: world)]
        let askers = [try await Asker(world, as: "near")] + nodes.map(\.near)
        for _ in 0..<40 { for asker in askers { _ = try asker.send(Get(preamble: asker.preamble, key: World.key(0))) } }
        var errors: [UInt16?] = []
        for asker in askers {
            for stream in UInt32(1)...40 { errors.append(try await asker.client.answer(stream).error?.number) }
        }
        #expect(errors.count { $0 == nil } == 50)
        #expect(errors.count { $0 == WireError.limitReached.number } == 70)
        for node in nodes { await node.stop() }
        await world.stop()
    }

    @Test(arguments: ["", "capital desc"])
    func aScanGetsWhatAnotherNodeHasNotUsedAndEachRecordOnce(_ order: String) async throws {
        let world = try await World.logged(houses: 90)
        try await limit(to: 20, in: world)
        let (near, other) = (try await Asker(world, as: "near"), try await Node("q2", in: world))
        #expect(try await other.near.found(keys(1)).count == 1)
        let scan = try near.send(Scan(preamble: near.preamble, selection: Selection(), credit: .max, order: order))
        let (batches, error) = try await near.batches(of: scan)
        let numbers = Array(stride(from: 0, to: 90, by: 3))
        #expect(
            batches.flatMap(\.rows).map(\.key)
                == (order.isEmpty ? numbers : numbers.reversed()).prefix(19).map(World.key))
        #expect(error?.number == WireError.limitReached.number)
        #expect(try await other.near.found(keys(1)).isEmpty)
        await other.stop()
        await world.stop()
    }

    @Test func aPreparedLookupWaitsForSharesWithinItsBatch() async throws {
        let world = try await World.indexed([["district"]], houses: 18) { $0.stepMilliseconds = .infinity }
        let near = try await Asker(world, as: "near")
        let expected = try await near.page("district = '219'").numbers
        #expect(expected.count == 6)
        try await limit(to: 12, in: world)
        #expect(try await near.page("district = '219'").numbers == expected)
        #expect(try await near.found(keys(1)).isEmpty)
        await world.stop()
    }

    @Test func aLimitIsLoweredAndRaisedOverARestart() async throws {
        let world = try await World.logged()
        try await limit(to: 1_000, in: world)
        var other = try await Node("q2", in: world)
        let near = try await Asker(world, as: "near")
        for asker in [near, other.near] { #expect(try await asker.found(keys(5)).count == 5) }
        try await limit(to: 12, in: world)
        #expect(try await near.found(keys(9)).count == 2)
        await other.stop()
        other = try await Node("q2", in: world)
        try await limit(to: 20, in: world)
        #expect(try await other.near.found(keys(30)).count == 8)
        await other.stop()
        await world.stop()
    }

    @Test func whatANodeHasShownBeforeTheLevelWasRaisedCounts() async throws {
        let world = try await World.logged(level: .seven)
        try await limit(to: 20, in: world)
        let (near, other) = (try await Asker(world, as: "near"), try await Node("q2", in: world))
        #expect(try await other.near.found(keys(15)).count == 15)
        #expect(try shares(in: world).shares.isEmpty)
        try await world.apply(.level(.eight, actor: PrincipalID(2)))
        #expect(try await near.found(keys(20)).count == 5)
        await other.stop()
        await world.stop()
    }

    @Test func theLimitsOfTwoAgreementsForTheSameRecordsDoNotAddUp() async throws {
        let world = try await World.logged()
        try await world.agree("near-more", "near/sys", on: "houses", where: "district = '219'")
        try await limit(to: 7, in: world)
        try await limit("near-more", to: 12, in: world)
        #expect(try await Asker(world, as: "near").found(keys(30)).count == 12)
        await world.stop()
    }

    @Test func aSilentNodeKeepsItsShareAndOneThatLeavesDoesNot() async throws {
        let world = try await World.logged()
        try await limit(to: 20, in: world)
        func claim(daysLater days: Int32) -> Command {
            let day = LocalDay(rawValue: LocalDay(at: WallClock.now()).rawValue + days)
            let claim = ShareClaims.Claim(account: "near-own", version: LogIndex(0), used: 1, wanted: 6)
            return .shares(ShareClaims(day: day, log: 7, life: 1, claims: [claim]))
        }
        #expect(Command.need(claim(daysLater: 0).encoded()) == .withdrawal)
        for days: Int32 in [-2, -1, 0] { try await world.apply(claim(daysLater: days)) }
        #expect(try [-2, -1, 0].map { try shares(in: world, daysLater: $0)[7].size } == [0, 6, 6])
        let other = try await Node("q2", in: world)
        #expect(try await other.near.found(keys(1)).count == 1)
        await other.stop()
        #expect(try await Asker(world, as: "near").found(keys(20)).count == 13)
        await world.stop()
    }
}
