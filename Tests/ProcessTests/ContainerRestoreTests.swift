import Core
import Glibc
import Harness
import TestArchive
import Testing

/// What `kho-restore` runs, with folders for the volumes and for the store.
extension ProcessTests {
    /// A site whose first node has the data of an earlier restoration, and whose second has a file.
    @Processes private final class Volumes {
        let site: LostSite
        var node: LocalCluster.Node { site.small.cluster.nodes[0] }
        var root: String { site.small.folder }
        var second: String { root + "/mnt/n2/data" }
        let identity: [UInt8]

        init() throws {
            site = try LostSite()
            try site.expect(0, site.restore + ["--at", "35"])
            identity = try FileAccess.bytes(site.data + "/identity")
            let settings = try Files.text(node.configuration) + "\n[backup]\nkey = \"\(site.archive.keyFile)\"\n"
            try Files.write(settings, to: node.configuration)
            for path in [second, root + "/copy", root + "/backups"] { try FileAccess.makeFolders(path) }
            try Files.write("old", to: second + "/audit.jsonl")
        }

        /// - Parameter tracer: the arguments of strace, if that is to run the command.
        func run(
            _ words: [String], as name: String? = nil, under tracer: [String] = []
        ) throws -> CommandResult {
            let all = tracer + [site.small.cluster.kho, "node", "container"] + words
            return try ChildProcess.run("/usr/bin/env", all, environment: settings(of: name))
        }

        func settings(of name: String?) -> [String: String] {
            var settings = [
                "KHO_ARCHIVE_TO": site.archive.folder, "KHO_ARCHIVE_COPY": root + "/copy", "STORAGE": node.name,
                "PATH": ProcessTests.searchPath,
            ]
            settings["RESTORATION"] = name
            return settings
        }

        var restore: [String] {
            ["restore", "--config", node.configuration, "--volumes", root + "/mnt", "--archives", root + "/backups"]
                + ["--quiet-seconds", "0", "--"]
        }

        var isOld: Bool {
            (try? FileAccess.bytes(site.data + "/identity")) == identity && Files.exists(second + "/audit.jsonl")
                && [site.data, second].allSatisfy { !Files.exists($0 + ".new") && !Files.exists($0 + ".replacing") }
        }
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone") && Files.exists("/usr/bin/strace"), "needs rclone and strace"))
    func aKilledRestorationHoldsTheNodesAndTheSameCommandFinishesIt() throws {
        let volumes = try Volumes()
        defer { volumes.site.small.end() }
        let data = volumes.site.data
        func tracer(_ path: String, _ fault: String) -> [String] {
            ["strace", "-f", "-o", "/dev/null", "-P", path, "-e", "inject=/^rename:" + fault]
        }
        for (words, status) in [(["--at", "2020-01-01"], 2), (["--dry-run"], 0), (["--no-such-option"], 64)] {
            #expect(try volumes.run(volumes.restore + words).status == Int32(status))
            #expect(volumes.isOld, "\(words)")
        }
        let failed = try volumes.run(volumes.restore, under: tracer(data + ".replacing.part", "error=EIO"))
        #expect(failed.status == 1 && volumes.isOld, "\(failed.errors)")
        do {
            let running = try FileLock(volumes.second + "/lock")
            #expect(try volumes.run(volumes.restore).errors.contains("a node still runs on \(volumes.second)"))
            withExtendedLifetime(running) {}
        }

        #expect(try volumes.run(volumes.restore, under: tracer(volumes.second, "signal=KILL")).status != 0)
        let khod = try ChildProcess.run(try BuiltPrograms.folder + "/khod", ["--config", volumes.node.configuration])
        #expect(khod.status == 75 && khod.errors.contains("has not finished to replace"), "\(khod.errors)")
        #expect(try volumes.run(volumes.restore + ["--dry-run"]).status == 64)
        let restored = try FileAccess.bytes(data + "/identity")
        let finished = try volumes.run(volumes.restore)
        #expect(finished.status == 0 && finished.errors.contains("is finished"), "\(finished.errors)")
        #expect(try FileAccess.bytes(data + "/identity") == restored && restored != volumes.identity)
        #expect(Files.names(in: volumes.second).map { $0.hasPrefix("audit.jsonl-2") } == [true])
        #expect(Files.names(in: volumes.root + "/mnt/n2").count == 2)
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aPodsRefusalIsFinalAndReachesHelm() throws {
        let volumes = try Volumes()
        defer { volumes.site.small.end() }
        #expect(try volumes.run(volumes.restore + ["--at", "2020-01-01"], as: "first").status == 2)
        for words in [["outcome"], volumes.restore] {
            let refused = try volumes.run(words, as: "first")
            #expect(refused.status == 78 && refused.errors.contains("before the beginning"), "\(refused.errors)")
        }
        #expect(volumes.isOld)
        for words in [volumes.restore, ["outcome"], volumes.restore] {
            let result = try volumes.run(words, as: "second")
            #expect(result.status == 0, "\(result.errors)")
            // As if the pod was killed after the renaming.
            unlink(volumes.node.folder + "/restoration")
        }
        #expect(Files.names(in: volumes.node.folder).count { $0.hasPrefix("data.2") } == 1)
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func whileARestorationWaitsNoNodeStartsAndASignalKeepsTheOldData() async throws {
        let volumes = try Volumes()
        defer { volumes.site.small.end() }
        let (cluster, log) = (volumes.site.small.cluster, volumes.root + "/restore.log")
        let words = ["node", "container"] + volumes.restore.map { $0 == "0" ? "600" : $0 }
        let restore = try ChildProcess(cluster.kho, words, environment: volumes.settings(of: nil), errors: log)
        defer { restore.destroy() }
        try await wait(for: "the wait", seconds: 120) { try Files.text(log).contains("has not grown") }
        let khod = try ChildProcess.run(try BuiltPrograms.folder + "/khod", ["--config", volumes.node.configuration])
        #expect(khod.status == 75, "\(khod.errors)")
        restore.signal(SIGINT)
        #expect(restore.wait(atMostMilliseconds: 30_000) == 130)
        #expect(try FileAccess.bytes(volumes.site.data + "/identity") == volumes.identity)
    }

    @Test func aRestorationOverOldDataSetsItAsideOnlyWhenItHasSucceeded() throws {
        let volumes = try Volumes()
        defer { volumes.site.small.end() }
        let site = volumes.site
        try site.expect(2, site.restore + ["--replace", "--at", "2020-01-01"])
        #expect(volumes.isOld)
        let output = try site.expect(0, site.restore + ["--replace", "--at", "30"])
        #expect(try !(output + Files.text(site.data + "/before/changes.txt")).contains("data.new"))
        let aside = Files.names(in: volumes.node.folder).filter { $0.hasPrefix("data.") }
        #expect(try aside.map { try FileAccess.bytes("\(volumes.node.folder)/\($0)/identity") } == [volumes.identity])
    }
}
