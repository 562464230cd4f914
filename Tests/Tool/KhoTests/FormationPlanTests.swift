import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

@Suite struct FormationPlanTests {
    func node(_ name: String, role: String = "storage", incarnation: String? = nil, place: (String, Int64)? = nil) throws -> IdentifiedNode {
        var members: [Document.Member] = [
            .init("name", .string(name)), .init("role", .string(role)), .init("version", "0.1.0"), .init("cluster", "bac-giang"),
            .init("incarnation", .string(incarnation ?? "inc-\(name)")), .init("peer", .string("\(name):7401")), .init("admin", .string("\(name):7402")),
            .init("client", ""),
        ]
        if let place { members += [.init("clusterID", .string(place.0)), .init("node", .int(place.1))] }
        return IdentifiedNode(endpoint: Endpoint(host: name, port: 7402), identity: try NodeDescription(document: .object(members)))
    }

    func refusal(_ voters: [IdentifiedNode], begun: [ClusterMember]? = nil) -> CommandError? {
        do throws(CommandError) {
            _ = try FormationPlan(voters: voters, newID: "new", begun: begun)
            return nil
        } catch { return error }
    }

    @Test func aNewClusterNumbersItsNodesInTheirOrder() throws {
        let nodes = [try node("b"), try node("a"), try node("c")]
        let plan = try FormationPlan(voters: nodes, newID: "new", begun: nil)
        #expect(plan.clusterID == "new")
        #expect(plan.members.map { $0.name } == ["b", "a", "c"])
        #expect(plan.members.map { $0.node } == [1, 2, 3])
        #expect(plan.waiting.map(\.number) == [1, 2, 3])
    }

    @Test func anAttemptThatStoppedHalfWayIsGoneOnWith() throws {
        let first = try FormationPlan(voters: [try node("a"), try node("b"), try node("c")], newID: "old", begun: nil)
        let begun: [ClusterMember] = first.members.map { decoded(.object(($0.document.members ?? []) + [.init("voter", true)])) }
        // Asked for in another order, with one node that has its place.
        let again = try FormationPlan(voters: [try node("c"), try node("a", place: ("old", 1)), try node("b")], newID: "new", begun: begun)
        #expect(again.clusterID == "old")
        #expect(again.members == first.members)
        #expect(again.waiting.map(\.node.name) == ["b", "c"])
        #expect(again.waiting.map(\.number) == [2, 3])
    }

    @Test func whatCannotBecomeAClusterIsRefused() throws {
        #expect(refusal([try node("a"), try node("b")])?.status == .usage)
        #expect(refusal([try node("a", role: "query")])?.message == "a at a:7402 is a query node; --nodes takes storage nodes")
        #expect(refusal([try node("a"), try node("a"), try node("c")])?.message == "the nodes at a:7402 and a:7402 are both called a")
        func voter(_ number: Int64, _ name: String) -> ClusterMember {
            ClusterMember(node: number, name: name, isVoter: true, peer: "\(name):7401", admin: "\(name):7402", client: "", incarnation: "inc-\(name)")
        }
        let begun = [voter(1, "a")]
        #expect(refusal([try node("a", place: ("old", 1)), try node("b"), try node("c")], begun: begun)?.message.description.contains("whose voters are a") == true)
        #expect(refusal([try node("a", place: ("old", 1)), try node("b", place: ("other", 2)), try node("c")], begun: begun)?.message.description.contains("different clusters") == true)
        let lost = [voter(1, "a"), voter(2, "b"), voter(3, "c")]
        #expect(refusal([try node("a", place: ("old", 1)), try node("b", incarnation: "new"), try node("c")], begun: lost)?.message.description.contains("lost the data directory") == true)
    }
}
