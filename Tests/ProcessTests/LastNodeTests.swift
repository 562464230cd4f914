import Core
import Glibc
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// The worst days: what lies on one disk, or in one file, comes to life again.
extension ProcessTests {
    private static let dataset = """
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
        """

    /// Two of three storage nodes are lost for good, while clients write: what the third had acknowledged is there.
    @Test func aNodeThatIsLeftBeginsANewCluster() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let cluster = members.cluster, file = cluster.folder + "/catalogue.yaml"
        try cluster.makeConsumer(agency: "a1", system: "s1", name: "s1")
        try Files.write(Self.dataset, to: file)
        _ = try await members.succeed(["apply", "-f", file])
        func client() throws -> KhoClient {
            try KhoClient(
                endpoints: cluster.queryNodes.map(\.clientAddress),
                tls: members.tls("s1"), settings: KhoSettings(deadline: .seconds(30)))
        }
        let writer = try client()
        let things = try await writer.dataset(named: "things"), name = try things.field(named: "name").id
        // Each of the two that are left has to acknowledge every write.
        _ = cluster.stop("n1")
        let writing = Task { () -> [[UInt8]] in
            var acknowledged: [[UInt8]] = []
            while let _ = try? await writer.put(
                Array("k\(acknowledged.count)".utf8), in: things.id, [.init(name, .string("v"))])
            { acknowledged.append(Array("k\(acknowledged.count)".utf8)) }
            return acknowledged
        }
        try await wait(for: "writes", seconds: 30) { try await writer.count(things.id).value > 200 }
        for name in ["n2", "n3", "n4"] { cluster.kill(name) }
        writer.close()
        let keys = await writing.value
        #expect(keys.count >= 200)

