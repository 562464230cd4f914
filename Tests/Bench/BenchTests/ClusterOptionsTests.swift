import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import Harness
import Testing

@testable import kho_bench

/// What `kho-bench` makes of its options for a running cluster, before it connects.
@Suite struct ClusterOptionsTests {
    @Test(arguments: [
        ("put", "", 16), ("mixed-95-5", "--shape open-1000", 16), ("put", "--shape 32x1", 32), ("lgsp-lookup", "", 64),
        ("put", "--shape open-1000 --connections 1", 1),
    ]) func aGeneratorLeavesSessionsForOthers(workload: String, shape: String, connections: Int) throws {
        let words = "--endpoints 127.0.0.1:1 --start-at \(WallClock.now() / 1_000 + 600) \(shape)"
        let command = try RunCommand.parse(words.split(separator: " ").map(String.init))
        #expect(try command.loadShape(for: Places.workload(workload)).connections == connections)
    }

    @Test func anObjectiveBelowTheRoundTripIsRefused() throws {
        let trips = [(Endpoint(host: "near", port: 7400), 0.2), (Endpoint(host: "far", port: 7400), 6.8)]
        for objective in ["p99=7ms", "p50=5ms"] { try Objective(objective).checkReachable(over: trips) }
        let error = #expect(throws: BenchError.self) { try Objective("p99=5ms").checkReachable(over: trips) }
        #expect(error?.description.contains("round trip to far:7400, 6.8 ms") == true)
    }

    @Test(arguments: [
        ("failover", "1x1", "disturbs nodes"), ("province-read-index", "1x1", "read mode"),
        ("lgsp-lookup-read-index", "1x1", "read mode"), ("put", "65x1", "64 sessions"),
    ]) func whatAConsumerCannotDoIsRefusedBeforeConnecting(workload: String, shape: String, cause: String) async throws
    {
        let command = try RunCommand.parse(["--endpoints", "127.0.0.1:\(HeldPort.forGood(1)[0])"])
        let error = await #expect(throws: BenchError.self) {
            _ = try await command.choice.session(
                "kho", Places.workload(workload), connections: LoadShape(shape).connections, command.options)
        }
        #expect(error?.description.contains(cause) == true)
    }

    @Test(arguments: [
        "--metrics q1:7403", "--certificates bench", "--endpoints q1 --target etcd", "--endpoints q1 --profile",
        "--endpoints q1 --query-nodes 2", "--shape 4x4 --connections 1", "--shape open-9 --connections 0",
    ]) func optionsOfBothKindsOfTargetDoNotMix(words: String) {
        #expect(throws: (any Error).self) { try RunCommand.parse(words.split(separator: " ").map(String.init)) }
    }
}
