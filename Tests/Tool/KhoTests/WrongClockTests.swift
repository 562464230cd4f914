import Console
import Core
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Recovery

/// What `kho` makes of clocks that are wrong, or were.
@Suite struct WrongClockTests {
    /// The check of voters whose clocks and log time are so many seconds ahead of this machine's clock.
    private func check(_ clocks: Int64..., log: Int64 = 0) -> ClusterStatus.Check? {
        let (now, status) = (WallClock.now(), ClusterStatusTests.status("leader", applied: 184_211).members ?? [])
        let logTime = Document.Member("logTime", .int(now + log * 1_000))
        let nodes = clocks.map { Document.object(status + [.init("time", .int(now + $0 * 1_000)), logTime]) }
        return ClusterStatusTests.look(nodes.map { .success($0) }).clocks
    }

    @Test func healthFailsWithoutAMajorityOfClocks() {
        #expect(check(0, 0, 120)?.holds == true)
        #expect(check(0, -120, 120)?.holds == false)
    }

    @Test func healthSaysThatTheLogTimeIsAhead() {
        #expect(check(0, log: 10) == nil)
        #expect(check(0, log: 7_200)?.holds == false)
        #expect(check(0, log: 7_200)?.finding.hasPrefix("the log's time is 2h 00m ahead") == true)
        #expect(check(7_200, log: 7_200)?.warns == true)
    }

    @Test func backupsThatAreDatedAheadReplaceNoOthers() {
        let day: Int64 = 86_400_000
        let entries = [97, 98, 99, 100, 130, 131].map { (number: Int64) in
            BackupFolder.Entry(name: "\(number)", time: number * day, isVerified: true)
        }
        #expect(BackupFolder.surplus(entries, keep: DayCount(days: 3), now: 100 * day).map(\.name) == ["97"])
    }
}
