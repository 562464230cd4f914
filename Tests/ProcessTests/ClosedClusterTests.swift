import Core
import Glibc
import Harness
import Testing

/// A cluster that may have forgotten an erasure shows nothing until that is repeated or accepted.
extension ProcessTests {
    private static let residents: String = """
        kind: agency\ncode: so\n---\nkind: principal\nagency: so\ncode: app\n---
        kind: dataset\ncode: dan\nowner: so\nclass: open\nchanges: true
        fields: [{name: note, kind: string, sensitivity: public}]
        """

    /// Forms the cluster with the records N1 to N4.
    private func residents(_ configuration: String) async throws -> SmallCluster {
        let small = try SmallCluster(configuration: "[backup]\nkey = \"../backup.key\"\n" + configuration)
        try Files.makeFolder(small.folder + "/near")
        try small.cluster.command(["node", "backup-key", small.folder + "/backup.key"])
        try small.cluster.makeConsumer(agency: "so", system: "app", name: "so")
        try await small.form()
        try Files.write(Self.residents, to: small.folder + "/dan.yaml")
        try await small.succeed(["apply", "-f", small.folder + "/dan.yaml"])
        for person in 1...4 { try await small.succeed(["put", "dan", "N\(person)", "note=x"], as: "so") }
        return small
    }

    private func expectClosed(_ small: SmallCluster, because reason: String) async throws {
        var last = ""
        try await wait(for: "the closing", seconds: 60, saying: { last }) {
            last = try await small.run(["get", "dan", "N4"], as: "so", seconds: 60).errors
            return last.contains("KHO-5007")
        }
        for line in [
            "get dan N4 --consistency stale:1h", "scan dan", "count dan", "export dan --format csv",
            "watch dan --position \(small.folder)/position",
            "put dan N9 note=x", "delete dan N4 --yes",
        ] {
            let result = try await small.run(line.split(separator: " ").map(String.init), as: "so", seconds: 60)
            #expect(result.status == 69 && result.errors.contains("KHO-5007"), "\(line): \(result.errors)")
            #expect(!result.output.contains("N4"))
        }
        let health = try small.cluster.run(["cluster", "health"])
        #expect(health.status == 2 && health.output.contains(reason), "\(health.output)")
        let refusal = try small.cluster.run(["cluster", "open"])
        #expect(refusal.status == 2 && refusal.errors.contains(reason), "\(refusal.errors)")
    }

    @Test func twoRewindsInARowLoseNoErasure() async throws {
        let small = try await residents("[archive]\nfolder = \"../near\"\noutbox = false\n")
        defer { small.end() }
        let (cluster, config) = (small.cluster, ["--config", try small.storage.configuration])
        let disks = try [small.storage.dataFolder, small.query.dataFolder]
        func halt() { for name in ["n2", "n1"] { _ = cluster.stop(name) } }
        func backUp() async throws {
            try await small.succeed(["node", "backup", "--local", small.folder + "/near", "--verify"] + config)
        }
        func erase(_ key: String) async throws {
            let result = try await small.run(["delete", "dan", key, "--erase", "--yes"], as: "so", seconds: 60)
            try #require(result.status == 0, "\(result.errors)")
        }
        func rewind() async throws {
            halt()
            for disk in disks {
                FileAccess.removeTree(disk)
                #expect(try ChildProcess.run("/bin/cp", ["-a", disk + ".snapshot", disk]).status == 0)
                // The snapshot of a whole disk leaves no trace in the directory.
                unlink(disk + "/stamp")
            }
            try cluster.startAll()
            try await expectClosed(small, because: "put back to a snapshot")
        }
        try await backUp()
        halt()
        for disk in disks { #expect(try ChildProcess.run("/bin/cp", ["-a", disk, disk + ".snapshot"]).status == 0) }
        try cluster.startAll()
        try await small.succeed(["get", "dan", "N1"], as: "so")
        try await erase("N1")

        try await rewind()
        try await erase("N2")
        try await small.succeed(["cluster", "open", "--accept-loss"])
        halt()
        try cluster.startAll()
        try await small.succeed(["get", "dan", "N1"], as: "so")
        try await erase("N3")
        try await backUp()
        try await small.succeed(["cluster", "health"])
        try await small.succeed([
            "archive", "list", small.folder + "/near", "--backup-key", small.folder + "/backup.key",
        ])
        #expect(try cluster.run(["audit", "-o", "csv"]).output.contains("put back to a snapshot"))

        try await rewind()
        halt()
        let recovery = ["node", "recover", "--cluster", cluster.name, "--timeout", "1s", "-o", "json"] + config
        let recovered = try cluster.run(recovery)
        try #require(recovered.status == 0, "\(recovered.errors)")
        for member in [#""erased": 3"#, #""records": 1"#, #""closed": false"#] {
            #expect(recovered.output.contains(member), "\(recovered.output)")
        }
    }

    @Test func aRestorationWithoutAnArchiveIsClosedUntilItsLossIsAccepted() async throws {
        let small = try await residents("")
        defer { small.end() }
        let (cluster, backup) = (small.cluster, small.folder + "/night.kho")
        try await small.succeed(["node", "backup", "n1", backup])
        cluster.killAll()
        for node in try [small.storage, small.query] { FileAccess.removeTree(node.dataFolder) }
        try cluster.command([
            "node", "restore", backup, "--backup-key", small.folder + "/backup.key", "--config",
            try small.storage.configuration,
        ])
        try cluster.startAll()
        try await small.succeed(["member", "add", "--learner", try small.query.adminAddress])
        try await expectClosed(small, because: "no archive has shown")
        for _ in 0..<2 { try await small.succeed(["cluster", "open", "--accept-loss"]) }
        try await small.succeed(["get", "dan", "N4"], as: "so")
    }
}
