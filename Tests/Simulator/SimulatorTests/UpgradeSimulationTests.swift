import Testing

@testable import Simulation

/// Folded indexes are replaced by their twins under faults.
@Suite struct UpgradeSimulationTests {
    @Test func indexedAndScannedAnswersAgreeAtEveryEntry() {
        var missing: [String] = World.Counts.ofUpgrades
        for seed in UInt64(1)...50 where !missing.isEmpty {
            var settings: WorldSettings = WorldSettings(seed: seed, faults: [.crash, .partition], usesStore: true)
            settings.turnUpgradeOn()
            let result: Run.Result = Run.world(settings, events: 10_000, sink: nil)
            #expect(result.violation == nil, "kho-sim --seed \(seed) --faults crash,partition --upgrade")
            missing = missing.filter(result.counts.missing(withStores: true, withUpgrades: true).contains)
        }
        #expect(missing.isEmpty)
    }
}
