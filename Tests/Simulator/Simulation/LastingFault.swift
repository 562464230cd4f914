import Core
import Replica
import Store

/// Slowness that never heals, as in TigerBeetle's liveness mode. A healthy query node must serve all the same: at its
/// usual speed if only one node is slow, and slowly if all are. The leader may change only a few times.
///
/// `@unchecked Sendable` because a simulation is used by one thread.
final class LastingFault: @unchecked Sendable {
    enum Kind: CaseIterable {
        case allDisks, allLinks, leadersDisk, leadersLinks, leaderWithoutQueryNodes, followersDisk, followersLinks
        case queryNodesDisk
    }

    private static let second: UInt64 = 1_000_000_000

    private unowned let world: World
    private let kind: Kind
    /// Of a sync, or of a message on its way.
    private let delayNanoseconds: UInt64
    /// The calls that have succeeded in time.
    private var served: Int = 0

    private var slowsAll: Bool { kind == .allDisks || kind == .allLinks }

    init(in world: World) {
        self.world = world
        kind = Kind.allCases[Int(world.settings.seed % UInt64(Kind.allCases.count))]
        // From 1 ms to 1 s, evenly by orders of magnitude.
        let delay = world.dice.within(1_000_000...2_000_000) << world.dice.below(10)
        switch kind {
        case .allDisks: delayNanoseconds = delay
        case .allLinks, .leadersLinks, .followersLinks: delayNanoseconds = delay / 2
        default: delayNanoseconds = world.dice.permille(300) ? 3_600 * Self.second : 3 * delay
        }
    }

    /// Strikes a world that is at rest, and demands service.
    func endure() {
        let queryNodes = world.nodes.filter { !$0.isVoterAtFirst }
        for node in queryNodes { node.replica?.note(ClientService(takesClients: true)) }
        call(queryNodes[0], seconds: 4, within: 0)
        guard let leader = world.nodes.first(where: \.isLeader) else { return world.fail("nobody leads a calm world") }
        let elections = world.counts.elections
        strike(leader, queryNodes)

        call(queryNodes[0], seconds: slowsAll ? 30 : 5, within: 0)
        let limit = Self.second / 4 + (slowsAll ? 12 * delayNanoseconds : 0)
        let calls = call(queryNodes[0], seconds: 10, within: limit)
        world.run(until: world.time + limit) { true }
        let fault = "with \(kind) at \(delayNanoseconds / 1_000_000) ms"
        if served < calls { world.fail("\(fault), \(served) of \(calls) calls are served in time: \(world.states)") }
        let changes = world.counts.elections - elections
        if changes > 3 { world.fail("\(fault), the leader changes \(changes) times") }
    }

    private func strike(_ leader: SimulatedNode, _ queryNodes: [SimulatedNode]) {
        world.trace.line("\(world.moment) from now on: \(kind) at \(delayNanoseconds / 1_000_000) ms")
        let follower = world.dice.pick(world.nodes.filter { $0.isVoterAtFirst && $0 !== leader })
        switch kind {
        case .allDisks: for node in world.nodes { node.diskNanoseconds = delayNanoseconds }
        case .allLinks: for node in world.nodes { node.linkNanoseconds = delayNanoseconds }
        case .leadersDisk: leader.diskNanoseconds = delayNanoseconds
        case .leadersLinks: leader.linkNanoseconds = delayNanoseconds
        case .followersDisk: follower.diskNanoseconds = delayNanoseconds
        case .followersLinks: follower.linkNanoseconds = delayNanoseconds
        case .queryNodesDisk: queryNodes[1].diskNanoseconds = delayNanoseconds
        case .leaderWithoutQueryNodes:
            let directions = 1 + world.dice.below(3)
            for node in queryNodes {
                if directions & 1 != 0 { world.network.cut(leader.place, node.place) }
                if directions & 2 != 0 { world.network.cut(node.place, leader.place) }
            }
        }
        // A slow cluster must also be able to elect.
        if slowsAll { leader.pausedUntil = world.time + 3 * Self.second }
    }

    /// Sends a read and a write five times a second, and returns their number.
    @discardableResult
    private func call(_ node: SimulatedNode, seconds: Int, within limit: UInt64) -> Int {
        for _ in 0..<5 * seconds where world.violation == nil {
            let deadline = world.time + limit
            let count: @Sendable (Bool) -> Void = { [weak self] isServed in
                if let self, isServed, world.time < deadline { served += 1 }
            }
            for node in world.nodes { _ = node.replica?.beginLeaseRead() }
            node.replica?.readBarrier(by: 0) { count($0 == .passed) }
            node.replica?.propose(Command.openSession(ModelState.owner).encoded()) {
                if case .applied = $0 { count(true) }
            }
            world.run(until: world.time + Self.second / 5) { true }
        }
        return 10 * seconds
    }
}
