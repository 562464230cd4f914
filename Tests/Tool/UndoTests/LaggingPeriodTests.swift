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
}
