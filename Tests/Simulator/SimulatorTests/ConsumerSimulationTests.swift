import Core
import TestSeed
import Testing

@testable import Simulation

/// Copies that consumers keep by the feed of changes. `kho-sim --seed S --events N --consumers` replays a world.
@Suite struct ConsumerSimulationTests {
    private func run(_ seed: UInt64, faults: FaultSet? = nil, defect: Defect? = nil, events: Int = 5_000) -> Run.Result
    {
        var settings = WorldSettings(seed: seed, faults: faults, usesStore: true)
        (settings.usesRights, settings.defect) = (false, defect)
        return Run.world(settings, events: events, sink: nil)
    }

    @Test func aWholeCopyEqualsAScanWhileRightsChangeAndNodesFail() {
        let wanted: [KeyPath<World.Counts, Int>] = [
            \.wholeCopies, \.changedRecords, \.removedKeys, \.gaps, \.lostPositions, \.crashes, \.snapshots,
        ]
        var counts = World.Counts()
        let first = TestSeed.value >> 16
        for seed in first..<first + 100 where seed < first + 2 || wanted.contains(where: { counts[keyPath: $0] == 0 }) {
            let result = run(seed)
            #expect(result.violation == nil, "kho-sim --seed \(seed) --events 5000 --consumers")
            counts += result.counts
        }
        #expect(wanted.allSatisfy { counts[keyPath: $0] > 0 }, "from seed \(first): \(counts)")
    }

    @Test func aPauseThatBeginsAfterTheTermIsRefused() { #expect(run(264_314_098, events: 10_000).violation == nil) }

    @Test func aWorldWithConsumersReplaysInAnotherProcess() throws {
        let here = run(2, faults: [])
        let there = try KhoSim.output(of: "\(KhoSim.folder)/kho-sim --seed 2 --faults none --events 5000 --consumers")
        #expect(here.counts.wholeCopies > 0 && there.contains("trace \(Hex.encode(here.traceHash))"), "\(there)")
    }

    @Test(arguments: [(Defect.removalsAreLost, "is whole, and its copy has"), (.positionsOutliveGaps, "had a gap at")])
    func aWrongFeedIsFound(defect: Defect, words: String) {
        #expect((1...20).contains { run($0, faults: [.crash], defect: defect).violation?.contains(words) == true })
    }
}
