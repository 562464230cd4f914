import Configuration
import Console
import Core
import KhoClient
import Messages

/// How the members of a cluster are, as each says of itself at about the same moment.
struct ClusterLook: Sendable {
    /// One member.
    struct Node: Sendable {
        var member: ClusterMember
        /// What it says of itself, or why it says nothing.
        var status: Result<NodeStatus, KhoError>

        var name: String { member.name }
        var isVoter: Bool { member.isVoter }
        var servesClients: Bool { member.servesClients }
        /// Its administration port; nil if that is not `host:port`.
        var endpoint: Endpoint? { Endpoint(member.admin) }
        var answer: NodeStatus? { try? status.get() }
        var identity: NodeDescription? { answer?.identity }
        /// Nil if it does not answer, or has lost its state.
        var replica: NodeStatus.Replica? { answer?.replica }

        /// Why it does not answer, in a few words.
        var trouble: String? {
            guard case let .failure(error) = status else { return nil }
            switch error {
            // The endpoint stands beside it anyway.
            case let .unreachable(reasons): return reasons.first.map { reason in
                let admin = member.admin + ": "
                return reason.hasPrefix(admin) ? String(reason.dropFirst(admin.count)) : reason
            } ?? "unreachable"
            case .timedOut: return "no answer"
            default: return CommandError(error).headline.description
            }
        }
    }

    var nodes: [Node]
    var clusterName: String
    var clusterID: String
    /// When the answers had come.
    var taken = MonotonicTime.now()
    /// Empty until `withHolders`.
    var holders = Holders()

    /// Entries that a node may be behind the newest commit before it is called lagging. A storage node shows up to 16,384 at once, while others come.
    static let lagEntries: Int64 = 50_000

    /// Asks the nodes of the settings who belongs to the cluster, and each member how it is.
    static func take(_ administration: Administration) async throws(CommandError) -> ClusterLook {
        let first = await administration.askAll(administration.endpoints, .nodeStatus)
        var asked: [String: Result<NodeStatus, KhoError>] = [:]
        for (endpoint, answer) in zip(administration.endpoints, first) { asked[endpoint.description] = answer }
        let answers = first.compactMap { try? $0.get() }
        // The membership of who has applied most is the newest.
        guard let newest = answers.filter({ $0.replica?.members.isEmpty == false }).max(by: { applied($0) < applied($1) }),
            let members = newest.replica?.members, let clusterID = newest.identity.place?.clusterID
        else { throw nothing(first, administration.endpoints) }

        let known = Dictionary(answers.map { ($0.identity.name, $0) }) { first, _ in first }
        var statuses: [Result<NodeStatus, KhoError>?] = members.map { member in
            if let answer = known[member.name] { return .success(answer) }
            return asked[member.admin].flatMap { if case .failure = $0 { $0 } else { nil } }
        }
        let missing = members.indices.filter { statuses[$0] == nil }
        let addresses = missing.map { Endpoint(members[$0].admin) }
        let rest = await administration.askAll(addresses.compactMap(\.self), .nodeStatus)
        var next = rest.makeIterator()
        for (place, address) in zip(missing, addresses) {
            statuses[place] = address == nil ? .failure(.invalid("its administration address is not host:port")) : next.next()
        }
        return ClusterLook(
            nodes: zip(members, statuses).map { Node(member: $0, status: checked($1 ?? .failure(.cancelled), $0, clusterID)) },
            clusterName: newest.identity.clusterName, clusterID: clusterID)
    }

    private static func applied(_ answer: NodeStatus) -> Int64 { answer.replica?.appliedIndex ?? -1 }

    /// A node that answers at a member's address may be another one, or have lost its data directory.
    private static func checked(_ status: Result<NodeStatus, KhoError>, _ member: ClusterMember, _ clusterID: String) -> Result<NodeStatus, KhoError> {
        guard let answer = try? status.get() else { return status }
        guard answer.identity.name == member.name else { return .failure(.invalid("node \(answer.identity.name) answers at its address")) }
        guard let cluster = answer.identity.place?.clusterID else { return .failure(.invalid("it has an empty data directory; is its disk mounted?")) }
        return cluster == clusterID ? status : .failure(.invalid("it belongs to cluster \(cluster)"))
    }

