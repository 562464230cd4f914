import AdminWire
import Console
import KhoClient
import Localization

/// Whether a node's state may be replaced. Nothing takes back the mark that a state is damaged.
extension ClusterStatus {
    /// Whether every member answers and has marked its state, so that no rebuild can end.
    var isEveryStateDamaged: Bool { nodes.allSatisfy { $0.replica != nil && $0.answer?.damage != nil } }

    /// Throws unless another member can send this one a state, and that fits on its disk. A state that is marked
    /// already has nothing to lose.
    package func checkRebuild(of name: String) throws(CommandError) {
        let node = try member(name)
        if let refusal = refusal(ofDirectoryOf: node) { throw refusal }
        guard !isEveryStateDamaged else {
            throw CommandError(
                ErrorCode.refused.rawValue, "the state of every member is damaged, so none can be rebuilt",
                remedy: "keep the data directories, and go back to a backup with kho node restore")
        }
        guard node.answer?.damage == nil else { return }
        if let obstacle = node.replica?.space.obstacle(toRebuilding: name) {
            throw CommandError(
                ErrorCode.refused.rawValue, .relayed(obstacle),
                remedy: "free disk space (df -h shows it), then repeat the command")
        }
        let others = nodes.filter { $0.member.node != node.member.node }
        let obstacles = others.compactMap { other in
            obstacle(toCopying: other, to: node).map { Message("\(other.name): \($0)") }
        }
        guard obstacles.count == others.count else { return }
        throw CommandError(
            ErrorCode.refused.rawValue,
            "no other member can send an intact state, so \(name) may have the last copy of the records",
            details: obstacles,
            remedy: others.isEmpty
                ? "kho member add to add a node, or kho node restore to go back to a backup"
                : "start khod on the other nodes; if they are lost, kho node backup \(name) FILE, then kho node recover"
        )
    }

    /// Why the member cannot take part with the data directory that it has; no new state and no vote changes that.
    package func refusal(ofDirectoryOf node: Node) -> CommandError? {
        if isRefusedAsCopy(node) {
            return CommandError(
                ErrorCode.refused.rawValue, "\(node.name) is refused because its data directory was copied or put back",
                remedy: .relayed(renewal(of: node)))
        }
        guard node.hasEmptyDirectory else { return nil }
        return CommandError(
            ErrorCode.refused.rawValue, "\(node.name) has an empty data directory",
            remedy: node.isVoter
                ? "mount its disk and restart khod; if its data is lost, kho member replace \(node.name) --by NEW"
                : "mount its disk and restart khod; if it is new or its data is lost, kho member add --learner \(node.member.admin)"
        )
    }

    /// A node takes only a state that is as new as its own. A source that follows the leader's log gets there.
    private func obstacle(toCopying source: Node, to node: Node) -> Message? {
        if let trouble = source.trouble { return .relayed(trouble) }
        guard source.answer?.isSound == true else { return "its state is damaged" }
        guard lag(of: source) > lag(of: node) else { return nil }
        let follows = follower(source).map { $0.isActive && $0.state != "snapshot" } == true
        let catchesUp = hasQuorum && (follows || source.member.node == leader?.member.node)
        return catchesUp ? nil : "its state is older, and it does not follow a leader"
    }
}
