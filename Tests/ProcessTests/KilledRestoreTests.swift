import Core
import Glibc
import Harness
import Testing

extension ProcessTests {
    /// From a restore that is killed to the first timer backup of the new cluster.
    @Test(.enabled(if: access("/usr/bin/strace", X_OK) == 0)) func aRestoreThatWasKilledStartsOver() async throws {
        let small = try SmallCluster(configuration: "\n[backup]\nkey = \"../backup.key\"\n")
        defer { small.end() }
        let cluster = small.cluster, node = try small.storage
        let key = small.folder + "/backup.key", backups = small.folder + "/backups"
        try cluster.command(["node", "backup-key", key])
        try await small.form()
        try Files.makeFolder(backups)
        let timer = ["node", "backup", "--local", backups, "--config", node.configuration]
        func verified() -> [String] { Files.names(in: backups).filter { $0.hasSuffix("-verified.kho") } }
        try await small.succeed(timer)
        let backup = backups + "/" + (try #require(verified().first)), second = WallClock.now() / 1_000
        cluster.killAll()
        FileAccess.removeTree(node.dataFolder)

        let query = try cluster.run(["node", "recover", "--config", small.query.configuration, "--dry-run"])
        #expect(query.status == 64 && query.errors.contains("remove listen.client"), "\(query.errors)")

        let restore = ["node", "restore", backup, "--backup-key", key, "--config", node.configuration]
        let kill = ["-f", "-qq", "-o", "/dev/null", "-P", node.dataFolder + "/identity.new"]
        _ = try ChildProcess.run("/usr/bin/strace", kill + ["-e", "inject=write:signal=KILL", cluster.kho] + restore)
        try #require(Files.exists(node.dataFolder + "/state") && !Files.exists(node.dataFolder + "/identity"))
        let start = try await small.trial(in: small.folder)
        #expect(start.status == 75 && start.errors.contains("repeat kho node restore"), "\(start.errors)")
        let again = try cluster.run(restore)
        #expect(again.status == 0 && again.errors.contains("the cluster is closed"), "\(again.errors)")
        #expect(try cluster.run(restore).status == 64)

        try cluster.start(node.name)
        try await wait(for: "another file name", seconds: 5) { WallClock.now() / 1_000 > second }
        try await small.succeed(timer)
        #expect(verified().count == 2)
    }
}
