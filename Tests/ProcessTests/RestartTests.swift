import AdminClient
import AdminWire
import Core
import DemoData
import Glibc
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// `kho cluster restart`, with a service manager and without one.
extension ProcessTests {
    /// Under load, also where all clients have the same node.
    @Test(arguments: [1, 2]) func aRollingRestartFailsNoCall(queryNodes: Int) async throws {
        let supervised = try await SupervisedCluster(queryNodes: queryNodes)
        defer { supervised.end() }
        let cluster = supervised.cluster
        let publisher = try supervised.client(DemoCatalogue.publisher.identity)
        let dataset = try await publisher.dataset(named: DemoCatalogue.households)
        let operations = BusinessHouseholds(count: 4_000).map { DemoFailover.operation($0, dataset) }
        try await publisher.put(operations[0].key, in: dataset.id, operations[0].fields)
        let reader = try supervised.client(DemoCatalogue.publisher.identity)
        let clients = [
            SteadyClient { place in
                let operation = operations[place % operations.count]
                try await publisher.put(operation.key, in: dataset.id, operation.fields)
            },
            SteadyClient { _ in
                let record = try await reader.get(operations[0].key, from: dataset.id)
                guard record.value != nil else { throw Failure("an acknowledged record is missing") }
            },
        ]
        let before = cluster.nodes.map { cluster.pid($0.name) ?? 0 }
        let result = try await supervised.run(["cluster", "restart", "-o", "json"], seconds: 120)
        #expect(result.status == 0, "\(result.errors)")
        for (client, name) in zip(clients, ["writes", "reads"]) {
            let seen = await client.end()
            #expect(seen.failures.isEmpty && seen.calls > 100, "\(name): \(seen)")
            print(
                "\(queryNodes) query nodes, \(name): \(seen.calls) calls, the slowest took \(Int(seen.slowestMilliseconds)) ms"
            )
        }
        print(result.errors)
        #expect(
            zip(cluster.nodes, before).allSatisfy { cluster.pid($0.name) != $1 }, "every node runs in another process")
        // The query nodes were first, and the one that led was last.
        let order = result.errors.split(separator: "\n").filter { $0.hasSuffix(" restarts") }.map {
            $0.dropFirst(5).prefix(2)
        }
        #expect(
            order.prefix(queryNodes).allSatisfy { name in cluster.queryNodes.contains { $0.name == name } }, "\(order)")
        #expect(result.errors.contains("kho: \(order.last ?? "") hands leadership over"))
        #expect(result.errors.contains("is the only query node") == (queryNodes == 1))
        try await supervised.succeed(["cluster", "verify", "--quick"])

        // A node whose key does not fit its certificate stops nobody.
        let key = cluster.certificates + "/n1.key", own = try Files.bytes(key)
        let running = cluster.nodes.map { cluster.pid($0.name) }
        try Files.write(Files.bytes(cluster.certificates + "/n2.key"), to: key)
        let unfit = try await supervised.run(["cluster", "restart"])
        try Files.write(own, to: key)
        #expect(unfit.status == 2 && unfit.errors.contains("n1: it would not start again"), "\(unfit.errors)")
        #expect(cluster.nodes.map { cluster.pid($0.name) } == running)

        // A voter that hangs meanwhile is named, and not the node whose turn it is.
        if queryNodes == 2 {
            let hanging = try #require(cluster.pid("n3"))
            // A query node that starts waits 3 s for the voter that hangs.
            let round = Task { @Processes in try await supervised.run(["cluster", "restart", "--patience", "12s"]) }
            try await wait(for: "n4 to end", seconds: 30) { !cluster.isRunning("n4") }
            kill(hanging, SIGSTOP)
            let blamed = try await round.value
            kill(hanging, SIGCONT)
            #expect(blamed.status == 2 && blamed.errors.contains("\n  n3: no answer"), "\(blamed.errors)")
            #expect(!blamed.errors.contains("is not back"), "\(blamed.errors)")
            try await supervised.succeed(["cluster", "verify", "--quick"])
        }

        // A node that does not come back ends the round, and the others go on.
        let followers = cluster.storageNodes.map(\.name)
        supervised.abandoned = ["n4"]
        let stuck = try await supervised.run(["cluster", "restart", "n4", "n1", "--patience", "2s"])
        #expect(stuck.status == 2 && stuck.errors.contains("n4 is not back after 2s"), "\(stuck.errors)")
        #expect(stuck.errors.contains("not restarted: n1"))
        #expect(followers.allSatisfy(cluster.isRunning))
        try await expectAReservationKeepsOthersFromStoppingVoters(supervised)
        supervised.abandoned = ["n1"]
        cluster.kill("n1")
        let missing = try await supervised.run(["cluster", "restart", "n2", "--timeout", "2s"])
        #expect(missing.status == 2 && missing.errors.contains("not every voter follows"), "\(missing.errors)")
    }

    /// Leaves n1 reserved.
    private func expectAReservationKeepsOthersFromStoppingVoters(_ supervised: SupervisedCluster) async throws {
        let cluster = supervised.cluster
        let before = cluster.nodes.map { cluster.pid($0.name) }
        let other = try AdminClient(endpoints: [cluster.storageNodes[0].adminAddress], tls: supervised.tls("admin"))
        defer { other.close() }
        _ = try await other.call(.nodeRestart, RestartRequest(isDryRun: true, reservation: 1))
        let result = try await supervised.run(["cluster", "restart", "n2"])
        #expect(result.status == 2 && result.errors.contains("is about to restart n1"), "\(result.errors)")
        #expect(result.errors.contains("then kho cluster restart n2"), "\(result.errors)")
        await #expect(throws: KhoError.self) { try await other.call(.nodeRestart, RestartRequest(reservation: 2)) }
        #expect(cluster.nodes.map { cluster.pid($0.name) } == before)
    }

    @Test func aNodeThatNobodyWouldStartAgainGoesOn() async throws {
        let world = try await World.ready()
        let before = world.cluster.nodes.map { world.cluster.pid($0.name) }
        let result = try await world.run(["cluster", "restart"])
        #expect(
            result.status == 2 && result.errors.contains("n4: no service manager runs this khod"), "\(result.errors)")
        #expect(result.errors.contains("try: systemctl restart khod"))
        let unknown = try await world.run(["cluster", "restart", "n9"])
        #expect(unknown.status == 64, "\(unknown.errors)")
        #expect(world.cluster.nodes.map { world.cluster.pid($0.name) } == before)
        #expect(world.cluster.nodes.allSatisfy { world.cluster.isRunning($0.name) })
    }
}
