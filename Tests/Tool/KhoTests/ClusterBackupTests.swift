import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho cluster health` says of backups.
@Suite struct ClusterBackupTests {
    private func check(_ nodes: BackupStatus...) -> String {
        let statuses: [Result<Document, KhoError>] = nodes.map { backups in
            let status = ClusterStatusTests.status("follower", applied: 1).members ?? []
            return .success(.object(status + [.init("backups", backups.document)]))
        }
        let check = ClusterStatusTests.look(statuses).backup
        return (check.holds ? check.warns ? "warn: " : "" : "fail: ") + check.finding
    }

    @Test func theNewestOfAllNodesCounts() {
        let old = BackupStatus(hasKey: true, ageSeconds: 27 * 3_600)
        #expect(check(old, .init(hasKey: true, ageSeconds: 65)) == "the newest is 1m 05s old, from s2")
        #expect(check(BackupStatus(), old) == "warn: the newest is 1d 03h old: kho node backup s2 FILE")
    }

    @Test func keyFilesThatDifferAreWarnedOf() {
        func node(_ keys: String?, unreadable: String? = nil) -> BackupStatus {
            var status = BackupStatus(hasKey: true, ageSeconds: 1)
            (status.fingerprints, status.unreadableKey) = (keys?.map(String.init), unreadable)
            return status
        }
        #expect(check(node("cba"), node("cab"), BackupStatus()).hasPrefix("the newest"))
        #expect(check(node("ba"), node("ca")).hasPrefix("warn: s1 lacks the backup key c of s2"))
        #expect(check(node("ba"), node("ca")).contains("; s2 lacks the backup key b of s1"))
        #expect(check(node("ba"), node("ab")).hasPrefix("warn: s2 and s1 encrypt with different"))
        #expect(check(node(nil, unreadable: "/k")).hasPrefix("warn: s1 cannot read a backup key in /k"))
    }

    @Test(arguments: [false, true])
    func anEmptyClusterWithoutBackupIsUnhealthyOnlyIfWarningsCount(isStrict: Bool) {
        let status = ClusterStatusTests.status("leader", applied: 184_211).members ?? []
        let look = ClusterStatusTests.look([.success(.object(status + [.init("backups", BackupStatus().document)]))])
        let body = look.healthReport(of: [look.leading, look.backup], isStrict: isStrict).body
        #expect(look.backup.fails(isStrict: isStrict) == isStrict)
        #expect(!look.leading.fails(isStrict: isStrict))
        #expect(body["healthy"] == Document.bool(!isStrict))
        #expect(body["checks"]?.array?.last?["ok"] == Document.bool(true))
    }

    @Test func theAdviceNamesAStorageNodeAndPrefersOneThatArchives() {
        func node(archives: Bool) -> Result<Document, KhoError> {
            var members = ClusterStatusTests.status("follower", applied: 1).members ?? []
            members.append(.init("backups", BackupStatus(hasKey: true, ageSeconds: nil).document))
            if archives { members.append(.init("archive", ArchiveStatus().document)) }
            return .success(.object(members))
        }
        let second = ClusterStatusTests.look([node(archives: false), node(archives: true)])
        let query = ClusterStatusTests.look([node(archives: false), node(archives: true)], learners: 1)
        #expect(second.backup.finding.hasSuffix("kho node backup s2 FILE"))
        #expect(query.backup.finding.hasSuffix("kho node backup s1 FILE"))
    }

    @Test func recordsWithoutABackupFailUnlessANodeWaivesIt() {
        var (filled, waiving) = (BackupStatus(), BackupStatus())
        filled.hasRecords = true
        waiving.isWaived = true
        #expect(check(filled, BackupStatus()).hasPrefix("fail: no node that answers has a backup key"))
        #expect(check(filled, .init(hasKey: true, ageSeconds: nil)).hasPrefix("fail: no node that answers knows of"))
        #expect(check(filled, .init(hasKey: true, ageSeconds: 1)).hasPrefix("the newest"))
        #expect(check(filled, waiving) == "none is needed: [backup] required = false")
    }

    @Test func aClusterWithoutBackupsIsWarned() {
        let keyless = BackupStatus(hasKey: false, ageSeconds: nil)
        #expect(check(keyless).hasPrefix("warn: no node that answers has a backup key"))
        #expect(check(keyless, .init(hasKey: true, ageSeconds: nil)).hasSuffix("one: kho node backup s2 FILE"))
    }
}
