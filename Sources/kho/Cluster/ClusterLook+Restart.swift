import Console
import Core
import KhoClient

/// Whether nodes may restart one after the other, and whose turn it is.
extension ClusterLook {
    /// Why a voter that restarts now could stop writes: who does not follow the leader. Empty if all do.
    var missingVoters: [String] {
        guard let leader else { return ["no node leads"] }
        return voters.compactMap { voter in
            if let trouble = voter.trouble { return "\(voter.name): \(trouble)" }
            guard voter.name != leader.name else { return nil }
            guard follower(voter)?.isActive == true else { return "\(voter.name) does not answer the leader" }
            let lag = lag(of: voter)
            return lag > Self.lagEntries ? "\(voter.name) is \(HumanText.grouped(lag)) entries behind" : nil
        }
    }

    /// Of these members the one that restarts next: query nodes first, then learners, then voters, and the leader last.
    func next(of names: [String]) -> Node? {
        func turn(_ node: Node) -> Int { node.name == leader?.name ? 3 : node.isVoter ? 2 : node.servesClients ? 0 : 1 }
        return nodes.filter { names.contains($0.name) }.min { turn($0) < turn($1) }
    }

    /// Whether no other query node answers meanwhile, so that clients wait.
    func isOnlyQueryNode(_ node: Node) -> Bool {
        func takesClients(_ other: Node) -> Bool {
            guard other.servesClients, let answer = other.answer else { return false }
            return answer.replica?.isDraining != true && answer.damage == nil
        }
        return node.servesClients && !nodes.contains { $0.name != node.name && takesClients($0) }
    }
}
