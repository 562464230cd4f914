import AdminWire
import Localization
import Testing

@testable import ClusterAdmin

/// The row `archive` of `kho cluster health`.
@Suite struct ArchiveHealthTests {
    private func node(_ name: String, _ change: (inout ArchiveStatus) -> Void = { _ in }) -> ArchiveHealth.Member {
        var status: ArchiveStatus = ArchiveStatus()
        status.archivingSeconds = 60
        change(&status)
        return .init(name: name, servesClients: name.hasPrefix("q"), archive: status)
    }

    private func verdict(_ members: ArchiveHealth.Member...) -> String? {
        ArchiveHealth(members: members).check.map { !$0.holds ? "fails" : $0.warns ? "warns" : "ok" }
    }

    @Test(arguments: [(120, "ok"), (121, "warns"), (900, "warns"), (901, "fails")] as [(Int64, String)])
    func theBestStorageNodeAndEachQueryNodeCount(lag: Int64, expected: String) {
        #expect(verdict(node("n1") { $0.lagSeconds = 9_999 }, node("n2") { $0.lagSeconds = lag }) == expected)
        #expect(verdict(node("n1"), node("q1"), node("q2") { $0.lagSeconds = lag }) == expected)
    }

    @Test func aRoleThatDoesNotArchiveIsAWarning() {
        let plain: ArchiveHealth.Member = .init(name: "q1", servesClients: true)
        #expect(verdict(plain) == nil)
        #expect(verdict(node("n1"), plain) == "warns")
        #expect(verdict(node("q1")) == "warns")
        #expect(verdict(node("n1"), .init(name: "n2", servesClients: false)) == "ok")
    }

    @Test func aNodeThatCannotArchiveFailsBeforeItLags() {
        #expect(verdict(node("n1") { $0.trouble = "lost" }) == "fails")
        #expect(verdict(node("n1") { $0.trouble = "lost" }, node("n2") { $0.lagSeconds = 9 }) == "ok")
    }

    @Test func piecesNeedABackupWithinTwoHours() {
        #expect(verdict(node("n1") { $0.secondsWithoutBackup = 7_200 }) == "warns")
        #expect(verdict(node("n1") { $0.secondsWithoutBackup = 0 }) == "warns")
        #expect(verdict(node("n1") { $0.secondsWithoutBackup = 7_201 }) == "fails")
        #expect(verdict(node("n1") { $0.secondsWithoutBackup = 7_201 }, node("n2") { $0.lagSeconds = 9 }) == "ok")
    }

    @Test(arguments: [(36, "ok"), (37, "warns"), (61, "fails")] as [(Int64, String)])
    func backupsThatStopShowBeforeABucketExpiresThem(hours: Int64, expected: String) {
        #expect(verdict(node("n1") { $0.backupAgeSeconds = hours * 3_600 }) == expected)
    }

    @Test func filesBeyondTheirTermAreNamedOnAnyStorageNode() throws {
        let health: ArchiveHealth = .init(members: [node("n1"), node("n2") { $0.overdue = "/b/old.kho" }])
        let check: ClusterStatus.Check = try #require(health.check)
        #expect(check.warns)
        #expect(Localization(.vietnamese).word(check.finding).hasPrefix("n2 giữ /b/old.kho"))
    }

    @Test func theDrillOfEachStorageNodeCounts() {
        let old: ArchiveHealth.Member = node("n1") { $0.archivingSeconds = 172_801 }
        #expect(verdict(old) == "warns")
        let good: ArchiveHealth.Member = node("n2") { $0.drillAgeSeconds = 172_800 }
        #expect(verdict(good, node("q1") { $0.archivingSeconds = 172_801 }) == "ok")
        #expect(verdict(good, old) == "warns")
        #expect(verdict(good, node("n1") { $0.drillAgeSeconds = 172_801 }) == "warns")
        #expect(verdict(good, node("n1") { ($0.drillAgeSeconds, $0.drillFailedSeconds) = (9, 1) }) == "fails")
        #expect(verdict(node("n1") { ($0.drillAgeSeconds, $0.drillMissed) = (9, ["q1"]) }, node("q1")) == "warns")
        // It began to archive after that drill.
        #expect(verdict(node("n1") { ($0.drillAgeSeconds, $0.drillMissed) = (99, ["q1"]) }, node("q1")) == "ok")
    }

    @Test func aStartedRepositoryIsToldToRepeatAFailedDrill() {
        let failed: ArchiveHealth.Member = node("n1") { $0.drillFailedSeconds = 9 }
        let inContainers = ServiceAdvice(authority: nil, containerLogs: "compose logs").logs?.description
        let advised = ArchiveHealth(members: [failed], logs: inContainers, drill: nil)
        #expect(advised.check?.finding.hasSuffix(": compose logs") == true)
        let health: ArchiveHealth = .init(members: [failed], logs: "tail", drill: "repeat")
        #expect(health.check?.finding == "the drill of n1 failed 9s ago: repeat")
    }

    @Test func aStartedRepositoryIsSentToItsLogsAndNotToServices() {
        let late: ArchiveHealth.Member = node("n1") {
            ($0.lagSeconds, $0.secondsWithoutBackup, $0.archivingSeconds) = (901, 7_201, 172_801)
        }
        #expect(ArchiveHealth(members: [late], logs: nil).check?.finding.ranges(of: "ctl ").count == 3)
        #expect(ArchiveHealth(members: [late], logs: "tail").check?.finding.ranges(of: ": tail").count == 3)
    }
}
