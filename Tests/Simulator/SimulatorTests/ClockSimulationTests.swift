import Core
import Replica
import Testing

@testable import Simulation

/// Three voters and a query node whose only faults are the clocks that a test sets. All times are simulated.
@Suite struct ClockSimulationTests {
    private static let month: Int64 = 30 * 86_400_000

    /// - Parameter errors: of the clocks from node 1 on, from the start.
    private func world(_ errors: [Int64] = []) throws -> World {
        let fitting = (UInt64(1)...1_000).lazy.map { WorldSettings(seed: $0, faults: []) }
            .first { $0.hasHours && $0.electionTicks == 8 && $0.comparisonMilliseconds < .max }
        var settings: WorldSettings = try #require(fitting)
        (settings.voters, settings.learners, settings.clients, settings.queueMessages) = (3, 1, 1, nil)
        (settings.usesSegmentLog, settings.usesLeases) = (false, false)
        let world = World(settings)
        set(errors, in: world)
        run(world, seconds: 1)
        return world
    }

    private func set(_ errors: [Int64], in world: World) {
        for (node, error) in zip(world.nodes, errors) { world.wrongClocks.errors[node.id] = error }
    }

    private func run(_ world: World, seconds: UInt64) {
        world.run(until: world.time + seconds * 1_000_000_000) { true }
        #expect(world.violation == nil)
    }

    private func leader(_ world: World) throws -> SimulatedNode { try #require(world.nodes.first { $0.isLeader }) }

    /// Whole seconds by which the log's time is ahead of the true time.
    private func lead(_ world: World) -> Int64 {
        (world.record.model.applied.time.milliseconds - world.nodes[0].wall(world.time)) / 1_000
    }

    @Test(arguments: [month, -month]) func aLeaderWhoseClockJumpsHandsOverOnce(error: Int64) throws {
        let world = try world(), first = try leader(world), elections: Int = world.counts.elections
        world.wrongClocks.errors[first.id] = error
        run(world, seconds: 3)
        #expect(lead(world) == 0)
        #expect(try leader(world).replica?.wrongClocks == [first.id])
        #expect(!first.isLeader)
        #expect(world.counts.elections == elections + 1)
    }

    @Test(arguments: [month, -month]) func theFirstLeaderOfAClusterHasAWrongClock(error: Int64) throws {
        for place in 0..<3 { #expect(lead(try world((0..<3).map { $0 == place ? error : 0 })) == 0) }
    }

    @Test(arguments: [month, -month]) func afterARestartAWrongClockLeadsWhileTheOthersDrain(error: Int64) throws {
        let world = try world()
        world.nodes.forEach(world.stop)
        set([error], in: world)
        world.nodes.forEach(world.start)
        for node in world.nodes[1...2] { node.replica?.drain(true) }
        run(world, seconds: 2)
        let elections: Int = world.counts.elections
        run(world, seconds: 2)
        #expect(world.nodes[0].isLeader)
        #expect(world.counts.elections == elections)
        #expect(lead(world) == 0)
    }

    @Test func withoutAMajorityTheClusterElectsAndWritesAndRaisesTheAlarm() throws {
        let world = try world()
        set([Self.month, 2 * Self.month], in: world)
        world.nodes.forEach(world.stop)
        world.nodes.forEach(world.start)
        let writes: Int = world.counts.writes
        run(world, seconds: 2)
        #expect(world.counts.writes > writes)
        try leader(world).replica?.status { #expect($0.isClockAlarmed) }
        run(world, seconds: 1)
        #expect(lead(world) == 0)
    }

    @Test func aQueryNodeKnowsTheVotersTimeWhileItsClockIsWrong() throws {
        let world = try world([0, 0, 0, Self.month]), query: SimulatedNode = world.nodes[3]
        #expect(query.replica?.correctedTime.map { ($0 - query.wall(world.time)) / 1_000 } == 0)
        world.wrongClocks.errors = [:]
        run(world, seconds: 1)
        #expect(query.replica?.correctedTime == nil)
        #expect(query.replica?.votersTime != nil)
    }

    @Test func statesAreComparedWhileTheLogTimeStandsStill() throws {
        let world = try world([Self.month, Self.month, Self.month])
        world.wrongClocks.errors = [:]
        run(world, seconds: 2)
        let time: LogTime = world.record.model.applied.time, machine = try #require(world.nodes[3].machine)
        (machine.isStruck, machine.isStray) = (true, true)
        run(world, seconds: 2)
        #expect(world.record.model.applied.time == time)
        #expect(!machine.isStray)
    }
}
