import AdminWire
import Console
import Core
import KhoClient
import Localization

/// A node as it says of itself on its administration port (`node.identify`).
@dynamicMemberLookup package struct IdentifiedNode: Equatable, Sendable {
    /// Where it was asked.
    package var endpoint: Endpoint
    var identity: NodeDescription

    /// The node that gave this description at this address.
    package init(endpoint: Endpoint, identity: NodeDescription) {
        self.endpoint = endpoint
        self.identity = identity
    }

    /// A member of the node's description.
    package subscript<Value>(dynamicMember member: KeyPath<NodeDescription, Value>) -> Value { identity[keyPath: member] }

    /// As a first member of a cluster, with its number there.
    func member(number: Int64) -> FormRequest.Member {
        .init(node: number, name: identity.name, isVoter: nil, peer: identity.peer, admin: identity.admin, client: identity.client, incarnation: identity.incarnation)
    }
}

/// How a cluster is formed of nodes: its id, and the first membership, which every voter is given alike.
package struct FormationPlan: Equatable, Sendable {
    var clusterID: String
    /// As `cluster.form` takes them, by number.
    var members: [FormRequest.Member]
    /// Voters that have no place yet, with their numbers.
    var waiting: [(node: IdentifiedNode, number: Int64)]

    /// Compares all members; tuples keep the compiler from doing so.
    package static func == (a: FormationPlan, b: FormationPlan) -> Bool {
        a.clusterID == b.clusterID && a.members == b.members && a.waiting.elementsEqual(b.waiting) { $0.node == $1.node && $0.number == $1.number }
    }

    /// Checks the nodes, and goes on with what an earlier attempt began: a voter that has its place already keeps it.
    ///
    /// - Parameters:
    ///   - newID: the id of a cluster that nothing is there of yet.
    ///   - begun: the members that a placed node knows, nil if none is placed.
    init(voters: [IdentifiedNode], newID: String, begun: [ClusterMember]?) throws(CommandError) {
        try Self.check(voters)
        let placed = voters.filter { $0.place != nil }
        guard let first = placed.first, let place = first.place else {
            clusterID = newID
            members = zip(1..., voters).map { $1.member(number: $0) }
            waiting = zip(1..., voters).map { (node: $1, number: $0) }
            return
        }
        for other in placed where other.place?.clusterID != place.clusterID {
            throw Self.refused("\(first.name) and \(other.name) belong to different clusters: \(place.clusterID) and \(other.place?.clusterID ?? "")")
        }
        let known = (begun ?? []).filter(\.isVoter)
        let names = known.map(\.name)
        guard Set(names) == Set(voters.map(\.name)) else {
            throw Self.refused(
                "\(first.name) already belongs to cluster \(place.clusterID), whose voters are \(names.joined(separator: ", "))",
                remedy: "repeat the command with these nodes, or with nodes whose data directories are empty")
        }
        clusterID = place.clusterID
        waiting = []
        members = []
        for member in known {
            let (name, number) = (member.name, member.node)
            guard let node = voters.first(where: { $0.name == name }) else { continue }
            guard member.incarnation == node.incarnation else {
                throw Self.refused(
                    "\(name) has lost the data directory with which cluster \(place.clusterID) was formed",
                    remedy: "replace it with kho member add and kho member replace; if the cluster was never used, start all nodes with empty data directories")
            }
            members.append(node.member(number: number))
            if node.place == nil { waiting.append((node: node, number: number)) }
        }
    }

    /// Throws if a second cluster would begin among the nodes of another.
    ///
    /// - Parameter running: the cluster that answers at `addresses`, those of the settings, if no voter has a place yet.
    package static func checkAlone(
        _ voters: [IdentifiedNode], _ learners: [IdentifiedNode], running: ClusterStatus?, at addresses: [Endpoint]
    ) throws(CommandError) {
        for node in learners {
            guard let cluster = node.place?.clusterID, !voters.contains(where: { $0.place?.clusterID == cluster }) else { continue }
            throw refused("\(node.name) already belongs to cluster \(cluster)", remedy: "start it with an empty data directory")
        }
        guard let running else { return }
        for node in voters where addresses.contains(node.endpoint) || running.nodes.contains(where: { $0.member.admin == node.admin }) {
            throw refused(
                "\(node.name) would begin a second cluster at an address of cluster \(running.clusterID), which still answers",
                remedy: "kho member add --learner \(node.endpoint) to add it there; for a new, empty cluster, stop the old nodes first")
        }
    }

    private static func check(_ voters: [IdentifiedNode]) throws(CommandError) {
        guard [1, 3, 5].contains(voters.count) else {
            throw .usage(
                "a cluster has 1, 3 or 5 storage nodes, not \(voters.count)", remedy: "kho init --nodes HOST:7402,HOST:7402,HOST:7402")
        }
        for (place, node) in voters.enumerated() {
            guard node.role == "storage" else {
                throw refused("\(node.name) at \(node.endpoint) is a \(words: node.role) node; --nodes takes storage nodes", remedy: "--query \(node.endpoint) instead")
            }
            for other in voters[..<place] {
                guard other.name != node.name else { throw refused("the nodes at \(other.endpoint) and \(node.endpoint) are both called \(node.name)") }
                guard other.clusterName == node.clusterName else {
                    throw refused("the certificates are of different clusters: \(other.name) of \(other.clusterName), \(node.name) of \(node.clusterName)")
                }
                guard other.peer != node.peer else { throw refused("\(other.name) and \(node.name) have the same peer address \(node.peer)") }
            }
        }
    }

    private static func refused(_ message: Message, remedy: Message? = nil) -> CommandError {
        CommandError(ErrorCode.refused.rawValue, message, remedy: remedy)
    }
}
