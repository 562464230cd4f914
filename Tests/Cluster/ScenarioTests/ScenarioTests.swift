import Core
import Faults
import Foundation
import Harness
import Scenarios
import TestSeed
import Testing

/// Short forms of eight scenarios with real processes. `Tests/verify` runs the long forms, and the year.
@Suite(.serialized) struct ScenarioTests {
    @Test func killedLeadersLoseNothing() async throws { try await hold("short-kills") }
    @Test func partitionsLoseNothing() async throws { try await hold("short-partitions") }
    @Test func pausesHalfOpenConnectionsAndSlowLinksLoseNothing() async throws { try await hold("short-mixed") }

    @Test func votersThatChangeRotAndAreLostLoseNothing() async throws { try await hold("short-members") }

    @Test(.enabled(if: FailingFile.isPossible))
    func noPersonalFieldLeavesWithoutItsLine() async throws { try await hold("short-disclosures") }

    @Test func speculatedAnswersAreLinearizableAndLogged() async throws { try await hold("short-speculation") }

    @Test func aWholeCopyEqualsAScanAtItsIndex() async throws { try await hold("short-copies") }

    @Test func indexesThatAreBuiltUnderKillsEndEqual() async throws { try await hold("short-index") }

    /// A node that waits for signals is seen to leave SIGTERM to whoever waits, so that a scenario's stop is sent at once.
    @Test func aNodeIsSeenToHear() async throws {
        let folder = try TemporaryFolder(prefix: "kho-signal-test")
        let cluster = LocalCluster(name: "signals", folder: folder.path, programs: try BuiltPrograms.folder)
        try cluster.makeAuthority()
        try cluster.makeNodes(storage: 1, query: 0)
        try cluster.start("n1")
        defer { cluster.killAll() }
        try cluster.wait(for: "n1 to wait for signals") { () throws(ProcessError) in cluster.node("n1")?.process?.blocks(SIGTERM) == true }
        // For good, and not only until it waits.
        for _ in 0..<20 {
            #expect(cluster.node("n1")?.process?.blocks(SIGTERM) == true)
            try await Task.sleep(nanoseconds: 50_000_000)
        }
        #expect(cluster.stop("n1") == 0)
    }

    private func hold(_ name: String) async throws {
        let file = URL(fileURLWithPath: #filePath).appendingPathComponent("../../Scenarios/Files/\(name).toml").standardizedFileURL.path
        var scenario = try Scenario.load(file)
        // Tests claim no times: a machine may be slow. The program does claim it.
        scenario.bounds.leaderWithinMilliseconds = 600_000
        let seed = TestSeed.value >> 16
        let folder = try TemporaryFolder(prefix: "kho-scenario-test")
        print("\(name): seed \(seed)")
        let run = await Run(scenario, seconds: nil, seed: seed, folder: folder.path, programs: try BuiltPrograms.folder) { _ in }
        let verdict = try await run.run()
        #expect(verdict.holds, "\(verdict.text)\n\(verdict.faults.joined(separator: "\n"))")
        #expect(verdict.operations > 50)
    }
}
