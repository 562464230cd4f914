import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho cluster health` says of backups.
@Suite struct ClusterBackupTests {
    /// Nil is a node of a release that does not say.
    private func check(_ nodes: BackupStatus?...) -> String {
        let statuses: [Result<Document, KhoError>] = nodes.map { backups in
            let status = ClusterStatusTests.status("follower", applied: 1).members ?? []
            return .success(.object(status + (backups.map { [.init("backups", $0.document)] } ?? [])))
        }
        let check = ClusterStatusTests.look(statuses).backup
        #expect(check.holds)
        return (check.warns ? "warn: " : "") + check.finding
    }

    @Test func theNewestOfAllNodesCounts() {
        let old = BackupStatus(hasKey: true, ageSeconds: 27 * 3_600)
        #expect(check(old, .init(hasKey: true, ageSeconds: 65), nil) == "the newest is 1m 05s old, from s2")
        #expect(check(nil, old) == "warn: the newest is 1d 03h old: kho node backup s2 FILE")
    }

    @Test func aClusterWithoutBackupsIsWarned() {
        let keyless = BackupStatus(hasKey: false, ageSeconds: nil)
        #expect(check(keyless).hasPrefix("warn: no node that answers has a backup key"))
        #expect(check(keyless, .init(hasKey: true, ageSeconds: nil)).hasSuffix("one: kho node backup s2 FILE"))
        #expect(check(keyless, nil) == "unknown: s2 runs an older release")
    }
}
