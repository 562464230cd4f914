import AdminWire
import Console
import Core
import Disclosures
import KhoClient
import NodeFiles
import Testing

@testable import ClusterAdmin
@testable import kho

/// What health makes of the nodes' disclosure logs.
@Suite struct ClusterDisclosureTests {
    private func look(_ change: (inout NodeStatus.Disclosures) -> Void = { _ in }) -> ClusterStatus {
        var log = NodeStatus.Disclosures()
        (log.diskBytes, log.diskFreeBytes, log.unmarkedSeconds) = (100, 21, 3_599)
        change(&log)
        let status = ClusterStatusTests.status("leader", applied: 184_211).members ?? []
        let more: [Document.Member] = [.init("disclosures", log.document)]
        return ClusterStatusTests.look([.success(.object(status + more))])
    }

    @Test func missingFilesAreNamed() throws {
        let status = look { ($0.folder, $0.missingFiles, $0.firstMissingFile) = ("/log", 2, "a.jsonl") }
        let check = try #require(status.disclosures)
        #expect(!check.holds)
        #expect(check.finding.hasPrefix("s1 lacks files of its log (2, the first is /log/a.jsonl); mount the disk"))
    }

    @Test func aFillingDiskAndLinesWithoutAMarkAreWarnings() throws {
        let well = try #require(look().disclosures)
        #expect(well.holds && !well.warns)
        let check = try #require(look { ($0.diskFreeBytes, $0.unmarkedSeconds) = (20, 3_600) }.disclosures)
        #expect(check.holds && check.warns)
        #expect(check.finding.hasPrefix("s1 has filled 80 % of the log's disk; lines of s1 have had no mark for 1h"))
    }

    @Test func healthNamesAClockThatIsFarFromTheOthers() throws {
        func clocks(_ seconds: Int64...) -> ClusterStatus.Check? {
            let (now, status) = (WallClock.now(), ClusterStatusTests.status("leader", applied: 184_211).members ?? [])
            let nodes = seconds.map { Document.object(status + [.init("time", .int(now + $0 * 1_000))]) }
            return ClusterStatusTests.look(nodes.map { .success($0) }).checks.first { $0.name == "clocks" }
        }
        #expect(clocks(0, 5, -5) == nil && clocks(9_000, 9_000) == nil)
        let slow = try #require(clocks(0, -90, 0)), fast = try #require(clocks(0, 40 * 86_400 + 600))
        #expect(slow.holds && slow.warns && slow.finding.hasPrefix("the clock of s2 is 1m 30s behind"))
        #expect(!fast.holds)
        #expect(
            fast.finding == "the clock of s2 is 40d 00h ahead: correct it; no majority of the voters agrees on the time"
        )
    }

    @Test func aReportNamesNodesThatHaveLeftAroundItsPeriod() {
        let day: Int64 = 86_400_000, status = ClusterStatusTests.status("leader", applied: 184_211)
        let nodes = ClusterStatusTests.look([.success(status), .success(status)], learners: 1).nodes
        let last = [("q2", 99), ("long ago", 60), ("before", 90), ("during", 110), ("after", 140)].map { name, days in
            var mark = MarksPage.Mark()
            (mark.node, mark.time) = (name, Int64(days) * day)
            return mark
        }
        let named = ClusterLogs.absences(of: last, among: nodes, in: 100 * day..<130 * day)
        #expect(named.map { $0.description.prefix(6) } == ["before", "during"])
        #expect(ClusterLogs.absences(of: [], among: [nodes[0]], in: 0..<day).count == 1)
    }

    @Test func sinceExcusesOnlyFilesThatAreMissingBeforeIt() {
        let row: Document = ["ok": false, "missingBefore": "2026-12-19"]
        let outcomes = ["2026-12-18", "2026-12-19"].map { DisclosureCommand.Verify.excused(row, before: $0)["ok"] }
        #expect(outcomes == [false, true])
        #expect(DisclosureCommand.Verify.excused(["ok": false], before: "2027-01-01")["ok"] == false)
    }

    @Test(arguments: ["5f0c6e1b42a09d37", String(0x5F0C_6E1B_42A0_9D37)])
    func anIDIsTakenAsTheLogAndAsTheClientsWriteIt(_ id: String) throws {
        var request = LogSearchRequest()
        request.id = id
        #expect(try LogQuery(request).id == 0x5F0C_6E1B_42A0_9D37)
        request.id = "0000000000000010"
        #expect(try LogQuery(request).id == 16)
    }

    @Test(arguments: [false, true])
    func aPurposeIsNoFormulaInCSV(_ isForSpreadsheet: Bool) {
        var pages = DisclosurePages(format: .csv, showsKeys: false, isForSpreadsheet: isForSpreadsheet)
        let text = pages.take([["purpose": "=1+1"]])
        #expect(text.contains(",'=1+1,"))
        #expect(text.utf8.starts(with: [0xEF, 0xBB, 0xBF]) == isForSpreadsheet)
    }

    @Test func aRefusalKeepsItsWords() {
        let other = ClusterLogs.explain(.node(WireError(.refused, detail: "why")))
        #expect(other.reason == "why" && other.failure.number == ErrorCode.refused.rawValue)
    }

    @Test func aLogThatCannotBeWrittenOrWasChangedFailsHealth() {
        #expect(look { $0.trouble = "why" }.disclosures?.holds == false)
        #expect(look { $0.wasBroken = true }.disclosures?.holds == false)
    }
}
