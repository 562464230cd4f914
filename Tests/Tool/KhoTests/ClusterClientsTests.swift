import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho cluster health` and `kho member remove` say of the query nodes.
@Suite struct ClusterClientsTests {
    private let drained: Document = ["draining": true, "sendsClientsAway": true]

    /// A leader, and a query node with each of these members in its status; nil does not answer.
    private func look(_ queries: [Document?]) -> ClusterStatus {
        let learner = ClusterStatusTests.status("learner", applied: 184_211).members ?? []
        let statuses: [Result<Document, KhoError>] = queries.map { more in
            guard let more else { return ClusterStatusTests.refused }
            return .success(.object((more.members ?? []) + learner))
        }
        return ClusterStatusTests.look(
            [.success(ClusterStatusTests.status("leader", applied: 184_211))] + statuses, learners: queries.count)
    }

    @Test func healthFailsWhenNoQueryNodeTakesClients() {
        let damaged: Document = ["damage": "why"], keeping: Document = ["draining": true]
        #expect(look([drained]).checks.filter { !$0.holds }.map(\.finding) == ["no query node takes clients"])
        #expect(!look([drained, nil, damaged]).clients.holds)
        #expect(look([drained, keeping]).clients.finding == "query nodes: q3")
    }

    @Test func aDrainedNodeAndAClusterWithoutQueryNodesAreWarnings() {
        for (queries, warning) in [([drained, Document.object([])], "maintenance"), ([], "clients")] {
            let checks = look(queries).checks
            #expect(checks.allSatisfy { $0.holds })
            #expect(checks.filter { $0.warns }.map(\.name) == [warning])
        }
    }

    @Test func removingTheLastQueryNodeInServiceIsSaid() {
        let look = look([drained, Document.object([])])
        #expect(look.nodes.map { look.warning(ofRemoving: $0) != nil } == [false, false, true])
    }
}
