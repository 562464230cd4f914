import Core
import Harness
import Testing

/// `kho node recover` and `kho node restore` do not make two clusters of one.
extension ProcessTests {
    @Test func aNewClusterBeginsOnlyWhereTheOldOneIsLost() async throws {
        let members = try await Members("\n[backup]\nkey = \"../backup.key\"\n", storage: 3)
        defer { members.end() }
        let cluster = members.cluster, key = cluster.folder + "/backup.key", backup = cluster.folder + "/b.kho"
        try cluster.command(["node", "backup-key", key])
        try await members.succeed(["cluster", "verify", "--quick"])
        try cluster.command(["node", "backup", "n1", backup])
        let (second, third) = (try #require(cluster.node("n2")), try #require(cluster.node("n3")))
        let recover = ["node", "recover", "--cluster", "members", "--config"]
        let restore = ["node", "restore", backup, "--backup-key", key, "--config", third.configuration]
        func expectRefused(_ words: [String], _ reason: String) async throws {
            var errors = ""
            try await wait(for: reason, seconds: 30, saying: { errors }) {
                errors = try cluster.run(words + ["--dry-run"]).errors
                return errors.contains(reason)
            }
            let result = try cluster.run(words)
            #expect(result.status == 1 && result.errors.contains("--force"), "\(result.errors)")
        }

        cluster.kill("n3")
        try await expectRefused(recover + [third.configuration], "still has a leader")
        try cluster.command(recover + [third.configuration, "--force", "--dry-run"])
        // The others go on without n3.
        try await members.succeed(["cluster", "configure", "--read-mode", "lease"])
        try await wait(for: "the query node", seconds: 30) {
            let rows = try cluster.run(["cluster", "status", "-o", "json"]).output
            return rows.ranges(of: "\"lag\": 0").count == 2
        }
        cluster.kill("n1")
        try await expectRefused(recover + [third.configuration], "a majority of the voters is left")
        _ = cluster.stop("n2")
        try await expectRefused(recover + [third.configuration], "n4 has a newer log")
        #expect(!Files.exists(third.dataFolder + "/lost") && Files.exists(third.dataFolder + "/identity"))

        let occupied = try cluster.run(restore)
        #expect(occupied.status == 64 && occupied.errors.contains("mv \(third.dataFolder) "), "\(occupied.errors)")
        FileAccess.removeTree(third.dataFolder)
        try await expectRefused(restore, "still runs on n4")
        cluster.kill("n4")
        try cluster.command(restore + ["--dry-run"])
        #expect(!Files.exists(third.dataFolder))
        try cluster.command(restore)
        try cluster.start("n3")
        try await expectRefused(recover + [second.configuration], "n3 has begun or joined a new cluster")

        // n2 has no leader any more. Its backup is kept once, and deletes nothing.
        let folder = cluster.folder + "/backups", old = (1...2).map { "n2-2020-01-0\($0)T00-00-00Z-verified.kho" }
        try Files.makeFolder(folder)
        for name in old { try Files.write("", to: folder + "/" + name) }
        try cluster.start("n2")
        try await wait(for: "a stale backup", seconds: 60) {
            FileAccess.removeTree(backup)
            return try cluster.run(["node", "backup", second.adminAddress, backup]).errors.contains("its data is of")
        }
        for _ in 0..<2 {
            let words = ["node", "backup", "--local", folder, "--keep", "1d", "--config", second.configuration]
            #expect(try cluster.run(words).status == 2)
        }
        let names = Files.names(in: folder).filter { $0.hasPrefix("n2") }.sorted()
        #expect(names.count == 3 && names.starts(with: old) && names[2].contains("-stale-"), "\(names)")
    }
}
