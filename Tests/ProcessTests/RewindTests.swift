import Core
import Harness
import NodeFiles
import Testing

extension ProcessTests {
    @Test func aLogTimeThatRanAheadIsSetBackByARecovery() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let file: String = try small.storage.configuration
        func healthAfterAStart() async throws -> String {
            try small.cluster.startAll()
            defer { small.cluster.killAll() }
            try await small.succeed(["agreement", "list"])
            return try small.cluster.run(["cluster", "health"]).output
        }
        try small.cluster.startAll()
        try await small.succeed(["init", "--nodes", try small.storage.adminAddress])
        small.cluster.killAll()
        let recovery = try DirectoryRecovery(NodeConfiguration.load(file)).recover(clock: WallClock.now() + 86_400_000)
        FileAccess.removeTree(recovery.lost)
        #expect(try await healthAfterAStart().contains("the log's time is"))
        try await small.succeed(["node", "recover", "--config", file, "--cluster", "small", "--rewind-time"])
        #expect(try await !healthAfterAStart().contains("the log's time is"))
    }
}
