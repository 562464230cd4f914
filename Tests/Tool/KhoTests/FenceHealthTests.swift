import AdminWire
import Core
import Testing

@testable import ClusterAdmin

@Suite struct FenceHealthTests {
    private func look(_ all: [FenceStatus]) -> ClusterStatus {
        let rest = ClusterStatusTests.status("follower", applied: 1).members ?? []
        let statuses = all.map { Document.object([Document.Member("fences", $0.document)] + rest) }
        return ClusterStatusTests.look(statuses.map { .success($0) })
    }

    @Test func aPredecessorFailsHealthOnlyWhileItCallsUnfenced() {
        var status = FenceStatus()
        status.predecessors = [.init("7c", admin: ["127.0.0.1:7402"])]
        #expect(look([status, status]).fence == nil)
        status.predecessors = [.init("7c", admin: ["n1:7402"])]
        #expect(look([status, status]).fence?.holds == true)
        #expect(look([status, status]).fence?.warns == true)
        #expect(look([status, status]).unfencedPredecessors.count == 1)
        status.callers = [.init("n1", of: "7c"), .init("q1", of: "7c")]
        let called = look([FenceStatus(), status, status])
        #expect(called.checks.contains { $0.name == "fence" && !$0.holds })
        #expect(called.fence?.finding.hasSuffix("run kho cluster fence 7c or stop n1, q1") == true)
    }

    @Test func aFencedClusterNamesItsSuccessor() {
        var status = FenceStatus()
        status.fencedBy = [.init("8d", time: 5)]
        let fenced = look([FenceStatus(), status])
        #expect(fenced.fence?.holds == false)
        #expect(fenced.fence?.finding.hasPrefix("cluster 8d has replaced this one") == true)
        #expect(fenced.fencedNodes.map(\.name) == ["s2"])
        #expect(fenced.statusReport(since: nil).body["nodes"]?.array?.last?["state"] == "fenced")
    }
}
