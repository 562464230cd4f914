import AdminWire
import Console
import Core
import KhoClient
import Localization

/// Whether nodes may restart one after the other, and whose turn it is.
extension ClusterStatus {
    /// Why a voter that restarts now could stop writes: who does not follow the leader. Empty if all do.
    var missingVoters: [String] { (leader == nil ? ["no node leads"] : []) + voters.compactMap(absence) }

    /// Why this voter does not follow the leader; nil if it does, or if no node leads.
    func absence(of voter: Node) -> String? {
        if let trouble = voter.trouble { return "\(voter.name): \(trouble)" }
        if voter.replica?.hungSyncMilliseconds != nil { return "\(voter.name): \("its disk hangs")" }
        guard let leader, voter.name != leader.name else { return nil }
        guard follower(voter)?.isActive == true else { return "\(voter.name) does not answer the leader" }
        let lag = lag(of: voter)
        return lag > Self.lagEntries ? "\(voter.name) is \(HumanText.grouped(lag)) entries behind" : nil
    }

    /// Throws unless every voter follows.
    func checkVotersFollow() throws(CommandError) {
        guard !missingVoters.isEmpty else { return }
        throw .checkFailed(
            "not every voter follows, so no node may stop", details: missingVoters.map(Message.relayed),
            remedy: "kho cluster health")
    }

    /// Throws if a voter other than `expected` has started since an earlier status. Two commands that wait for the same
    /// voter would go on in the same moment, each with another one.
    func checkNoVoterStarted(since earlier: ClusterStatus, but expected: String?) throws(CommandError) {
        for voter in voters where voter.name != expected {
            guard let before = try? earlier.member(voter.name).identity, before.starts != voter.identity?.starts
            else { continue }
            throw .checkFailed("\(voter.name) has restarted meanwhile, and not by this command", remedy: Self.whoElse)
        }
    }

    /// Throws if the restart of a voter other than `own` is reserved or ordered.
    func checkNoVoterReserved(but own: String?) throws(CommandError) {
        guard let voter = voters.first(where: { $0.name != own && $0.replica?.isAboutToRestart == true })
        else { return }
        throw .checkFailed("another command is about to restart \(voter.name)", remedy: Self.whoElse)
    }

    /// The remedy when another command restarts nodes.
    static let whoElse: Message = "kho audit --since 1h shows who else restarts nodes; wait until that has ended"

    /// Throws unless every node agrees to a restart.
    ///
    /// - Parameter answers: to a dry run, in the order of the nodes.
    static func checkRestart(of nodes: [Node], answers: [Result<RestartAnswer, KhoError>]) throws(CommandError) {
        let refusals = zip(nodes, answers).compactMap { refusal(of: $0, $1) }
        guard let cause = refusals.map(\.cause).max() else { return }
        throw .checkFailed(
            "not every node can be restarted", details: refusals.map { .relayed($0.text) }, remedy: cause.remedy)
    }

    /// Why a node is not restarted. Of several causes the last one here decides the remedy, since a restart by hand
    /// does harm if another voter is down or the node does not start again.
    private enum Cause: Comparable {
        case needsRestartByHand, silent, cannotStart

        var remedy: Message {
            switch self {
            case .needsRestartByHand: ServiceAdvice.current.restart
            case .silent:
                "kho audit --since 1h shows whether another restart is running; wait until that has ended, or start the nodes that are down, or name the others: kho cluster restart NODE…"
            case .cannotStart:
                "correct the files on these nodes until khod --check finds no error, then repeat the command"
            }
        }
    }

    private static func refusal(
        of node: Node, _ answer: Result<RestartAnswer, KhoError>
    ) -> (text: String, cause: Cause)? {
        if case .failure(.node(let wire)) = answer, wire.path == RestartRequest.startCheckPath {
            return ("\(node.name): \(wire.detail)", .cannotStart)
        }
        guard case .failure(let error) = answer else { return nil }
        var cause = Cause.silent
        if case .node(let wire) = error {
            // A node that starts or stops answers too, but only that it cannot serve.
            if ![.unavailable, .sessionEnded].contains(wire.errorClass) { cause = .needsRestartByHand }
            if !wire.detail.isEmpty { return ("\(node.name): \(wire.detail)", cause) }
        }
        return ("\(node.name): \(node.trouble ?? CommandError(error).headline.description)", cause)
    }

    /// The member that restarts next: query nodes first, then learners, then voters, and the leader last.
    func next(of names: [String]) -> Node? {
        func turn(_ node: Node) -> Int { node.name == leader?.name ? 3 : node.isVoter ? 2 : node.servesClients ? 0 : 1 }
        return nodes.filter { names.contains($0.name) }.min { turn($0) < turn($1) }
    }

    /// Whether no other query node answers meanwhile, so that clients wait.
    func isOnlyQueryNode(_ node: Node) -> Bool {
        node.servesClients && !nodes.contains { $0.name != node.name && canServe($0) && $0.replica?.isDraining != true }
    }
}
