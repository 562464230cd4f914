import Core
import Testing

@testable import Simulation

/// Stewards' commands, marks and indexes under faults. `kho-sim --seed S --stewards` replays a world.
@Suite struct StewardSimulationTests {
    private func run(_ seed: UInt64, faults: FaultSet? = nil) -> Run.Result {
        var settings = WorldSettings(seed: seed, faults: faults, usesStore: true)
        (settings.usesRights, settings.hasStewards) = (false, true)
        return Run.world(settings, events: 10_000, sink: nil)
    }

    @Test func actsMarksAndIndexesAreWhatTheModelMakesOfThem() {
        var counts = World.Counts()
        var missing = World.Counts.ofStewards
        for seed in UInt64(1)...100 where !missing.isEmpty {
            let result = run(seed)
            #expect(result.violation == nil, "kho-sim --seed \(seed) --stewards")
            counts += result.counts
            missing = missing.filter(counts.missing(withStores: true, withStewards: true).contains)
        }
        #expect(missing.isEmpty)
    }

    @Test func aWorldWithStewardsReplaysInAnotherProcess() throws {
        let here = run(2, faults: [])
        let there = try KhoSim.output(of: "\(KhoSim.folder)/kho-sim --seed 2 --faults none --stewards")
        #expect(here.counts.proposals > 0 && there.contains("trace \(Hex.encode(here.traceHash))"), "\(there)")
    }
}
