import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

@Suite struct FormationPlanTests {
    func node(_ name: String, role: String = "storage", incarnation: String? = nil, place: (String, Int64)? = nil) -> IdentifiedNode {
        var identity = NodeDescription()
        identity.name = name
        identity.role = role
        identity.clusterName = "bac-giang"
        identity.incarnation = incarnation ?? "inc-\(name)"
        identity.peer = "\(name):7401"
        identity.admin = "\(name):7402"
        identity.place = place.map { .init(clusterID: $0.0, number: $0.1) }
        return IdentifiedNode(endpoint: Endpoint(host: name, port: 7402), identity: identity)
    }

    func refusal(_ voters: [IdentifiedNode], begun: [ClusterMember]? = nil) -> CommandError? {
        do throws(CommandError) {
            _ = try FormationPlan(voters: voters, newID: "new", begun: begun)
            return nil
        } catch { return error }
    }

    @Test func aNewClusterNumbersItsNodesInTheirOrder() throws {
        let nodes = [node("b"), node("a"), node("c")]
        let plan = try FormationPlan(voters: nodes, newID: "new", begun: nil)
        #expect(plan.clusterID == "new")
        #expect(plan.members.map { $0.name } == ["b", "a", "c"])
        #expect(plan.members.map { $0.node } == [1, 2, 3])
        #expect(plan.waiting.map(\.number) == [1, 2, 3])
    }

    @Test func anAttemptThatStoppedHalfWayIsGoneOnWith() throws {
        let first = try FormationPlan(voters: [node("a"), node("b"), node("c")], newID: "old", begun: nil)
        let begun: [ClusterMember] = first.members.map { decoded(.object(($0.document.members ?? []) + [.init("voter", true)])) }
        // Asked for in another order, with one node that has its place.
        let again = try FormationPlan(voters: [node("c"), node("a", place: ("old", 1)), node("b")], newID: "new", begun: begun)
        #expect(again.clusterID == "old")
        #expect(again.members == first.members)
        #expect(again.waiting.map(\.node.name) == ["b", "c"])
        #expect(again.waiting.map(\.number) == [2, 3])
    }

    @Test func whatCannotBecomeAClusterIsRefused() {
        #expect(refusal([node("a"), node("b")])?.status == .usage)
        #expect(refusal([node("a", role: "query")])?.message == "a at a:7402 is a query node; --nodes takes storage nodes")
        #expect(refusal([node("a"), node("a"), node("c")])?.message == "the nodes at a:7402 and a:7402 are both called a")
        func voter(_ number: Int64, _ name: String) -> ClusterMember {
            ClusterMember(node: number, name: name, isVoter: true, peer: "\(name):7401", admin: "\(name):7402", client: "", incarnation: "inc-\(name)")
        }
        let begun = [voter(1, "a")]
        #expect(refusal([node("a", place: ("old", 1)), node("b"), node("c")], begun: begun)?.message.description.contains("whose voters are a") == true)
        #expect(refusal([node("a", place: ("old", 1)), node("b", place: ("other", 2)), node("c")], begun: begun)?.message.description.contains("different clusters") == true)
        let lost = [voter(1, "a"), voter(2, "b"), voter(3, "c")]
        #expect(refusal([node("a", place: ("old", 1)), node("b", incarnation: "new"), node("c")], begun: lost)?.message.description.contains("lost the data directory") == true)
    }
}
