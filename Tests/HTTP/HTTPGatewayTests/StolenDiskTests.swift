import Core
import Glibc
import Harness
import TestSupport
import Testing

/// What the raw disks of a cluster show after an import, an upload, a backup and its verifications.
@Suite(.serialized, .enabled(if: DiskImage.Kind.plain.isPossible, "needs root and a loop device"))
struct StolenDiskTests {
    private static let marker: String = "MARKER[0-9]{4}"

    private static func rows(_ numbers: Range<Int>) -> String {
        "key,name\n" + numbers.map { "k\($0),MARKER\($0)\n" }.joined()
    }

    @Test(arguments: DiskImage.Kind.allCases.filter(\.isPossible))
    func onlyAPlainDiskOfANodeShowsRecords(_ kind: DiskImage.Kind) async throws {
        let disk: DiskImage = try DiskImage(kind, mebibytes: 320)
        defer { disk.remove() }
        let backups: DiskImage = try DiskImage(.plain, mebibytes: 32)
        defer { backups.remove() }
        let served: ServedCluster = try ServedCluster(in: disk.folder)
        defer { served.end() }
        let (cluster, key): (LocalCluster, String) = (served.cluster, disk.folder + "/backup.key")
        let setting: String = kind == .plain ? "" : "encryption = \"required\"\n"
        try cluster.command(["node", "backup-key", key])
        try Files.makeFolder(disk.folder + "/uploads")
        try await served.start(
            nodes: setting + "[backup]\nkey = \"\(key)\"\n",
            gateway: "[files]\nfolder = \"uploads\"\n[storage]\n" + setting)
        try await fill(served)

        let timer: [String] = ["node", "backup", "--local", backups.folder, "--config", cluster.nodes[0].configuration]
        try FileAccess.makeFolders(cluster.nodes[0].folder + "/scratch/kho-replay-killed/.scratch")
        #expect(try cluster.run(timer).errors == "")
        #expect(Files.names(in: cluster.nodes[0].folder + "/scratch") == [])
        let name: String = try #require(Files.names(in: backups.folder).first { $0.hasSuffix("-verified.kho") })
        let verify: [String] = [
            "node", "verify", backups.folder + "/" + name, "--backup-key", key, "--scratch", disk.folder,
        ]
        let limited: CommandResult = try ChildProcess.run(
            "/usr/bin/prlimit", ["--as=\(4 << 30)", cluster.kho] + verify)
        #expect(limited.status == 0, "\(limited.errors)")
        #expect(limited.errors.contains("may keep the decrypted data") == (kind == .plain))

        let health: String = try cluster.run(["cluster", "health"]).output
        #expect(health.contains(kind == .plain ? /encryption +warn +n1 keeps/ : /encryption +yes +all/), "\(health)")
        let port: Int = try #require(cluster.nodes[0].placement.metricsPort)
        #expect(try await served.metric("kho_storage_encrypted", port: port) == (kind == .plain ? 0 : 1))
        if kind != .plain { try await expectRefusals(of: backups.folder, served, timer: timer) }
        #expect(try backups.count(Self.marker) == 0)
        // A few values of the control may straddle two blocks.
        #expect((kind == .plain ? 190...200 : 0...0).contains(try disk.count(Self.marker)))
    }

    private func fill(_ served: ServedCluster) async throws {
        let (cluster, uploads): (LocalCluster, String) = (served.cluster, served.cluster.folder + "/uploads")
        let input: TemporaryFolder = try TemporaryFolder(prefix: "kho-input")
        defer { input.remove() }
        try served.apply(
            "{kind: dataset, code: d, owner: owner, class: sharedOnRequest, "
                + "fields: [{name: name, kind: string, sensitivity: personal}]}")
        try cluster.makeConsumer(agency: "owner", system: "owner", name: "owner")
        try Files.write(Self.rows(1_000..<1_100), to: input.path + "/d.csv")
        try cluster.commandWhenReady(["import", "d", "-f", input.path + "/d.csv"], as: "owner")
        utimes(uploads, [timeval(), timeval()])
        let answer: ServedAnswer = try await served.send(
            "/v1/datasets/d/files", as: served.token(of: "owner"), method: "POST", type: "text/csv",
            body: Self.rows(1_100..<1_200)
        ).answer()
        #expect(answer.status == 200, "\(answer.text)")
        var status: stat = .init()
        stat(uploads, &status)
        #expect(status.st_mtim.tv_sec > 0, "the upload was stored elsewhere")
    }

    /// With `required`, nothing takes a plain folder.
    private func expectRefusals(of plain: String, _ served: ServedCluster, timer: [String]) async throws {
        let (cluster, node): (LocalCluster, LocalCluster.Node) = (served.cluster, served.cluster.nodes[0])
        let unverified: CommandResult = try cluster.run(timer + ["--verify", "--scratch", plain])
        #expect(unverified.status == 78)
        #expect(unverified.errors.contains("the backup is kept unverified"))

        for path in [node.folder + "/disclosures", cluster.folder + "/uploads"] {
            FileAccess.removeTree(path)
            symlink(plain, path)
        }
        kill(try #require(cluster.pid(node.name)), SIGHUP)
        try await until("health fails") {
            try cluster.run(["cluster", "health"]).output.contains(/encryption +no +n1 keeps \S+disclosures/)
        }
        let http: String = served.bus.files + ".toml"
        for (program, file) in [(cluster.khod, node.configuration), (cluster.programs + "/kho-http", http)] {
            for words in [["--config", file], ["--config", file, "--check"]] {
                let result: CommandResult = try ChildProcess.run(program, words)
                #expect(result.status == 78)
                #expect(result.errors.contains("KHO-8116"))
            }
        }
        #expect(try cluster.run(["config", "check", node.configuration]).status == 78)
    }
}
