import Core
import DemoData
import Harness
import Tabular
import TestSupport
import Testing

@testable import Demo
@testable import kho

extension World {
    /// What a path of the node's port for metrics and probes answers.
    func probe(_ node: String, _ path: String) throws -> HTTPAnswer {
        guard let port = cluster.node(node)?.placement.metricsPort else { throw Failure("no port for metrics") }
        let socket = try HTTPSocket(port: port)
        socket.send("GET \(path) HTTP/1.1\r\nHost: \(node)\r\n\r\n")
        return try socket.answer()
    }

    func metrics(of node: String) throws -> MetricsReader {
        let answer = try probe(node, "/metrics")
        guard answer.status == 200 else { throw Failure("/metrics: \(answer.status)") }
        return try MetricsReader(answer.text)
    }
}

/// What a cluster's nodes tell Prometheus and load balancers.
extension ProcessTests {
    @Test func nodesTellWhatTheyDoAndWhomTheyServeNot() async throws {
        let world = try await World.ready()
        let leader = try await world.leader()
        let query = try #require(world.cluster.queryNodes.first?.name)
        let rules = try Files.text(
            "\(#filePath)".replacing("Tests/ProcessTests/MetricsTests.swift", with: "Cluster/Monitoring/rules.yml"))
        for node in world.cluster.nodes.map(\.name) {
            try await wait(for: "\(node) to be ready", seconds: 30) { try world.probe(node, "/readyz").status == 200 }
            // The node's monitor counts leaders once a second.
            try await wait(for: "\(node) to count its leader", seconds: 30) {
                try world.metrics(of: node)["kho_leader_changes_total"] ?? 0 > 0
            }
            #expect(try world.probe(node, "/livez").status == 200)
            let metrics = try world.metrics(of: node)
            #expect(metrics.series <= 300)
            #expect(metrics["kho_ready"] == 1 && metrics["kho_leader"] == (node == leader ? 1 : 0), "\(node)")
            #expect(
                metrics["kho_log_index{stage=\"applied\"}"] ?? 0 > 0 && metrics["kho_leader_changes_total"] ?? 0 > 0)
            #expect(metrics["kho_disk_free_bytes"] ?? 0 > 0)
            #expect(metrics.families["kho_authority_end_timestamp_seconds"]?.samples.count == 1)
            #expect(metrics["kho_client_certificate_end_timestamp_seconds{role=\"administrator\"}"] ?? 0 > 1e9)
            #expect((metrics.families["kho_member_follows"]?.samples.count ?? 0) == (node == leader ? 3 : 0))
            #expect((metrics.families["kho_requests_total"] != nil) == (node == query))
            // What somebody reads who is woken by it.
            for series in metrics.families["kho_alarm"]?.samples.keys.sorted() ?? [] {
                let alarm = series.split(separator: "\"")[1]
                #expect(rules.contains("eq $alarm \"\(alarm)\""), "rules.yml has no word about \(alarm)")
            }
            let text = try world.probe(node, "/metrics").text
            for party in DemoCatalogue.parties {
                #expect(!text.contains(party.agency) && !text.contains(party.system), "\(node) names \(party.path)")
            }
            #expect(!text.contains(DemoCatalogue.households))
        }
        #expect(try world.metrics(of: leader)["kho_sync_seconds_count"] ?? 0 > 0)
    }

    @Test func aDrainedNodeIsNotReadyUnlessItKeepsItsClients() async throws {
        let world = try await World.ready()
        let queries = world.cluster.queryNodes.map(\.name)
        let query = try #require(queries.last), drained = ["n1"] + queries
        for node in drained.dropLast() { _ = try await world.succeed(["node", "drain", node]) }
        #expect(try await world.run(["node", "drain", query]).status == 2)
        for node in drained.dropLast() {
            let answer = try world.probe(node, "/readyz")
            #expect(answer.status == 503 && answer.text.hasPrefix("draining\n"))
            #expect(try world.metrics(of: node)["kho_ready"] == 0)
        }
        try await wait(for: "\(query) to be ready", seconds: 30) { try world.probe(query, "/readyz").status == 200 }
        for node in drained { _ = try await world.succeed(["node", "resume", node]) }
        #expect(try world.probe(query, "/readyz").status == 200)
    }
}
