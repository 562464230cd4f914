import Core
import Replica
import Testing

@testable import Simulation

/// The log's time after the whole cluster was down. All times are simulated.
@Suite struct OutageSimulationTests {
    private static let day: Int64 = 86_400_000

    /// Three voters and a query node, whose only faults are those of the test.
    private func world() throws -> World {
        let fitting = (UInt64(1)...1_000).lazy.map { WorldSettings(seed: $0, faults: []) }
            .first { !$0.hasHours && $0.electionTicks == 8 }
        var settings: WorldSettings = try #require(fitting)
        (settings.voters, settings.learners, settings.clients, settings.queueMessages) = (3, 1, 1, nil)
        (settings.usesSegmentLog, settings.usesLeases, settings.jumpsOverOutages) = (false, false, true)
        let world = World(settings)
        run(world, seconds: 2)
        return world
    }

    private func run(_ world: World, seconds: UInt64) {
        world.run(until: world.time + seconds * 1_000_000_000) { true }
        #expect(world.violation == nil)
    }

    /// Whole minutes by which the log's time is behind the true time.
    private func lag(_ world: World) -> Int64 {
        (world.nodes[0].wall(world.time) - world.record.model.applied.time.milliseconds) / 60_000
    }

    @Test(arguments: [0, 30 * day, -30 * day]) func thePowerReturnsAfterThreeDays(error: Int64) throws {
        for place in 0..<3 {
            let world = try world()
            world.cutAllPower(forMinutes: 3 * 24 * 60)
            world.wrongClocks.errors[world.nodes[place].id] = error
            run(world, seconds: 3)
            #expect(lag(world) == 0)
        }
    }

    @Test(arguments: [30 * day, -30 * day]) func oneWrongClockOfThreeMovesNothing(error: Int64) throws {
        for place in 0..<3 {
            let world = try world()
            world.cutAllPower(forMinutes: 0)
            world.wrongClocks.errors[world.nodes[place].id] = error
            run(world, seconds: 3)
            #expect(lag(world) == 0)
        }
    }

    @Test func clocksThatStepWhileTheClusterRunsAreFollowedInSteps() throws {
        let world = try world()
        for node in world.nodes { node.wallOffset += Self.day }
        run(world, seconds: 2)
        #expect(lag(world) > 23 * 60)
        let query: SimulatedNode = world.nodes[3]
        let known: Int64? = query.replica?.clusterTime(at: MonotonicTime(nanoseconds: query.clock(world.time)))
        #expect(known.map { ($0 - query.wall(world.time)) / 1_000 } == 0)
    }

    @Test func whileNoVotersAgreeAQueryNodeEndsTermsByItsOwnClock() throws {
        let world = try world(), query: SimulatedNode = world.nodes[3]
        world.cutAllPower(forMinutes: 3 * 24 * 60)
        world.wrongClocks.errors = [world.nodes[0].id: -3 * Self.day, world.nodes[1].id: -4 * Self.day]
        run(world, seconds: 3)
        let known: Int64? = query.replica?.clusterTime(at: MonotonicTime(nanoseconds: query.clock(world.time)))
        #expect(known.map { ($0 - query.wall(world.time)) / 1_000 } == 0)
    }

    @Test(arguments: [FaultSet.outage, [.outage, .clock], [.outage, .partition, .loss, .members]])
    func outagesAmongOtherFaults(_ faults: FaultSet) {
        var jumps = 0
        for seed in UInt64(1)...40 where seed <= 2 || jumps == 0 {
            let result = Run.world(WorldSettings(seed: seed, faults: faults), events: 6_000, sink: nil)
            #expect(result.violation == nil, "kho-sim --seed \(seed) --events 6000 --faults \(faults.names)")
            jumps += result.counts.timeSteps
        }
        #expect(jumps > 0)
    }
}
