import Archive
import Core
import Glibc
import Harness
import Testing

/// All machines are put back to snapshots, and the far store keeps everything.
extension ProcessTests {
    private static let persons: String = """
        kind: agency\ncode: so\n---\nkind: principal\nagency: so\ncode: app\n---
        kind: dataset\ncode: dan\nowner: so\nclass: sharedOnRequest
        fields: [{name: note, kind: string, sensitivity: internal}]
        """

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aRewoundClusterFindsOutAndItsRecoveryRepeatsTheErasure() async throws {
        let small = try SmallCluster(
            configuration: "[backup]\nkey = \"../backup.key\"\n[archive]\nfolder = \"../near\"\noutbox = true\n")
        defer { small.end() }
        let cluster = small.cluster
        let (near, far, key) = (small.folder + "/near", small.folder + "/far", small.folder + "/backup.key")
        let config = ["--config", try small.storage.configuration]
        let disks = [near, try small.storage.dataFolder, try small.query.dataFolder]
        func kho(_ words: [String]) throws -> CommandResult { try cluster.run(words) }
        func send() throws {
            let script = "\(#filePath)".replacing(/Tests\/ProcessTests\/.*/, with: "Cluster/Packages/kho-archive")
            let settings = ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": ":local:" + far, "PATH": Self.searchPath]
            let sent = try ChildProcess.run(script, ["send", "--once"], environment: settings)
            try #require(sent.status == 0, "\(sent.errors)")
        }
        func halt() throws {
            for name in ["n2", "n1"] { _ = cluster.stop(name) }
            try send()
        }
        func backUp() async throws {
            let before = Files.names(in: near + "/outbox")
            try await small.succeed(["node", "backup", "--local", near, "--verify"] + config)
            try await wait(for: "the backup in the outbox", seconds: 30) {
                Files.names(in: near + "/outbox").contains { $0.hasSuffix(".kho") && !before.contains($0) }
            }
        }

        for path in [near, far] { try Files.makeFolder(path) }
        try cluster.command(["node", "backup-key", key])
        try cluster.makeConsumer(agency: "so", system: "app", name: "so")
        try await small.form()
        try Files.write(Self.persons, to: small.folder + "/dan.yaml")
        try await small.succeed(["apply", "-f", small.folder + "/dan.yaml"])
        for person in ["N1", "N2"] { try await small.succeed(["put", "dan", person, "note=x"], as: "so") }
        try await backUp()
        try halt()
        for disk in disks { #expect(try ChildProcess.run("/bin/cp", ["-a", disk, disk + ".snapshot"]).status == 0) }

        try cluster.startAll()
        try await small.succeed(["put", "dan", "N3", "note=x"], as: "so")
        let erasure = try await small.run(["delete", "dan", "N1", "--erase", "--yes"], as: "so", seconds: 60)
        try #require((erasure.output + erasure.errors).contains("erased"), "\(erasure.errors)")
        try halt()
        let id = try #require(Files.names(in: far + "/ends/pieces").first)
        let note = try Files.text("\(far)/ends/pieces/\(id)/n1")
        let newest = try Files.bytes(far + "/last/backup.kho")
        for disk in disks {
            FileAccess.removeTree(disk)
            try #require(rename(disk + ".snapshot", disk) == 0)
            // The snapshot of a whole disk leaves no trace in the directory.
            unlink(disk + "/stamp")
        }

        try cluster.startAll()
        try await small.succeed(["put", "dan", "N4", "note=x"], as: "so")
        try await backUp()
        try send()
        try await wait(for: "the alarm", seconds: 60) {
            let health = try kho(["cluster", "health"])
            return health.status == 2 && health.output.contains("of a history that the cluster lost")
        }
        try await wait(for: "the closing", seconds: 30) {
            try await small.run(["get", "dan", "N1"], as: "so", seconds: 60).errors.contains("KHO-5007")
        }
        try await wait(for: "the gap in the log", seconds: 30) {
            try kho(["disclosure", "search", "--dataset", "dan"]).errors.contains("n1 started from a copy")
        }
        try halt()
        #expect(try Files.bytes(far + "/last/backup.kho") == newest)
        #expect(
            try Files.names(in: "\(far)/ends/pieces/\(id)").contains {
                try Files.text("\(far)/ends/pieces/\(id)/\($0)") == note
            })
        let drill = try kho(["archive", "verify", far, "--backup-key", key])
        #expect(drill.status == 2 && drill.errors.contains("a history that the cluster has lost"), "\(drill.errors)")

        let recovery = ["node", "recover", "--cluster", cluster.name, "--timeout", "1s", "-o", "json"] + config
        let blind = try kho(recovery)
        #expect(blind.status == 2 && blind.errors.contains("only one of them is in reach"), "\(blind.errors)")
        // As on a voter that does not archive.
        let bare = try small.storage.folder + "/bare.toml"
        let text = try Files.text(small.storage.configuration)
        try Files.write(text.replacing("[archive]\nfolder = \"../near\"\noutbox = true\n", with: ""), to: bare)
        let unaware = try kho(recovery.dropLast() + [bare])
        #expect(unaware.status == 2 && unaware.errors.contains("--archive with a mount"), "\(unaware.errors)")
        let recovered = try kho(recovery + ["--archive", far])
        try #require(recovered.status == 0, "\(recovered.errors)")
        #expect(recovered.output.contains(/"erased": ?1/) && recovered.output.contains(/"records": ?2/))
        #expect(recovered.errors.contains("has another history"))
        #expect(recovered.output.contains(/"closed": ?false/))
        try cluster.start("n1")
        let fetched = ArchiveFolder(near + "/fetched").series(
            of: "n1", cluster: try #require(ClusterID(id)), in: .pieces)
        try await wait(for: "the end of the fetched piece", seconds: 30) { try fetched.last() == nil }
    }
}
