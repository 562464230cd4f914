import Admission
import Core
import Testing

@testable import Simulation

/// A cluster under load, whose messages are lost and late and whose nodes lose power, is shown fences.
@Suite struct FenceSimulationTests {
    static let seeds: [UInt64] = Array(1...12)
    private let successor = ClusterID(high: 1, low: 1)

    private func world(_ seed: UInt64) -> World {
        let settings = WorldSettings(seed: seed, faults: [.loss, .delay, .duplication, .partition, .crash])
        let world = World(settings)
        world.run(events: 3_000)
        return world
    }

    private func statement(on cluster: ClusterID, isLifted: Bool = false, isGenuine: Bool = true) -> Fence {
        var fence = Fence(on: cluster, by: successor, time: 5, isLifted: isLifted)
        fence.signature = isGenuine ? World.genuineSignature : [0]
        return fence
    }

    /// Lets an election timeout pass after `step`, so often or until `isDone`.
    private func run(_ world: World, rounds: Int, until isDone: () -> Bool = { false }, step: () -> Void = {}) {
        for _ in 0..<rounds where !isDone() {
            step()
            world.repeatLedgers()
            world.run(until: world.time + world.settings.electionNanoseconds) { true }
        }
    }

    @Test(arguments: seeds) func oneNodeHearsOfAFenceAndAllStopUntilItIsLifted(seed: UInt64) {
        let world = world(seed)
        let members = world.nodes.filter { world.isIn($0) }
        let first = members[Int(seed) % members.count]
        let fence = statement(on: world.cluster)
        func fenced() -> Int { members.count { world.isFenced($0) } }

        run(world, rounds: 500, until: { fenced() == members.count }, step: { world.show(fence, to: first) })
        #expect(fenced() == members.count)
        // What was decided before may still be answered.
        run(world, rounds: 20)
        let writes = world.counts.writes
        run(world, rounds: 20)
        #expect(world.counts.writes == writes)
        #expect(fenced() == members.count)

        let lifted = statement(on: world.cluster, isLifted: true)
        run(
            world, rounds: 500, until: { fenced() == 0 },
            step: {
                world.show(lifted, to: members[0])
                for node in members { world.show(fence, to: node) }
            })
        #expect(fenced() == 0)
        world.settle()
        #expect(world.violation == nil)
    }

    @Test(arguments: seeds.prefix(4)) func noOtherStatementStopsANode(seed: UInt64) {
        let world = world(seed)
        let forged = statement(on: world.cluster, isGenuine: false)
        let foreign = statement(on: ClusterID(high: 2, low: 2))
        var lie = FenceLedger()
        lie.add(forged)
        lie.add(foreign)
        run(
            world, rounds: 10,
            step: {
                for node in world.nodes {
                    world.show(forged, to: node)
                    world.show(foreign, to: node)
                    world.tell(lie, from: node)
                }
            })
        #expect(world.nodes.count { world.isFenced($0) } == 0)
        world.settle()
        #expect(world.violation == nil)
    }
}