    /// Nobody told who the members are.
    private static func nothing(_ answers: [Result<NodeStatus, KhoError>], _ endpoints: [Endpoint]) -> CommandError {
        var reasons: [String] = []
        for (endpoint, answer) in zip(endpoints, answers) {
            switch answer {
            case .success: reasons.append("\(endpoint): a node that belongs to no cluster yet")
            case let .failure(.node(error)) where error.errorClass == .denied || error.errorClass == .unauthenticated: return CommandError(error)
            case let .failure(.identity(text)): return CommandError(.identity(text))
            case let .failure(.unreachable(texts)): reasons += texts
            case let .failure(error): reasons.append("\(endpoint): \(CommandError(error).headline)")
            }
        }
        let waiting = answers.contains { (try? $0.get()) != nil }
        return .unreachable(
            waiting ? "these nodes have not formed a cluster yet" : "no node answers", details: reasons.map(Message.relayed),
            remedy: waiting ? "mount their disks and restart khod if they have had data; kho init forms a new, empty cluster" : "kho context show for the addresses in use, and systemctl status khod on the nodes")
    }

    // MARK: What follows from it

    /// The member of this name.
    func member(_ name: String) throws(CommandError) -> Node {
        guard let found = nodes.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else {
            throw .usage("there is no member \"\(name)\"; the members are \(nodes.map(\.name).joined(separator: ", "))", remedy: "kho member list")
        }
        return found
    }

    var voters: [Node] { nodes.filter(\.isVoter) }
    var answeringVoters: Int { voters.filter { $0.answer != nil }.count }
    var majority: Int { voters.count / 2 + 1 }
    var hasQuorum: Bool { answeringVoters >= majority }
    /// As `1 of 3 voters answers`.
    var answering: String { "\(answeringVoters) of \(voters.count) voters \(answeringVoters == 1 ? "answers" : "answer")" }
    /// Who calls itself the leader in the newest term, if a majority answers at all.
    var leader: Node? {
        nodes.filter { $0.answer?.isLeader == true }.max { $0.replica?.term ?? 0 < $1.replica?.term ?? 0 }
    }
    /// Who can go on with most if the others are lost (kho node recover): the log of the newest term counts, then the longer one.
    var newestLog: Node? {
        func end(_ node: Node) -> (term: Int64, index: Int64) {
            guard let replica = node.replica else { return (0, 0) }
            // Release 0.1.0 does not say the term.
            return (replica.lastTerm ?? 0, replica.lastIndex)
        }
        return nodes.filter { $0.answer != nil }.max { end($0) < end($1) }
    }
    /// The newest commit that any node knows of.
    var commitIndex: Int64 { nodes.compactMap { $0.replica?.commitIndex }.max() ?? 0 }
    /// What the node says that has applied most.
    var newestReplica: NodeStatus.Replica? { nodes.compactMap(\.replica).max { $0.appliedIndex < $1.appliedIndex } }
    /// How queries are answered: `read-index` or `lease`.
    var readMode: String? { newestReplica?.readMode }
    /// Entries that a node is behind that: all, if it has no state.
    func lag(of node: Node) -> Int64 { max(0, commitIndex - (node.replica?.appliedIndex ?? 0)) }
    /// The member as the leader sees it.
    func follower(_ node: Node) -> NodeStatus.Follower? { leader?.replica?.followers.first { $0.node == node.member.node } }

    /// The same error said as what it is: no quorum, with who does not answer and why.
    func explanation(of error: CommandError) -> CommandError {
        guard !hasQuorum || leader == nil else { return error }
        let silent = nodes.compactMap { node in node.trouble.map { "\(node.name)  \(node.member.admin)  \($0)" } }
        let message: Message = hasQuorum
            ? "no leader: \(answeringVoters) of \(voters.count) voters answer, but none of them is the leader"
            : "no quorum: \(answering)"
        return CommandError(
            5001, message, details: silent.map(Message.relayed), remedy: hasQuorum ? "repeat the command in a few seconds" : "start khod on these nodes, then kho cluster status",
            status: .unreachable)
    }
}
