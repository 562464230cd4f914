import Core
import Glibc
import Harness
import Testing

/// Mistakes with addresses, members and data directories, as an administrator with a context makes them.
extension ProcessTests {
    @Test func aContextKnowsItsCluster() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let cluster = members.cluster, query = try #require(cluster.node("n4"))
        func kho(_ line: String) throws -> CommandResult {
            let variables = cluster.environment(as: "admin").filter { !$0.key.hasSuffix("ENDPOINTS") }
            return try ChildProcess.run(
                cluster.kho, line.split(separator: " ").map(String.init), environment: variables)
        }
        func expect(_ line: String, _ status: Int32, _ text: String = "") throws {
            let result = try kho(line)
            #expect(result.status == status, "\(line): \(result.errors)")
            #expect(text.isEmpty || (result.output + result.errors).contains(text), "\(line): \(result.errors)")
        }
        func until(_ line: String, says text: String) async throws {
            var last = ""
            try await wait(for: text, seconds: 40, saying: { last }) {
                let result = try kho(line)
                last = result.output + result.errors
                return last.contains(text)
            }
        }
        let file = cluster.folder + "/agency.yaml", apply = "apply -f \(file)"
        try Files.write("kind: agency\ncode: a1\n", to: file)
        try expect("context add main --admin-endpoints \(members.address("n3")) --endpoints \(query.clientAddress)", 0)
        try await members.succeed(["cluster", "verify", "--quick", "--timeout", "20s"])
        try expect("member remove n3 --yes", 1, "n3 is the only member that context main names")
        let old = String(try kho("context show").output.dropFirst("Cluster ".count).prefix(32))

        cluster.killAll()
        let survivor = try #require(cluster.node("n3"))
        try cluster.command(["node", "recover", "--config", survivor.configuration, "--cluster", "members"])
        try cluster.start("n3")
        try await until("agency list", says: "context main now uses cluster")
        #expect(try !kho("agency list").errors.contains("now uses"))

        // The old nodes come back. At first only the query address shows it, then the administration addresses.
        for name in ["n1", "n2", "n4"] { try cluster.start(name) }
        try await until("cluster health", says: "cluster \(old): n4 \(query.clientAddress)")
        for line in ["put d k f=v", "get d k"] { try expect(line, 1, "the addresses answer as different clusters") }
        try expect("context add main --admin-endpoints \(members.address("n1")),\(members.address("n3"))", 0)
        let split = "the addresses answer as different clusters"
        try expect("cluster health", 2, split)
        try expect("cluster status", 0, "cluster \(old): n1 \(members.address("n1"))")
        try expect("member list", 0, split)
        for change in [
            apply, apply + " --dry-run", "member remove n3", "node drain n3", "node rebuild n3", "cluster upgrade",
            "cluster restart", "cluster configure --read-mode lease",
        ] { try expect(change, 1, split) }

        cluster.kill("n3")
        try expect("cluster health", 2, "only a former cluster of context main answers")
        for change in [apply, "put d k f=v", "delete d --all --dry-run"] {
            try expect(change, 1, "kho context add main --cluster-id \(old)")
        }
        try expect("context add main --cluster-id \(old)", 0)
        try expect(apply, 0)

        // A node that has lost its disk begins no cluster of its own.
        FileAccess.removeTree(survivor.dataFolder)
        try cluster.start("n3")
        try await until("node status \(survivor.adminAddress)", says: "incarnation")
        try expect("init --nodes \(survivor.adminAddress)", 1, "would begin a second cluster")
        try expect("member add --learner \(survivor.adminAddress)", 65, "its data directory is empty")
        try expect("member add --learner \(members.address("n2"))", 0, "voter")
        for line in ["member remove n2", "member remove n2 --yes"] { try expect(line, 1, "which is no majority") }
    }

    @Test func aNodeThatHangsHoldsNoCommandUp() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let cluster = members.cluster
        try await members.succeed(["member", "transfer-leader", "n2"])
        cluster.node("n1")?.process?.signal(SIGSTOP)
        // The first address hangs for longer than the limit.
        try await members.succeed(["cluster", "configure", "--read-mode", "read-index", "--timeout", "2s"])
        try await members.succeed(["member", "remove", "n1", "--yes", "--timeout", "3s"])
        cluster.node("n3")?.process?.signal(SIGSTOP)
        for words in [["member", "remove", "n3", "--yes"], ["cluster", "configure", "--read-mode", "lease"]] {
            let result = try cluster.run(words + ["--timeout", "1s"])
            #expect(result.status == 69 || result.status == 75, "\(words): \(result.errors)")
        }
    }
}
