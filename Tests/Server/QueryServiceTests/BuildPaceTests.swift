import Testing

@testable import QueryService

@Suite struct BuildPaceTests {
    @Test(arguments: [(1, 0), (0, 1)]) func oneReadOrWriteEndsTheGroups(reads: Int, writes: Int) {
        var pace = BuildPace()
        for _ in 0...BuildPace.quietSamplesMin {
            #expect(pace.size == .short)
            pace.take(lag: 0, reads: 0, waits: 0)
        }
        #expect(pace.size == .group)
        pace.take(lag: 0, reads: reads, waits: writes)
        #expect(pace.size == (writes > 0 ? .short : .whole))
        #expect(pace.pauseMilliseconds == (writes > 0 ? 20 : 0))
        pace.isBuilding = false
        #expect(pace.size == .whole)
        #expect(pace.pauseMilliseconds == 0)
    }

    @Test func lateReadsSlowTheBuildAndALateLoopWithoutReadsDoesNot() {
        var pace = BuildPace()
        for _ in 0...BuildPace.quietSamplesMin { pace.take(lag: 9_000_000, reads: 50) }
        #expect(pace.pauseMilliseconds == 0)
        for reads in 51...60 { pace.take(lag: 100_000, reads: reads) }
        #expect(pace.pauseMilliseconds == 0)
        for reads in 61...64 { pace.take(lag: 9_000_000, reads: reads) }
        #expect(pace.pauseMilliseconds == 40)
        for _ in 0..<60 { pace.take(lag: 0, reads: 64) }
        #expect(pace.pauseMilliseconds == 0)
    }
}