        let node = try #require(cluster.node("n3"))
        let wrong = try cluster.run(["node", "recover", "--config", node.configuration, "--cluster", "other"])
        #expect(wrong.status == 64 && wrong.errors.contains("belongs to cluster members"), "\(wrong.errors)")
        let recovered = try cluster.run(["node", "recover", "--config", node.configuration, "--cluster", "members"])
        #expect(recovered.status == 0, "\(recovered.errors)")
        try cluster.start("n3")
        // The others come back with nothing; with their old data they are refused.
        let query = try #require(cluster.node("n4")), second = try #require(cluster.node("n2"))
        for folder in [query.dataFolder, second.dataFolder] { FileAccess.removeTree(folder) }
        for name in ["n2", "n4"] { try cluster.start(name) }
        for name in ["n2", "n4"] {
            _ = try await members.succeed(["member", "add", "--learner", members.address(name)])
        }
        _ = try await members.succeed(["member", "promote", "n2"])
        _ = try await members.succeed(["cluster", "verify", "--timeout", "20s"])
        _ = try await members.succeed(["cluster", "open", "--accept-loss"])
        let reader = try client()
        defer { reader.close() }
        for start in stride(from: 0, to: keys.count, by: 1_000) {
            let some = Array(keys[start..<min(keys.count, start + 1_000)])
            let found = try await reader.multiGet(some, from: things.id).value
            #expect(found.allSatisfy { $0 != nil }, "acknowledged records are lost")
        }
        let again = try cluster.run(["node", "recover", "--config", node.configuration, "--cluster", "members"])
        #expect(again.status != 0, "a node that runs, and has been recovered before")
    }

    /// Killed at each of its steps by the system's tracer: no node starts from what is there, and the command goes on.
    @Test(.enabled(if: access("/usr/bin/strace", X_OK) == 0)) func aRecoveryThatWasInterruptedGoesOn() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let cluster = small.cluster, file = small.folder + "/catalogue.yaml", node = try small.storage
        try cluster.makeConsumer(agency: "a1", system: "s1", name: "s1")
        try await small.form()
        try Files.write(Self.dataset, to: file)
        try await small.succeed(["apply", "-f", file])
        for number in 0..<3 { try await small.succeed(["put", "things", "k\(number)", "name=v\(number)"], as: "s1") }
        cluster.killAll()
        let original = small.folder + "/original"
        try #require(rename(node.dataFolder, original) == 0)

        let recover = [cluster.kho, "node", "recover", "--config", node.configuration, "--cluster", "small"]
        var steps = 0, refusals = 0
        while true {
            FileAccess.removeTree(node.dataFolder)
            _ = try ChildProcess.run("/bin/cp", ["-a", original, node.dataFolder])
            let kill = "inject=rename,rmdir,unlink:signal=KILL:when=\(steps + 1)"
            let options = ["-f", "-qq", "-o", "/dev/null", "-e", "trace=rename,rmdir,unlink", "-e", kill]
            let killed = try ChildProcess.run("/usr/bin/strace", options + recover)
            if killed.status == 0 { break }
            steps += 1
            let isWhole = Files.exists(node.dataFolder + "/identity")
            if !isWhole {
                let start = try await small.trial(in: small.folder)
                #expect(start.status == 75 && start.errors.contains("KHO-8115"), "step \(steps): \(start.errors)")
                refusals += 1
            }
            let again = try cluster.run(Array(recover.dropFirst()) + ["-o", "json"])
            // Behind the last step the new cluster is there, and the old state lies where it was put aside.
            let isDone = Files.exists(node.dataFolder + "/lost") && isWhole
            #expect(isDone || again.status == 0 && again.output.contains("\"records\": 3"), "\(steps): \(again.errors)")
        }
        #expect(steps > 5 && refusals > 3, "\(steps) steps, \(refusals) refusals")
        try cluster.start(node.name)
        try await wait(for: "the new cluster", seconds: 30) {
            try cluster.run(["cluster", "status"]).output.contains("leader")
        }
    }

    /// A timer's backups need no administrator's key, and one of them gives a dataset back that an import has spoiled.
    @Test func aNodeBacksItselfUp() async throws {
        let small = try SmallCluster(configuration: "\n[backup]\nkey = \"../backup.key\"\n")
        defer { small.end() }
        // Such a node is asked at this machine's own address, which its certificate need not name.
        let written = try Files.text(small.storage.configuration), admin = try small.storage.adminAddress
        let everywhere = admin.replacing("127.0.0.1", with: "0.0.0.0")
        try Files.write(
            written.replacing("admin = \"\(admin)\"", with: "admin = \"\(everywhere)\"")
                + "\n[advertise]\nadmin = \"\(admin)\"\n", to: small.storage.configuration)
        try #require(Files.text(small.storage.configuration).contains(everywhere))
        let cluster = small.cluster, file = small.folder + "/catalogue.yaml", key = small.folder + "/backup.key"
        try cluster.command(["node", "backup-key", key])
        try cluster.makeConsumer(agency: "a1", system: "s1", name: "s1")
        try await small.form()
        try Files.write(Self.dataset, to: file)
        try await small.succeed(["apply", "-f", file])
        for number in 0..<3 { try await small.succeed(["put", "things", "k\(number)", "name=v\(number)"], as: "s1") }

        let backups = small.folder + "/backups", configuration = try small.storage.configuration
        let arguments = ["node", "backup", "--local", backups, "--keep", "30d", "--config", configuration]
        let missing = try cluster.run(arguments, as: "nobody")
        #expect(missing.status != 0 && missing.errors.contains("mkdir"), "\(missing.errors)")
        try Files.makeFolder(backups)
        // Left by a run that was cut short, and a backup of long ago.
        try Files.write("", to: backups + "/n1-2020-01-01T00-00-00Z.kho.part-00")
        try Files.write("", to: backups + "/n1-2020-01-01T00-00-00Z.kho")
        for _ in 0..<2 {
            let result = try cluster.run(arguments, as: "nobody")
            #expect(result.status == 0, "\(result.errors)")
            try await Task.sleep(for: .seconds(1))
        }
        let names = Files.names(in: backups).filter { $0.hasSuffix(".kho") }.sorted()
        #expect(names.count == 3 && names.count { $0.hasSuffix("-verified.kho") } == 1, "\(names)")
        #expect(!Files.names(in: backups).contains { $0.contains(".part-") || $0.hasPrefix(".verify") })

        try await small.succeed(["delete", "things", "k1", "--yes"], as: "s1")
        let lost = small.folder + "/things.jsonl", backup = backups + "/" + (names.last ?? "")
        try cluster.command([
            "node", "extract", backup, "--backup-key", key, "--dataset", "things", "--to", lost, "--force",
        ])
        #expect(try Files.text(lost).split(separator: "\n").count == 3)
        try await small.succeed(["import", "things", "-f", lost], as: "s1")
        #expect(try await small.succeed(["get", "things", "k1", "-o", "csv"], as: "s1").contains("v1"))
        // The node's certificate allows nothing else.
        let forbidden = try cluster.run(["member", "list"], as: "n1")
        #expect(forbidden.status == 77 && forbidden.errors.contains("backups of the node alone"), "\(forbidden.errors)")
    }
}
