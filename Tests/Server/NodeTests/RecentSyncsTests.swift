import Core
import Replica
import Testing

/// When the log's disk counts as slow.
@Suite struct RecentSyncsTests {
    private func time(_ second: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: second * 1_000_000_000) }
    private let slow: UInt64 = 51_000_000, quick: UInt64 = 49_000_000

    @Test func oneSlowSyncInAHundredIsEnough() {
        var syncs = RecentSyncs()
        syncs.add(nanoseconds: slow, at: time(1_000))
        for _ in 0..<18 { syncs.add(nanoseconds: quick, at: time(1_001)) }
        #expect(!syncs.areSlow(at: time(1_001)), "19 are too few to judge")
        syncs.add(nanoseconds: quick, at: time(1_002))
        #expect(syncs.areSlow(at: time(1_002)))
        for _ in 0..<80 { syncs.add(nanoseconds: quick, at: time(1_003)) }
        #expect(syncs.areSlow(at: time(1_003)))
        syncs.add(nanoseconds: quick, at: time(1_003))
        #expect(!syncs.areSlow(at: time(1_003)), "one of 101")
    }

    /// The log's time alone is synced there, each five seconds.
    @Test func itEndsOnAQuietCluster() {
        var syncs = RecentSyncs()
        for _ in 0..<1_000 { syncs.add(nanoseconds: slow, at: time(1_000)) }
        for second in stride(from: UInt64(1_005), to: 1_030, by: 5) {
            syncs.add(nanoseconds: quick, at: time(second))
            #expect(syncs.areSlow(at: time(second)))
        }
        #expect(syncs.areSlow(at: time(1_029)) && !syncs.areSlow(at: time(1_030)))
    }
}
