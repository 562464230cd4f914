import Catalogue
import Core
import Foundation
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A WATCH that has nothing to tell waits, and is never left in silence. The clock of the waits stands still.
@Suite(.serialized) struct WaitingWatchTests {
    private let clock = TestClock()

    private func waiting(_ count: Int, in world: World) async throws {
        try await until("\(count) requests wait") { world.server.waitingWatches == count }
    }

    private func steps(_ world: World) async -> Int {
        await world.server.turns().reduce(0) { $0 + $1.leased + $1.behindBarrier }
    }

    @Test func aChangeEndsTheWaitAndHiddenOnesCostItNoStep() async throws {
        let world = try await World.watched(settings: clock.set)
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "stat"))
        let streams = try (0..<10).map { _ in try near.wait() }
        try await waiting(10, in: world)
        let hidden = try stat.wait()
        try await waiting(11, in: world)
        try await world.write(world.house(1, in: "221"))
        #expect(try await stat.take(hidden).told == ["h000001"])
        for number in 100..<300 { try await world.write(world.house(number, in: "220")) }
        let before = await steps(world)
        try await world.write(world.house(1, in: "219"))
        for stream in streams {
            let answer = try await near.take(stream)
            #expect(answer.told == ["h000001"] && answer.isWhole)
        }
        // One brief step each: the 200 hidden changes were passed while they waited.
        #expect(await steps(world) - before < 20)
        try await waiting(0, in: world)
        await world.stop()
    }

    @Test func theEndOfTheWaitGivesANewPositionAndANewCopyDoesNotWait() async throws {
        let world = try await World.watched(houses: 0, settings: clock.set)
        let near = try await Follower(world, as: "near")
        #expect(try await near.take(try near.wait()).told == ["begins"])
        let (before, stream) = (near.request.position, try near.wait())
        try await waiting(1, in: world)
        clock.advance(milliseconds: 25_000)
        let answer = try await near.take(stream)
        #expect(answer.told == [] && answer.isWhole && answer.position != before)
        await world.stop()
    }

    @Test func revokedWhileWaitingIsDeniedAndOthersWaitOn() async throws {
        let world = try await World.watched(settings: clock.set)
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "stat"))
        let (revoked, other) = (try near.wait(), try stat.wait())
        try await waiting(2, in: world)
        try await world.change(.agreement, ["code": "near-own"], .revoke)
        #expect(try await refusal { try await near.take(revoked) } == ErrorCode.denied.rawValue)
        try await world.write(world.removal(World.key(1)))
        #expect(try await stat.take(other).told == ["-h000001"])
        await world.stop()
    }

    @Test func aTokenThatEndsWhileWaitingIsAnUnknownHandle() async throws {
        let world = try await World.watched(settings: clock.set)
        let bus = try await Bus(in: world, clock: clock)
        let gateway = try await Follower(world, as: "bus")
        let token = bus.token(for: "near", endsIn: 5 - Limits.tokenLeewaySeconds)
        gateway.request.preamble.handle = try await gateway.asker.client.bind(token, 900).get().handle
        try await gateway.catchUp()
        let stream = try gateway.wait()
        try await waiting(1, in: world)
        clock.advance(milliseconds: 10_000)
        #expect(try await refusal { try await gateway.take(stream) } == ErrorCode.unknownHandle.rawValue)
        await world.stop()
    }

    @Test func cancelCloseAndGoAwayEndTheWaitAndGiveItsPlaceBack() async throws {
        let world = try await World.watched(settings: clock.set)
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Follower.whole(world, as: "stat"))
        let streams = try (0..<Limits.waitingWatchesPerPrincipal).map { _ in try near.wait() }
        _ = try stat.wait()
        try await waiting(17, in: world)
        #expect(try await refusal { try await near.take(try near.wait()) } == ErrorCode.throttled.rawValue)
        #expect(try await near.ask().isWhole, "a request that does not wait needs no place")
        try near.asker.client.send(Cancel(), streams[0])
        #expect(try await refusal { try await near.take(streams[0]) } == ErrorCode.cancelled.rawValue)
        stat.asker.client.close()
        try await waiting(15, in: world)
        await world.server.stop()
        for stream in streams.dropFirst() { #expect(try await near.take(stream).isWhole) }
        #expect(world.server.waitingWatches == 0)
        await world.stop()
    }

    @Test func aNodeHasAThousandWaitingPlaces() {
        let occupancy = Occupancy(connectionsPerPrincipalMax: 1, bytesMax: 1, bytesPerPrincipalMax: 1)
        #expect((1...1_001).count { occupancy.beginWait(of: PrincipalID($0)) } == 1_000)
        occupancy.endWait(of: PrincipalID(1))
        #expect(occupancy.beginWait(of: PrincipalID(1_001)))
    }

    @Test func aNodeThatIsCutOffDoesNotStaySilent() async throws {
        let world = try await World(partners: 2, settings: clock.set)
        try await world.watchHouses()
        let near = try await Follower.whole(world, as: "near")
        let stream = try near.wait()
        try await waiting(1, in: world)
        world.partners.cut(true)
        #expect(try await refusal { try await near.take(stream) } == ErrorCode.unavailable.rawValue)
        await world.stop()
    }

    @Test func aSnapshotInstalledUnderAWaitingRequestLeavesTheCopyExact() async throws {
        let world = try await World(partners: 2, settings: clock.set)
        try await world.watchHouses()
        try await world.write(world.house(0, in: "219"), world.house(1, in: "219"))
        let near = try await Follower.whole(world, as: "near")
        let stream = try near.wait()
        try await waiting(1, in: world)
        // The node takes another's snapshot in place of its state.
        try #require(world.replica.reportDamage("by the test"))
        try await until("the snapshot is installed", seconds: 90) {
            !world.replica.isDamaged && world.store.damage == nil && generation(of: world) > 1
        }
        try await world.write(world.house(0, in: "220"), world.house(2, in: "219"))
        // The request is sent elsewhere if a look has met the damaged state. Either way the position goes on.
        var told: [String] = []
        let refused = try await refusal { told = try await near.take(stream).told }
        #expect(refused == nil || refused == ErrorCode.unavailable.rawValue)
        for _ in 0..<100 {
            guard try await refusal({ told += try await near.catchUp() }) != nil else { break }
        }
        #expect(told == ["-h000000", "h000002"] && Set(near.copy.keys) == [World.key(1), World.key(2)])
        await world.stop()
    }

    /// Of the state's files: each installed snapshot makes a new one.
    private func generation(of world: World) -> Int {
        let text = try? String(contentsOfFile: world.folder.path + "/1/state/current", encoding: .utf8)
        return text.flatMap { Int($0.filter(\.isNumber)) } ?? 0
    }

    @Test func underALeaseTheCopyFollows() async throws {
        let world = try await World.withLease()
        try await world.watchHouses()
        let near = try await Follower.whole(world, as: "near")
        for number in 10..<15 {
            let stream = try near.wait()
            try await world.write(world.house(number, in: "219"))
            #expect(try await near.take(stream).told == ["h0000\(number)"])
        }
        await world.stop()
    }
}
