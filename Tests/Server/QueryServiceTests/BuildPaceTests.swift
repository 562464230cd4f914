import Testing

@testable import QueryService

@Suite struct BuildPaceTests {
    @Test(arguments: [(1, 0), (0, 1)]) func oneReadOrWriteEndsTheGroups(reads: Int, writes: Int) {
        var pace = BuildPace()
        for _ in 0...BuildPace.quietSamplesMin {
            #expect(!pace.isWithoutClients)
            pace.take(lag: 0, reads: 0, writes: 0)
        }
        #expect(pace.isWithoutClients)
        pace.take(lag: 0, reads: reads, writes: writes)
        #expect(!pace.isWithoutClients)
    }

    @Test func lateReadsSlowTheBuildAndALateLoopWithoutReadsDoesNot() {
        var pace = BuildPace()
        for _ in 0..<10 { pace.take(lag: 9_000_000, reads: 50) }
        #expect(pace.pauseMilliseconds == 0)
        for reads in 51...60 { pace.take(lag: 100_000, reads: reads) }
        #expect(pace.pauseMilliseconds == 0)
        for reads in 61...64 { pace.take(lag: 9_000_000, reads: reads) }
        #expect(pace.pauseMilliseconds == 40)
        for _ in 0..<60 { pace.take(lag: 0, reads: 64) }
        #expect(pace.pauseMilliseconds == 0)
    }
}
