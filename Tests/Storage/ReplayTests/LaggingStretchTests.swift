import Core
import Replay
import TestArchive
import Testing

@Suite struct LaggingStretchTests {
    /// Entries 21 to 30 are written in five steps of two entries each, as after an outage under release 0.5.0.
    private func history(step: Int64) throws -> TestArchive {
        let archive: TestArchive = try TestArchive()
        try archive.fill(through: 20)
        for index in 21...30 {
            archive.now += (index % 2 == 1 ? step : 0) - 1_000
            try archive.put("k\(index)", "late")
        }
        archive.now += 200_000
        try archive.fill(through: 40)
        for first: UInt64 in stride(from: 1, to: 40, by: 4) { try archive.piece(first...first + 3) }
        return archive
    }

    @Test func aTimeInTheStretchIsRefusedWithItsIndexes() throws {
        let archive: TestArchive = try history(step: Limits.logTimeStepMilliseconds)
        let cluster: ArchivedCluster = try archive.archived()
        for moment in (21...30).flatMap({ [archive.time(of: $0), archive.time(of: $0, plus: 100_000)] }) {
            let error = #expect(throws: ReplayError.self) { try cluster.index(at: moment) }
            guard case .misdated(_, let stretch)? = error else {
                Issue.record("\(moment) is not refused for the lag")
                continue
            }
            #expect(stretch.start.index == LogIndex(20))
            #expect(stretch.end.index == LogIndex(30))
        }
        #expect(try cluster.index(at: archive.time(of: 20, plus: 100_000)) == LogIndex(20))
        #expect(try cluster.index(at: archive.time(of: 31)) == LogIndex(31))
        #expect(try cluster.index(at: .index(LogIndex(25))) == LogIndex(25))
    }

    /// The clock is 1,000 s ahead from entry 21 on, and is corrected after so many entries.
    @Test(arguments: [(wrong: 2, beats: 2), (wrong: 90, beats: 4), (wrong: 90, beats: 200)])
    func everyTimeOfAStandstillIsRefused(wrong: UInt64, beats: Int) throws {
        let archive = try TestArchive()
        try archive.fill(through: 20)
        archive.now += 1_000_000
        try archive.fill(through: 20 + wrong)
        let still = archive.store.applied.time.milliseconds
        for _ in 0..<beats {
            archive.now = still
            try archive.apply(nil)
        }
        let end = archive.last
        if beats == 200 { try archive.fill(through: end.rawValue + 4) }
        for first in stride(from: 1, to: archive.last.rawValue, by: 2) { try archive.piece(first...first + 1) }
        let cluster = try archive.archived()
        for seconds: Int64 in [0, 1, 80, 500, 999] {
            let moment = Moment.time(LogTime(milliseconds: still - seconds * 1_000))
            #expect(cluster.misdatedStretch(at: moment)?.end.index == end, "\(seconds) s before its time")
            #expect(throws: ReplayError.self) { try cluster.index(at: moment) }
        }
        guard archive.last > end else { return }
        #expect(try cluster.index(at: archive.time(of: 1)) == LogIndex(1))
        #expect(try cluster.index(at: .time(cluster.end.time)) == archive.last)
    }

    @Test func aTimeInAnOutageThatWasJumpedMeansTheEntryBeforeIt() throws {
        let archive: TestArchive = try history(step: 86_400_000)
        #expect(try archive.archived().index(at: archive.time(of: 22, plus: 3_600_000)) == LogIndex(22))
    }
}
