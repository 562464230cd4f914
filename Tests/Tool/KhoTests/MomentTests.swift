import ClusterAdmin
import Console
import Core
import Records
import Recovery
import Replay
import Testing

@Suite struct MomentTests {
    @Test(arguments: [
        "2026-12-28 09:01", "2026-12-28T09:01:00", "2026-12-28 9:01:00.000", "28/12/2026 09:01:00", "28/12/2026 9:01",
        "2026-12-28T02:01:00Z", "2026-12-28 02:01 UTC", "2026-12-28 03:01+01", "2026-12-28 07:31 +0530", "1h",
    ])
    func aTimeIsInVietnamUnlessItNamesAZone(_ text: String) throws {
        let time: Int64 = try #require(TimestampText.parse("2026-12-28T02:01:00Z"))
        #expect(try Moment(text, of: "--at", now: time + 3_600_000) == .time(LogTime(milliseconds: time)))
    }

    @Test(arguments: ["48211907", "48,211,907", "48.211.907"])
    func anIndexMayBeCopiedFromATable(_ text: String) throws {
        #expect(try Moment(text, of: "--at") == .index(LogIndex(48_211_907)))
    }

    @Test(arguments: ["", "10:01", "-5", "1.5", "2026-02-30 10:01", "2026-12-28 25:01", "99999999999999999999"])
    func anythingElseIsRefused(_ text: String) {
        #expect(throws: CommandError.self) { try Moment(text, of: "--at") }
    }
}
