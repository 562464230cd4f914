import Core
import Replay
import TestArchive
import Testing

@testable import Undo

@Suite struct LaggingPeriodTests {
    @Test func aPeriodCannotEndAtATimeAtWhichTheLogLagged() throws {
        let archive: TestArchive = try TestArchive()
        try archive.fill(through: 20)
        archive.now += Limits.logTimeStepMilliseconds - 1_000
        let lagging = LogTime(milliseconds: archive.now)
        try archive.fill(through: 30)
        try archive.piece(1...30)
        let cluster: ArchivedCluster = try archive.archived()
        let since: Moment = .index(LogIndex(15))
        #expect(throws: ReplayError.self) { try WritePeriod(since: since, until: .time(lagging)).base(in: cluster) }
        #expect(try WritePeriod(since: since, until: .index(LogIndex(21))).base(in: cluster) == LogIndex(14))
    }

    @Test func whileTheLogStillLagsATimeAfterItsEndIsRefusedAndRunsAreListedByIndex() throws {
        let archive: TestArchive = try TestArchive()
        try archive.fill(through: 20)
        archive.now += Limits.logTimeStepMilliseconds - 1_000
        try archive.fill(through: 21)
        try archive.piece(1...21)
        let cluster: ArchivedCluster = try archive.archived()
        let period = WritePeriod(since: .time(LogTime(milliseconds: archive.now + 86_400_000)))
        for find in [{ try period.base(in: cluster) }, { try cluster.index(at: period.since) }]
            as [() throws -> LogIndex]
        {
            guard case .misdated? = #expect(throws: ReplayError.self, performing: find) else {
                Issue.record("the time is not refused for the lag")
                continue
            }
        }
        #expect(try period.widened(in: cluster).base(in: cluster) == LogIndex(20))
    }
}
