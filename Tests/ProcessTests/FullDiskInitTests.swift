import Harness
import Testing

extension ProcessTests {
    @Test func initEndsOnADiskThatIsNearlyFull() async throws {
        // No disk has so much free.
        let small = try SmallCluster(configuration: "[storage]\nlow_space = \"1024TiB\"\n")
        defer { small.end() }
        let storage = try small.storage
        try small.cluster.start(storage.name)
        var last: CommandResult?
        try await wait(for: "KHO-5006", seconds: 30, saying: { last?.errors ?? "" }) {
            last = try small.cluster.run(["init", "--nodes", storage.adminAddress])
            return last?.errors.contains("KHO-5006: the disk of n1 is nearly full") == true
        }
        #expect(last?.status == 75)
        #expect(try !Files.text(storage.dataFolder + "/audit.jsonl").contains("cluster.genesis"))
    }
}
