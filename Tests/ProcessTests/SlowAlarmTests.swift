import Core
import DemoData
import Faults
import Glibc
import Harness
import KhoClient
import Testing

@testable import Demo
@testable import kho

/// Alarms that stay for minutes after their cause has ended. `KHO_SLOW_ALARMS=1` runs them.
extension ProcessTests {
    private nonisolated static let areSlowAlarmsTried = getenv("KHO_SLOW_ALARMS") != nil

    private func lines(of node: LocalCluster.Node, _ what: String, _ alarm: String) throws -> Int {
        try Files.text(node.logFile).split(separator: "\n").count { $0.contains(what) && $0.contains("alarm=\(alarm)") }
    }

    @Test(.enabled(if: areSlowAlarmsTried && FakeClock.library != nil, "takes three minutes: KHO_SLOW_ALARMS=1"))
    func aClockThatIsBehindIsAnAlarmUntilItIsRight() async throws {
        let library = FakeClock.library ?? ""
        let small = try SmallCluster { name in
            guard name == "n1" else { return [:] }
            return [
                "LD_PRELOAD": library, "FAKETIME_TIMESTAMP_FILE": "FOLDER/clock", "FAKETIME_CACHE_DURATION": "1",
                "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            ]
        }
        defer { small.end() }
        let clock = try FakeClock(file: small.folder + "/clock"), node = try small.storage
        try await small.form()
        #expect(try lines(of: node, "alarm begins", "CLOCK") == 0)
        try clock.set(milliseconds: -60_000)
        let file = small.folder + "/agency.yaml"
        var writes = 0
        try await wait(for: "the alarm", seconds: 120) {
            writes += 1
            try Files.write("kind: agency\ncode: a1\nname: Sở \(writes)\n", to: file)
            try await small.succeed(["apply", "-f", file])
            return try lines(of: node, "alarm begins", "CLOCK") == 1
        }
        #expect(try small.cluster.run(["cluster", "health"]).output.contains("n1 CLOCK"))
        try clock.set(milliseconds: 0)
        try await wait(for: "its end", seconds: 300) { try lines(of: node, "alarm ends", "CLOCK") == 1 }
        #expect(try small.cluster.run(["cluster", "health"]).status == 0)
    }

    @Test(.enabled(if: areSlowAlarmsTried, "takes eleven minutes: KHO_SLOW_ALARMS=1"))
    func anUnknownKeyIsAnAlarmForTenMinutes() async throws {
        let world = try await World.ready()
        let bus = DemoGateway.party, gateway = try DemoGateway(), stranger = try DemoGateway()
        try world.cluster.issue(
            .client(role: "gateway", agency: bus.agency, system: bus.system, name: bus.identity))
        for (kind, document) in gateway.changes(for: [DemoCatalogue.tax]) { try await world.apply(kind, document) }
        let client = try world.client(bus.identity).as(.token(stranger.token(for: DemoCatalogue.tax)))
        await #expect(throws: KhoError.node(WireError(.unauthenticated))) { _ = try await client.count(DatasetID(1)) }
        let node = try #require(world.cluster.queryNodes.first)
        try await wait(for: "the alarm", seconds: 10) { try lines(of: node, "alarm begins", "TOKENS") == 1 }
        #expect(try await world.run(["cluster", "health"]).status == 2)
        try await wait(for: "its end", seconds: 660) { try lines(of: node, "alarm ends", "TOKENS") == 1 }
        #expect(try await world.run(["cluster", "health"]).status == 0)
    }
}
