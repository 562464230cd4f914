import Core
import Glibc
import Harness
import Testing

/// Ordinary mistakes with backups cost nothing.
extension ProcessTests {
    private static let things = """
        kind: agency
        code: a1
        ---
        kind: principal
        agency: a1
        code: s1
        ---
        kind: dataset
        code: things
        owner: a1
        class: sharedOnRequest
        fields:
          - {name: name, kind: string, sensitivity: personal}
          - {name: note, kind: string, sensitivity: personal}
        """

    @Test func aBackupSurvivesMistakesAndGivesItsDatasetBack() async throws {
        let small = try SmallCluster(configuration: "\n[backup]\nkey = \"../backup.key\"\n")
        defer { small.end() }
        let cluster = small.cluster, key = small.folder + "/backup.key", backup = small.folder + "/good.kho"
        let file = small.folder + "/things.jsonl", catalogue = small.folder + "/things.yaml"
        try cluster.command(["node", "backup-key", key])
        try cluster.makeConsumer(agency: "a1", system: "s1", name: "s1")
        try await small.form()
        try Files.write(Self.things, to: catalogue)
        try await small.succeed(["apply", "-f", catalogue])
        try Files.write(#"{"key":"k ","name":"  a\n"}"# + "\n", to: file)
        try await small.succeed(["import", "things", "-f", file, "--exact"], as: "s1")
        try cluster.command(["node", "backup", "n1", backup])
        try Files.write(#"{"key":"k ","name":"wrong","note":"wrong"}"# + "\n", to: file)
        try await small.succeed(["import", "things", "-f", file, "--exact"], as: "s1")
        try await small.succeed(["put", "things", "later", "name=b"], as: "s1")

        let extract = [
            "node", "extract", backup, "--backup-key", key, "--dataset", "things", "--format", "jsonl", "--to",
        ]
        let mirror = ["import", "things", "-f", file, "--exact", "--mirror", "--remove-at-most", "1"]
        for words in [
            extract + [backup], extract + [key], mirror + ["--rejects", file],
            ["export", "things", "--format", "csv", "-f", cluster.certificates + "/s1.key"],
        ] {
            #expect(try cluster.run(words, as: "s1").status == 64, "\(words)")
        }
        // No archive tells which of its persons were erased since.
        #expect(try cluster.run(extract + [file]).status == 2)
        #expect(try cluster.run(extract + [file, "--force"]).errors.contains("--exact --context "))
        let trimming = try cluster.run(["import", "things", "-f", file, "--dry-run"], as: "s1")
        #expect(trimming.errors.contains("line 1") && trimming.errors.contains("--exact"), "\(trimming.errors)")
        let spoiled = try await small.succeed(["cluster", "verify"])
        try await small.succeed(mirror, as: "s1")
        let verified = try cluster.command(["node", "verify", backup, "--backup-key", key])
        #expect(verified.hasPrefix("backup of cluster small (") && verified.contains("\ndata up to log index "))
        let content = String(try #require(verified.split(whereSeparator: \.isWhitespace).last))
        #expect(try await small.succeed(["cluster", "verify"]).contains(content) && !spoiled.contains(content))
        // The node remembers the backup.
        cluster.kill("n1")
        try cluster.start("n1")
        #expect(try await small.succeed(["cluster", "health"]).contains("old, from n1"))
        let exported = try await small.succeed(["export", "things", "--format", "jsonl"], as: "s1")
        #expect(try exported == Files.text(file) && exported.contains(#""k ","name":"  a\n""#), "\(exported)")

        guard geteuid() == 0 else { return }
        try await aFullDiskRecovers(small)
        try await rootLeavesNothingOfItsOwn(small, restoring: ["node", "restore", backup, "--backup-key", key])
        try await aFullDiskIsNamed(by: ["node", "verify", backup, "--backup-key", key])
    }

    private func rootLeavesNothingOfItsOwn(_ small: SmallCluster, restoring restore: [String]) async throws {
        let node = try small.storage, home = small.folder + "/home"
        try Files.makeFolder(home)
        try OrdinaryUser.own(home)
        try small.cluster.command(["node", "backup", "--local", home, "--config", node.configuration])
        let text = try Files.text(node.configuration).replacing(node.dataFolder, with: home + "/new/data")
        try Files.write(text, to: node.configuration)
        let restored = try small.cluster.command(restore + ["--config", node.configuration])
        #expect(restored.contains("\nnew cluster ") && Files.exists(home + "/new/data/identity"), "\(restored)")
        #expect(try ChildProcess.run("/usr/bin/find", [home, "-user", "root"]).output == "")
    }

    private func aFullDiskRecovers(_ small: SmallCluster) async throws {
        let folder = small.folder + "/full"
        try Files.makeFolder(folder)
        guard try await World.ready().mountMemory(at: folder, "size=2m") else { return }
        defer { umount(folder) }
        let names = (1...4).map { "n1-2020-01-0\($0)T00-00-00Z-verified.kho" }
        for name in names { try Files.write([UInt8](repeating: 1, count: 512 << 10), to: folder + "/" + name) }
        let backup = ["node", "backup", "--local", folder, "--config", try small.storage.configuration, "--keep"]
        let verify = ["node", "verify", small.folder + "/good.kho", "--backup-key", small.folder + "/backup.key"]
        for words in [backup + ["30d"], verify + ["--scratch", folder]] {
            let full = try small.cluster.run(words)
            #expect(full.status == 1 && full.errors.contains("no space is left"), "\(full.errors)")
        }
        let taken: CommandResult = try small.cluster.run(backup + ["3d"])
        #expect(taken.status == 0, "\(taken.errors)")
        #expect(taken.errors.contains("\(names[2]) outlives --keep"))
        let left = Files.names(in: folder).filter { $0.hasPrefix("n1") }.sorted()
        #expect(left.count == 3 && left.starts(with: names[2...]) && left[2].hasSuffix("-verified.kho"), "\(left)")
    }

    private func aFullDiskIsNamed(by verify: [String]) async throws {
        let world = try await World.ready()
        let scratch = world.folder + "/small-scratch"
        try Files.makeFolder(scratch)
        // Root in a container may not mount.
        guard world.mountMemory(at: scratch, "size=24k") else { return }
        defer { umount(scratch) }
        let result = try await world.run(verify + ["--scratch", scratch])
        #expect(result.status == 1 && result.errors.contains("no space is left"), "\(result.errors)")
    }
}
