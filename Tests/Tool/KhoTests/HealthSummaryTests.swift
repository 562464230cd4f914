import AdminWire
import Console
import Core
import KhoClient
import Localization
import Testing

@testable import ClusterAdmin

/// What `kho cluster health` shows on a terminal.
@Suite struct HealthSummaryTests {
    private typealias Summary = ClusterStatus.Summary

    /// Three voters and the query nodes. The first voter says `first` and they say `query`; both override the rest.
    private func look(first: Document = [:], query: Document = [:], queries: Int = 1, down: Int = 0) -> ClusterStatus {
        func node(_ role: String, _ more: Document) -> Result<Document, KhoError> {
            let usual: Document = ["backups": BackupStatus().document]
            let parts: [Document] = [more, usual, ClusterStatusTests.status(role, applied: 184_211)]
            let members: [Document.Member] = parts.flatMap { $0.members ?? [] }
            return .success(.object(members))
        }
        var nodes = [node("leader", first), node("follower", [:]), node("follower", [:])]
        for _ in 0..<queries { nodes.append(node("learner", query)) }
        for index in 0..<down { nodes[index + 1] = ClusterStatusTests.refused }
        return ClusterStatusTests.look(nodes, learners: queries)
    }

    private func backedUp(hours: Int64) -> Document {
        ["backups": BackupStatus(hasKey: true, ageSeconds: hours * 3_600).document]
    }

    private func archiving(_ change: (inout ArchiveStatus) -> Void) -> Document {
        var status = ArchiveStatus()
        change(&status)
        return ["archive": status.document, "backups": BackupStatus(hasKey: true, ageSeconds: 65).document]
    }

    /// The answer in one line. Each reason must have its Vietnamese.
    private func line(_ summary: Summary) -> String {
        let untranslated = summary.reasons.filter { Localization(.vietnamese).word($0) == $0 }
        #expect(untranslated.isEmpty)
        return summary.verdict.rawValue + ": " + summary.reasons.joined(separator: "; ")
    }

    @Test func aClusterServesWithAQuorumAndAQueryNode() {
        var log = NodeStatus.Disclosures()
        log.trouble = "why"
        #expect(line(look(queries: 2).serving) == "yes: query nodes: q4, q5; tolerates 1 failure")
        #expect(line(look(queries: 2, down: 1).serving) == "yes: query nodes: q4, q5; tolerates 0 failures")
        #expect(line(look().serving) == "yes: query nodes: q4; tolerates 0 failures")
        #expect(look(query: ["disclosures": log.document]).serving.verdict == .warn)
        #expect(look(down: 2).serving.verdict == .no)
        #expect(line(look(query: ["damage": "why"]).serving) == "NO: no query node takes clients")
        #expect(look(first: ["alarms": ["LOW_SPACE"]]).serving.verdict == .warn)
    }

    @Test func aClusterBelowTheServedLevelDoesNotServe() {
        var status = look()
        for index in status.nodes.indices {
            status.nodes[index].status = status.nodes[index].status.map { answer in
                var answer = answer
                answer.identity.level = 6
                return answer
            }
        }
        #expect(line(status.serving) == "NO: level 6 of 8: no client is served until kho cluster upgrade")
    }

    @Test func withoutAnArchiveTheNewestBackupDecides() {
        let later = "no node that answers archives later writes"
        #expect(line(look().restorable) == "NO: no node that answers knows of a backup")
        let found = line(look(first: backedUp(hours: 2)).restorable)
        #expect(found == "warn: no copy on another disk is known; the newest backup is 2h 00m old; " + later)
        #expect(look(first: backedUp(hours: 27)).restorable.verdict == .warn)
    }

    @Test func anArchiveOnTheDisksOfTheDataIsNoPlainYes() {
        let found = line(look(first: archiving { $0.isOnDataDisk = true }).restorable)
        #expect(found.hasPrefix("warn: no copy on another disk is known; "))
    }

    @Test func aSilentNodeImprovesNoAnswer() {
        #expect(look(down: 1).restorable.verdict == .no)
        #expect(look(first: backedUp(hours: 2), down: 1).restorable.verdict == .unclear)
        #expect(line(look(first: archiving { _ in }, down: 1).restorable) == "unclear: s2 does not answer")
        #expect(look(down: 1).accountable.verdict == .unclear)
        #expect(look(down: 1).healthReport(of: []).completeness?.isComplete == false)
        #expect(look(query: archiving { _ in }).restorable.verdict == .warn)
    }

    @Test func aFailedDrillOutweighsAFreshBackup() {
        let passed = look(first: archiving { $0.drillAgeSeconds = 9 })
        #expect(line(passed.restorable) == "yes: the newest backup is 1m 05s old; the last drill passed 9s ago")
        let failed = look(
            first: archiving {
                $0.lagSeconds = 121
                $0.drillFailedSeconds = 9
            })
        #expect(line(failed.restorable).hasPrefix("NO: the drill of s1 failed 9s ago: "))
    }

    @Test func theArchiveOfAQueryNodeConcernsOnlyItsLog() {
        let late = look(first: archiving { _ in }, query: archiving { $0.lagSeconds = 901 })
        #expect(late.restorable.verdict == .yes)
        #expect(line(late.accountable).hasPrefix("warn: the archive of q4 lags by 15m 01s: "))
    }

    @Test func aLogThatIsNotWrittenIsNotAccountable() {
        var log = NodeStatus.Disclosures()
        log.wasBroken = true
        #expect(line(look().accountable).hasPrefix("yes: reads of personal data are logged; erased records stay"))
        #expect(look(query: ["disclosures": log.document]).accountable.verdict == .no)
        #expect(line(look(query: ["alarms": ["AUDIT"]]).accountable).hasPrefix("NO: q4 has the alarm AUDIT"))
    }

    @Test func theLongestTermDecidesWhenErasedRecordsLeave() {
        func lastDay(_ terms: Int64...) -> String? {
            let members = terms.map { (days: Int64) -> ErasureHealth.Member in
                var rewrite = RewriteStatus()
                rewrite.days = days
                return ErasureHealth.Member(name: "n\(days)", rewrite: rewrite)
            }
            return ErasureHealth(members: members, now: 0).lastDay?.text
        }
        #expect(lastDay(7, 3) == "1970-01-08")
        #expect(lastDay(7, 0) == nil)
    }

    @Test func checksThatPassAreFolded() throws {
        let status = look()
        func text(showsAll: Bool, _ language: Language = .english) -> String {
            status.healthText(
                of: [status.leading, status.quorum, status.backup], showsAll: showsAll,
                on: Terminal(outputIsTerminal: true), in: Localization(language))
        }
        let day = try #require(status.erasureHealth.lastDay).text
        let expected = """
            Serving?      yes  query nodes: q4; tolerates 0 failures
            Restorable?   NO   no node that answers knows of a backup
            Accountable?  yes  reads of personal data are logged; erased records stay on the nodes until \(day)

            CHECK   OK    FINDING
            backup  warn  no node that answers has a backup key: kho node backup-key --help

            checks that pass: 2 (--all shows them)

            """
        #expect(text(showsAll: false) == expected)
        #expect(text(showsAll: true).contains("\nleader  yes   s1, term 8\n"))
        #expect(!text(showsAll: true).contains("--all"))
        #expect(text(showsAll: false, .vietnamese).contains("Khôi phục được?   KHÔNG"))
        #expect(text(showsAll: false, .vietnamese).hasSuffix("số mục đạt: 2 (xem bằng --all)\n"))
    }
}
