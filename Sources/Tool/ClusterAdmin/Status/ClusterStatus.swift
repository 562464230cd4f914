import AdminClient
import AdminWire
import Configuration
import Console
import Core
import KhoClient
import Localization

/// How the members of a cluster are, as each says of itself at about the same moment.
package struct ClusterStatus: Sendable {
    /// One member.
    package struct Node: Sendable {
        /// The node's entry in the membership.
        package var member: ClusterMember
        /// What it says of itself, or why it says nothing.
        var status: Result<NodeStatus, KhoError>
        /// It answers under its name, but has no place in any cluster. `status` is a failure then.
        var hasEmptyDirectory = false
        /// The address at which it has answered. Behind NAT that is not the one that it advertises.
        var answeredAt: Endpoint?

        /// The member's name.
        package var name: String { member.name }
        /// Whether the member votes.
        package var isVoter: Bool { member.isVoter }
        /// Whether the member is a query node.
        package var servesClients: Bool { member.servesClients }
        /// Where a command reaches its administration port; nil if it is silent, and advertises no `host:port`.
        package var endpoint: Endpoint? { answeredAt ?? Endpoint(member.admin) }
        /// The member's status; nil if it does not answer.
        package var answer: NodeStatus? { try? status.get() }
        /// The member's description of itself; nil if it does not answer.
        package var identity: NodeDescription? { answer?.identity }
        /// Nil if it does not answer, or has lost its state.
        package var replica: NodeStatus.Replica? { answer?.replica }

        /// Why it does not answer, in a few words.
        package var trouble: String? {
            guard case let .failure(error) = status else { return nil }
            switch error {
            // The endpoint stands beside it anyway.
            case let .unreachable(reasons): return reasons.first.map { reason in
                let admin = member.admin + ": "
                return reason.hasPrefix(admin) ? String(reason.dropFirst(admin.count)) : reason
            } ?? "unreachable"
            case .timedOut: return "no answer"
            // A status needs no quorum, so the detail has the cause, such as a full disk.
            case let .node(refusal) where refusal.code == .unavailable && !refusal.detail.isEmpty: return refusal.detail
            default: return CommandError(error).headline.description
            }
        }
    }

    /// All members, whether they answer or not.
    package var nodes: [Node]
    /// The name in the cluster's certificates.
    package var clusterName: String
    /// The cluster's id, in hexadecimal.
    package var clusterID: String
    /// When the answers had come.
    var taken = MonotonicTime.now()
    /// Empty until `withHolders`.
    package var holders = Holders()
    /// Which cluster has answered at which address: the nodes above are the members of one of them.
    package var sightings = ClusterSightings()

    /// Entries that a node may be behind the newest commit before it is called lagging. A storage node shows up to 16,384 at once, while others come.
    static let lagEntries: Int64 = 50_000

    /// How long answers that contradict each other get to agree: an election, or the longest pause before a node is dialled again.
    private static let settling = Duration.milliseconds(1_500)

    /// Asks the nodes of the settings who belongs to the cluster, and each member how it is.
    ///
    /// - Parameter isBrief: for a caller that needs the membership alone. Slow members may then seem not to answer.
    package static func take(_ administration: Administration, isBrief: Bool = false) async throws(CommandError) -> ClusterStatus {
        var survey = await administration.survey(isBrief: isBrief)
        var status = try ClusterStatus(survey, of: administration.endpoints)
        let end = ContinuousClock.now + min(settling, administration.surveyLimit / 2)
        while !isBrief, status.isUnsettled, ContinuousClock.now < end {
            try? await Task.sleep(for: .milliseconds(100))
            await survey.refresh(administration)
            status = try ClusterStatus(survey, of: administration.endpoints)
        }
        return status
    }

    /// Throws what a change would be refused with, for a command that looks before it asks or acts.
    package func checkOneCluster() throws(CommandError) { try ContextWatch.admit(sightings, isChange: true) }

    /// The same status, after a warning if the addresses answer as different clusters or as a former one.
    package func warningOfOtherClusters() -> ClusterStatus {
        try? ContextWatch.admit(sightings, isChange: false)
        return self
    }

    fileprivate static func applied(_ answer: NodeStatus) -> Int64 { answer.replica?.appliedIndex ?? -1 }

    /// A node that answers at a member's address may be another one, or have lost its data directory.
    fileprivate static func checked(_ status: Result<NodeStatus, KhoError>, _ member: ClusterMember, _ clusterID: String) -> Result<NodeStatus, KhoError> {
        guard let answer = try? status.get() else { return status }
        guard answer.identity.name == member.name else { return .failure(.invalid("node \(answer.identity.name) answers at its address")) }
        guard let cluster = answer.identity.place?.clusterID else {
            if member.isVoter { return .failure(.invalid("it has an empty data directory; is its disk mounted?")) }
            // A `kho member add` that ended early leaves the same as a lost disk.
            return .failure(.invalid("it has an empty data directory: mount its disk, or if it is new repeat kho member add --learner \(member.admin)"))
        }
        return cluster == clusterID ? status : .failure(.invalid("it belongs to cluster \(cluster)"))
    }

    /// Nobody told who the members are.
    fileprivate static func nothing(_ answers: [Result<NodeStatus, KhoError>], _ endpoints: [Endpoint]) -> CommandError {
        var reasons: [String] = []
        for (endpoint, answer) in zip(endpoints, answers) {
            switch answer {
            case .success: reasons.append("\(endpoint): a node that belongs to no cluster yet")
            case let .failure(.node(error)) where error.errorClass == .denied || error.errorClass == .unauthenticated: return CommandError(error)
            case let .failure(.node(error)) where error.code == .unknownOpcode: return CommandError(error).at("\(endpoint)")
            case let .failure(.node(error)) where error.path == AdminClient.oldReleasePath: return CommandError(error)
            case let .failure(.identity(text)): return CommandError(.identity(text))
            case let .failure(.unreachable(texts)): reasons += texts
            case let .failure(error): reasons.append("\(endpoint): \(CommandError(error).headline)")
            }
        }
        let waiting = answers.contains { (try? $0.get()) != nil }
        return .unreachable(
            waiting ? "these nodes have not formed a cluster yet" : "no node answers", details: reasons.map(Message.relayed),
            remedy: waiting ? "mount their disks and restart khod if they have had data; kho init forms a new, empty cluster" : ServiceAdvice.current.check)
    }

    // MARK: What follows from it

    /// The member of this name.
    package func member(_ name: String) throws(CommandError) -> Node {
        guard let found = nodes.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else { throw noMember(name) }
        return found
    }

    func noMember(_ name: String) -> CommandError {
        .usage("there is no member \"\(name)\"; the members are \(nodes.map(\.name).joined(separator: ", "))", remedy: "kho member list")
    }

    /// The members that vote.
    package var voters: [Node] { nodes.filter(\.isVoter) }
    var answeringVoters: Int { voters.filter { $0.answer != nil }.count }
    var majority: Int { voters.count / 2 + 1 }
    /// Whether a majority of the voters answers the caller. `commits` says whether they work together.
    var hasQuorum: Bool { answeringVoters >= majority }
    /// As `1 of 3 voters answers`.
    package var answering: String { "\(answeringVoters) of \(voters.count) voters \(answeringVoters == 1 ? "answers" : "answer")" }
    /// Who calls itself the leader in the newest term, if a majority answers at all.
    package var leader: Node? {
        nodes.filter { $0.answer?.isLeader == true }.max { $0.replica?.term ?? 0 < $1.replica?.term ?? 0 }
    }
    /// Who can go on with most if the others are lost (kho node recover): the log of the newest term counts, then the longer one.
    var newestLog: Node? {
        func end(_ node: Node) -> (term: Int64, index: Int64) {
            guard let replica = node.replica else { return (0, 0) }
            return (replica.lastTerm, replica.lastIndex)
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
        guard !commits || leader == nil else { return error }
        let silent = nodes.compactMap { node in node.trouble.map { "\(node.name)  \(node.member.admin)  \($0)" } }
        let message: Message = hasQuorum
            ? "no leader: \(answeringVoters) of \(voters.count) voters answer, but none of them is the leader"
            : "no quorum: \(answering)"
        return CommandError(
            5001, message, details: silent.map(Message.relayed), remedy: hasQuorum ? "repeat the command in a few seconds" : "start khod on these nodes, then kho cluster status",
            status: .unreachable)
    }
}

extension ClusterStatus {
    /// The cluster that is meant, of those that have answered at these addresses.
    init(_ survey: Survey, of endpoints: [Endpoint]) throws(CommandError) {
        let told = survey.answers.filter { $0.replica?.members.isEmpty == false }
        let likeliest = [survey.cluster(at: endpoints)].compactMap(\.self) + survey.sightings.clusters
        // The membership of who has applied most is the newest.
        guard let clusterID = likeliest.first(where: { id in told.contains { $0.identity.place?.clusterID == id } }),
            let newest = told.filter({ $0.identity.place?.clusterID == clusterID }).max(by: { Self.applied($0) < Self.applied($1) })
        else { throw Self.nothing(endpoints.map { survey.status(at: $0) ?? .failure(.timedOut) }, endpoints) }

        func status(of member: ClusterMember) -> Result<NodeStatus, KhoError> {
            let atAddress = Endpoint(member.admin).flatMap { survey.status(at: $0) }
            if let atAddress, case .success = Self.checked(atAddress, member, clusterID) { return atAddress }
            // It may have moved, or be reached under another host name.
            let named = survey.answers.filter { $0.identity.name == member.name }
            let own = named.filter { $0.identity.place?.clusterID == clusterID }
            if let answer = own.first(where: { $0.identity.admin == member.admin }) ?? own.first ?? named.first { return .success(answer) }
            return atAddress ?? .failure(.invalid("its administration address is not host:port"))
        }
        func node(_ member: ClusterMember) -> Node {
            let said = status(of: member)
            let isEmpty = (try? said.get().identity).map { $0.name == member.name && $0.place == nil } == true
            var node = Node(member: member, status: Self.checked(said, member, clusterID), hasEmptyDirectory: isEmpty)
            let addresses = survey.statuses.filter { node.identity != nil && (try? $0.answer.get())?.identity == node.identity }.map(\.address)
            node.answeredAt = addresses.first { $0 == Endpoint(member.admin) } ?? addresses.first
            return node
        }
        self.init(
            nodes: (newest.replica?.members ?? []).map(node),
            clusterName: newest.identity.clusterName, clusterID: clusterID, sightings: survey.sightings)
    }
}
