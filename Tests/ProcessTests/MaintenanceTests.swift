import Core
import DemoData
import Glibc
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// What administrators do while clients work: no call fails.
extension ProcessTests {
    /// One client that writes and one that reads.
    @Processes private struct Load {
        private let clients: [SteadyClient]
        private let connections: [KhoClient]

        init(_ supervised: SupervisedCluster) async throws {
            let writer = try supervised.client(DemoCatalogue.publisher.identity)
            let reader = try supervised.client(DemoCatalogue.publisher.identity)
            let dataset = try await writer.dataset(named: DemoCatalogue.households)
            let operations = BusinessHouseholds(count: 1_000).map { DemoFailover.operation($0, dataset) }
            try await writer.put(operations[0].key, in: dataset.id, operations[0].fields)
            connections = [writer, reader]
            clients = [
                SteadyClient { place in
                    let operation = operations[place % operations.count]
                    try await writer.put(operation.key, in: dataset.id, operation.fields)
                },
                SteadyClient { _ in
                    let record = try await reader.get(operations[0].key, from: dataset.id)
                    guard record.value != nil else { throw Failure("an acknowledged record is missing") }
                },
            ]
        }

        func end(_ what: Comment) async {
            for client in clients {
                // A command can end sooner than ten writes do. The expectation below reports a wait in vain.
                try? await wait(for: "calls", seconds: 40) { client.calls > 10 }
                let seen = await client.end()
                #expect(seen.failures.isEmpty && seen.calls > 10, what)
                print("\(what): \(seen.calls) calls, the slowest took \(Int(seen.slowestMilliseconds)) ms")
                for failure in seen.failures.prefix(3) { print("  \(failure)") }
            }
            for connection in connections { connection.close() }
        }
    }

    @Test func theClientsOfADrainedNodeGoElsewhere() async throws {
        let supervised = try await SupervisedCluster(queryNodes: 2)
        defer { supervised.end() }
        let load = try await Load(supervised)
        for node in supervised.cluster.queryNodes.map(\.name) {
            let drained = try await supervised.run(["node", "drain", node, "-o", "json"])
            #expect(drained.status == 0 && drained.errors.isEmpty, "\(drained.errors)")
            #expect(drained.output.contains("\"connections\": 0"), "\(drained.output)")
            try await Task.sleep(for: .milliseconds(500))
            try await supervised.succeed(["node", "resume", node])
        }
        await load.end("drained")

        // The last one that serves keeps its clients.
        let (first, last) = (supervised.cluster.queryNodes[0].name, supervised.cluster.queryNodes[1].name)
        try await supervised.succeed(["node", "drain", first])
        let rest = try await Load(supervised)
        let kept = try await supervised.run(["node", "drain", last])
        #expect(kept.status == 2 && kept.errors.contains("so \(last) keeps its clients"), "\(kept.errors)")
        await rest.end("the last node is drained")
        let health = try await supervised.run(["cluster", "health"]).output
        #expect(health.contains("query nodes: \(last)\n") && health.contains("of \(first), \(last)\n"), "\(health)")
        let removed = try await supervised.run(["member", "remove", last, "--yes"])
        #expect(removed.errors.contains("no other query node is in service"), "\(removed.errors)")
        let after = try await supervised.run(["cluster", "health"])
        #expect(after.status == 2 && after.errors.contains("no query node takes clients"), "\(after.errors)")
    }

    /// First new ones of the same authority, then another authority by the steps of the manual.
    @Test func certificatesAreRenewedUnderLoad() async throws {
        let supervised = try await SupervisedCluster(queryNodes: 2)
        defer { supervised.end() }
        let cluster = supervised.cluster
        let inUse = "new certificate files are in use"
        func change(_ arguments: [String]) async throws {
            func counts() throws -> [Int] {
                try cluster.nodes.map { try Files.text($0.logFile).split(separator: "\n").count { $0.contains(inUse) } }
            }
            let before = try counts()
            try cluster.command(["cert"] + arguments + ["--dir", cluster.certificates])
            try await wait(for: "the new files of \(arguments)", seconds: 60) {
                zip(try counts(), before).allSatisfy { $0 > $1 }
            }
            // Connections between nodes are dialled anew.
            try await Task.sleep(for: .seconds(2))
        }
        let everybody = cluster.nodes.map(\.name) + ["admin"] + DemoCatalogue.parties.map(\.identity)
        for step in [["renew"] + everybody, ["ca", "--next"], ["renew"] + everybody, ["ca", "--only-new"]] {
            let load = try await Load(supervised)
            try await change(step)
            await load.end("cert \(step.joined(separator: " "))")
        }
        let health = try await supervised.succeed(["cluster", "health"])
        #expect(health.contains("none expires within 30 days"), "\(health)")
        try await supervised.succeed(["cluster", "verify", "--quick"])
    }
}
