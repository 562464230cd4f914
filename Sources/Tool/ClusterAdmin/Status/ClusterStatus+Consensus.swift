import KhoClient

/// What the cluster does, as opposed to which of its nodes answer the caller.
extension ClusterStatus {
    /// Milliseconds since a node's state was last confirmed as current, from which `/readyz` fails too.
    private static let staleMilliseconds: Int64 = 5_000

    /// The leader, if it does not answer the caller but has lately confirmed the state of a node that does.
    var silentLeader: Node? {
        guard leader == nil else { return nil }
        let named = nodes.compactMap(\.replica).filter { $0.stalenessMilliseconds ?? .max <= Self.staleMilliseconds }
        return nodes.first { node in node.answer == nil && named.contains { $0.leader == node.member.node } }
    }

    /// Whether the node leads, or the leader has its answers.
    func takesPart(_ node: Node) -> Bool {
        guard let number = (leader ?? silentLeader)?.member.node else { return false }
        guard let follower = follower(node) else { return node.member.node == number || node.replica?.leader == number }
        return follower.isActive && !follower.isDeaf
    }

    /// Whether the node takes part, and its disk does not hang.
    func canWrite(_ node: Node) -> Bool { takesPart(node) && node.replica?.hungSyncMilliseconds == nil }

    var workingVoters: Int { voters.count(where: canWrite) }

    /// Whether there is a leader with a majority, so that writes can be committed unless disks hang.
    var commits: Bool { voters.count(where: takesPart) >= majority || silentLeader != nil }

    /// What keeps a leader with a majority from committing; nil if nothing does.
    var hungQuorum: String? {
        guard silentLeader == nil, commits, workingVoters < majority else { return nil }
        let hung = voters.filter { $0.replica?.hungSyncMilliseconds != nil }.map(\.name)
        return "writes wait for the disk of \(hung.joined(separator: ", "))"
    }

    /// Whether another node refuses this one for good, because its data directory was copied or put back.
    func isRefusedAsCopy(_ node: Node) -> Bool {
        nodes.contains { $0.replica?.copiedMembers?.contains(node.member.node) == true }
    }

    /// Whether the node is a query node that knows a leader, and yet cannot confirm its state.
    func isStale(_ node: Node) -> Bool {
        guard node.servesClients, node.answer?.knowsLeader == true else { return false }
        return node.replica?.stalenessMilliseconds ?? 0 > Self.staleMilliseconds
    }

    /// Whether the node can answer reads, drained or not.
    func canServe(_ node: Node) -> Bool {
        node.servesClients && node.answer?.isSound == true && node.answer?.knowsLeader == true && !isStale(node)
            && node.replica?.hungSyncMilliseconds == nil
    }

    /// Whether the answers contradict each other, as they do for a moment after a node has ended or started.
    var isUnsettled: Bool {
        guard hasQuorum || (leader ?? silentLeader) != nil else { return false }
        return nodes.contains { node in
            guard !isRefusedAsCopy(node), !lacksLevel(node) else { return false }
            return (node.answer != nil) != takesPart(node) || node.replica?.leader == 0
        }
    }

    // MARK: Health

    var leading: Check {
        if let node = leader, let term = node.replica?.term {
            return Check(name: "leader", holds: true, finding: "\(node.name), term \(term)")
        }
        let finding = silentLeader.map { "\($0.name), as the other nodes say" }
        return Check(name: "leader", holds: finding != nil, finding: finding ?? "no node leads")
    }

    var quorum: Check {
        if let hungQuorum { return Check(name: "quorum", holds: false, finding: hungQuorum) }
        let counted = "\(workingVoters) of \(voters.count) voters work with a leader, \(majority) are needed"
        let finding =
            if !commits && !hasQuorum {
                "\(answeringVoters) of \(voters.count) voters answer, \(majority) are needed"
            } else if silentLeader != nil {
                "the leader does not answer here, but has a majority"
            } else {
                counted
            }
        return Check(name: "quorum", holds: commits, finding: finding)
    }

    /// Fails unless every member answers and follows the leader.
    var membership: Check {
        let silent = nodes.filter { $0.answer == nil }.map { "\($0.name) (\($0.trouble ?? "?"))" }
        var findings = silent.isEmpty ? [] : ["no answer: " + silent.joined(separator: ", ")]
        for node in nodes {
            if isRefusedAsCopy(node) {
                let refused = "\(node.name) is refused because its data directory was copied or put back"
                findings.append("\(refused): \(renewal(of: node))")
            } else if let finding = levelFinding(of: node) {
                findings.append("\(node.name) is refused (\(finding))")
            } else if commits, node.replica?.leader == 0 {
                findings.append("\(node.name) follows no leader")
            }
        }
        let finding = findings.isEmpty ? "all \(nodes.count) answer" : findings.joined(separator: "; ")
        return Check(name: "members", holds: findings.isEmpty, finding: finding)
    }

    /// What to do with a member whose data directory is of no more use.
    func renewal(of node: Node) -> String {
        // A change of the members needs a leader.
        guard voters.count(where: { !isRefusedAsCopy($0) }) >= majority else {
            return
                "too few voters are left: stop all nodes and copies, and run kho node recover on \(newestLog?.name ?? node.name), which has the newest log"
        }
        return node.isVoter
            ? "replace the node (kho member replace \(node.name) --by NEW)"
            : "replace the directory by an empty one (kho member add --learner \(node.member.admin))"
    }

    /// Fails if the addresses answer as different clusters, or as a former one.
    var oneCluster: Check {
        guard let objection = sightings.objection else {
            return Check(name: "cluster", holds: true, finding: "only cluster \(clusterID) answers")
        }
        let lines = ([objection.message] + objection.details).map(\.description)
        return Check(name: "cluster", holds: false, finding: lines.joined(separator: "; "))
    }
}
