import Core
import Glibc
import Harness
import Records
import TestSupport
import Testing

/// Answers about the past in a folder of `kho start` that was put back, recovered, or stopped on a full disk.
@Suite(.serialized) struct EarlierStateTests {
    private let user: StartedFolder

    init() throws { user = try StartedFolder() }

    /// Stops the repository, runs a script with its path as `$0`, and returns the warnings of the next start.
    private func restart(after script: String) throws -> String {
        try user.expect(user.run("stop", user.path))
        try user.expect(ChildProcess.run("/bin/sh", ["-ec", script, user.path]))
        return try user.expect(user.startCopy()).errors
    }

    /// The same without accepting a copy.
    private func attempt(after script: String) throws -> CommandResult {
        try user.expect(user.run("stop", user.path))
        try user.expect(ChildProcess.run("/bin/sh", ["-ec", script, user.path]))
        return try user.start()
    }

    @Test(arguments: [#"rm -r "$0"; cp -a "$0.copy" "$0""#, #"cp -a "$0.copy/." "$0""#])
    func aCopyStartsOnlyIfAcceptedAndIsAGap(putBack: String) throws {
        func answer() throws -> CommandResult { try user.run("disclosure", "search", "--person", "1", "--for-person") }
        try user.expect(user.start())
        // No copies: a renamed folder, new permissions, and a directory of an earlier release.
        let harmless: String = #"mv "$0" "$0.x"; mv "$0.x" "$0"; chmod -R g-r "$0"; rm -f "$0/q1/data/stamp""#
        #expect(try attempt(after: #"cp -a "$0" "$0.copy"; "# + harmless).status == 0)
        #expect(try user.run("audit", "-o", "json").output.contains(#""complete": true"#))
        for script in [putBack, "true"] {
            let refusal: CommandResult = try attempt(after: script)
            #expect(refusal.status != 0 && refusal.errors.contains("erased records come back"))
            #expect(refusal.errors.contains("--accept-copy"))
        }
        try user.expect(user.startCopy())
        #expect(try Files.text(user.path + "/n1.log").contains("repeat later erasures"))
        #expect(try attempt(after: "true").status == 0)
        let told: CommandResult = try answer()
        #expect(told.status == 2)
        #expect(told.output.contains("q1 started from a copy"))
        // A storage node shows no records. It tells of reads only if its archive has kept the lost history.
        if putBack.hasPrefix("rm") { #expect(!told.output.contains("n1 started from a copy")) }
        let audit: CommandResult = try user.run("audit")
        #expect(audit.status == 2)
        for node in ["n1", "q1"] { #expect(audit.errors.contains("\(node) started from a copy")) }
        try user.expect(user.run("disclosure", "verify"))
        #expect(try !user.run("cluster", "health").output.contains("DISCLOSURES"))
    }

    @Test func aRecoveryReadsBothLostHistories() async throws {
        let putBack = #"for n in n1 q1; do rm -r "$0/$n"; cp -a "$0.copy/$n" "$0/$n"; done"#
        try user.expect(user.start())
        _ = try restart(after: #"cp -a "$0" "$0.copy""#)
        for key in 1...20 { try user.expect(user.run("put", "shops", "K\(key)", "owner=An")) }
        for _ in 1...2 {
            _ = try restart(after: putBack)
            try await until("it is closed") { try user.run("cluster", "health").output.contains("is closed") }
        }
        try user.expect(user.run("stop", user.path))
        let recovery = try user.expect(
            user.run("node", "recover", "--config", user.path + "/n1.toml", "--cluster", "local"))
        #expect(recovery.errors.ranges(of: "has another history").count == 2)
        #expect(!recovery.errors.contains("is closed"))
    }

    @Test func theDataFromBeforeARestorationIsClosed() async throws {
        try user.expect(user.start())
        try user.expect(user.run("stop", user.path))
        let nodes = [user.path + "/n1/data", user.path + "/q1/data"]
        for data in nodes { try #require(rename(data, data + ".old") == 0) }
        let key = ["--backup-key", user.path + "/backup.key", "--config", user.path + "/n1.toml"]
        try user.expect(user.run(["node", "restore", user.path + "/archive"] + key))
        try user.expect(user.start())
        try user.expect(user.run("put", "shops", "K1", "owner=An"))
        _ = try restart(after: #"for n in n1 q1; do rm -r "$0/$n/data"; mv "$0/$n/data.old" "$0/$n/data"; done"#)
        try await until("it is closed") { try user.run("cluster", "health").output.contains("is closed") }
        #expect(try restart(after: "true").contains("the cluster is closed"))
        try user.expect(user.run("cluster", "open", "--accept-loss"))
        #expect(try !restart(after: "true").contains("the cluster is closed"))
    }

    @Test func theArchiveOfAClosedClusterProvesNothing() throws {
        try user.expect(user.start())
        try user.expect(user.run("put", "shops", "K1", "owner=An"))
        let (folder, key) = (user.home.path + "/backups", ["--backup-key", user.path + "/backup.key"])
        try Files.makeFolder(folder)
        try user.expect(user.run("node", "backup", "n1", folder + "/b.kho"))
        let archive = user.path + "/archive"
        for lost in [#""$0/archive""#, ""] {
            try user.expect(user.run("stop", user.path))
            try user.expect(ChildProcess.run("/bin/sh", ["-ec", #"rm -r "$0"/[nq]1/data "# + lost, user.path]))
            try user.expect(user.run(["node", "restore", folder + "/b.kho", "--config", user.path + "/n1.toml"] + key))
            #expect(try user.expect(user.start()).errors.contains("the cluster is closed"))
            guard !lost.isEmpty else { continue }
            for source in [[folder], [folder + "/b.kho", "--archive", archive], [archive]] {
                let refusal = try user.run(["node", "extract", "--dataset", "shops"] + source + key)
                #expect(refusal.status == 2 && refusal.output.isEmpty, "\(source): \(refusal.errors)")
            }
        }
    }

    @Test func aRecoveryNamesTheAuditFilesThatItLeavesBehind() throws {
        try user.startWithWorkbook()
        let steward: String = user.home.path + "/steward.yaml", data: String = user.path + "/q1/data"
        try Files.write("{kind: principal, agency: my-agency, code: owner, steward: true}", to: steward)
        try user.expect(user.run("apply", "--yes", "-f", steward))
        try user.expect(
            user.run(
                "dataset", "pause", "example", "--from", "2098-03-02", "--until", "2098-03-09", "--reason", "R",
                "--context", "owner"))
        try user.expect(user.run("stop", user.path))
        let recovery = try user.run("node", "recover", "--config", user.path + "/n1.toml", "--cluster", "local")
        #expect(recovery.status == 0 && !recovery.errors.contains("is closed"))
        #expect(recovery.errors.contains("keep the audit files of q1:"))
        try #require(rename(data, data + ".old") == 0)
        try user.expect(user.start())
        let audit: CommandResult = try user.run("audit", "-o", "csv")
        #expect(audit.errors.contains("acts of q1 may be missing"))
        #expect(!audit.output.contains("2098-03-09"))
        try #require(rename(data + ".old/audit.jsonl", data + "/audit.jsonl-20261102") == 0)
        #expect(try user.run("audit", "-o", "csv").output.contains("2098-03-09"))
    }

    @Test(.enabled(if: Mounting.isPossible, "no right to mount"))
    func countsThatFindNoSpaceAtAStopAreAGap() throws {
        let disk: String = user.home.path + "/disk"
        try FileAccess.makeFolders(disk)
        try #require(mount("tmpfs", disk, "tmpfs", 0, "size=400m") == 0)
        defer { withExtendedLifetime(user) { _ = umount2(disk, Int32(MNT_DETACH)) } }
        user.path = disk + "/data"
        try user.startWithWorkbook()
        let fill: String = #"cat /dev/zero >> "$0.other" || true"#
        func warnings() throws -> String {
            let year = String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(4))
            let report: CommandResult = try user.run("disclosure", "report", year)
            #expect(report.status == (report.errors.isEmpty ? 0 : 2), "\(report.errors)")
            return report.errors
        }
        _ = try restart(after: "true")
        #expect(try !warnings().contains("gap"))
        _ = try restart(after: fill)
        _ = try ChildProcess.run("/bin/sh", ["-c", fill, user.path])
        try user.expect(user.run("count", "example", "--context", "owner"))
        _ = try restart(after: fill)
        _ = try restart(after: #"rm "$0.other""#)
        #expect(try warnings().contains("q1 ended before it had written its last counts"))
    }
}
