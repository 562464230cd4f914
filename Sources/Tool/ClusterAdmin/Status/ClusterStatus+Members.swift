import Console
import Core
import KhoClient
import Localization

/// Why a change of the members, or of their roles, is not made.
package struct Obstacle: Error {
    enum Kind {
        /// The command names the wrong member. A node would answer with this code.
        case mistake(ErrorCode)
        /// The obstacle stays until somebody acts.
        case lasting
        /// The obstacle may pass, as during an election or while a node catches up.
        case passing
    }

    var kind: Kind
    var error: CommandError

    fileprivate static func mistake(_ code: ErrorCode, _ message: Message, remedy: Message) -> Obstacle {
        Obstacle(kind: .mistake(code), error: .usage(message, remedy: remedy))
    }

    fileprivate static func refused(_ kind: Kind, _ message: Message, _ details: [Message] = [], remedy: Message)
        -> Obstacle
    {
        Obstacle(kind: kind, error: CommandError(ErrorCode.refused.rawValue, message, details: details, remedy: remedy))
    }

    fileprivate static func unavailable(_ kind: Kind, _ message: Message, remedy: Message) -> Obstacle {
        Obstacle(
            kind: kind,
            error: CommandError(ErrorCode.unavailable.rawValue, message, remedy: remedy, status: .unreachable))
    }
}

/// What is checked before the members change. The leader checks the quorum again when it makes the change.
extension ClusterStatus {
    /// Throws unless the member is a voter, or a storage node that has caught up.
    package func checkPromotion(of name: String) throws(Obstacle) {
        let node = try named(name)
        if let refusal = refusal(ofDirectoryOf: node) { throw Obstacle(kind: .lasting, error: refusal) }
        guard !node.isVoter else { return }
        try checkMayVote(node)
        try checkLeader()
        try checkCaughtUp(node)
    }

    /// What to say of a member that has its vote already, and cannot use it.
    package func warning(ofPromoting node: Node) -> Message? {
        guard node.isVoter, !takesPart(node), let reason = unfitness(of: node) else { return nil }
        return "\(node.name) cannot vote: \(reason)"
    }

    /// Whether the member leads, and another voter can take over.
    package func canHandOver(_ name: String) -> Bool {
        leader?.name == name && successors.contains { unfitness(of: $0) == nil }
    }

    /// Throws unless the other voters keep a working majority and an intact state.
    package func checkRemoval(of name: String) throws(Obstacle) {
        let node = try named(name)
        let others = voters.filter { $0.name != node.name }
        guard !others.isEmpty else {
            throw .mistake(.refused, "\(name) is the only voter", remedy: "kho member add and kho member promote first")
        }
        try checkLeader()
        try checkRemaining(others, without: node)
    }

    /// Throws unless the successor can take over this voter's vote.
    package func checkReplacement(of name: String, by successor: String) throws(Obstacle) {
        if (try? member(name)) == nil, (try? member(successor))?.isVoter == true {
            var obstacle = unknown(name)
            obstacle.error.details = ["\(successor) is a voter: if it has replaced \(name), nothing is left to do"]
            throw obstacle
        }
        let (old, new) = (try named(name), try named(successor))
        guard old.isVoter else {
            throw .mistake(
                .refused, "\(name) is not a voter",
                remedy: new.isVoter ? "kho member replace \(successor) --by \(name)" : "kho member remove \(name)")
        }
        guard !new.isVoter else {
            throw .mistake(.refused, "\(successor) is already a voter", remedy: "kho member list")
        }
        try checkMayVote(new)
        try checkLeader()
        try checkCaughtUp(new)
        try checkRemaining(voters.filter { $0.name != old.name } + [new], without: old)
    }

    /// - Parameter name: nil for the most suitable voter.
    package func checkTransfer(to name: String?) throws(Obstacle) {
        guard let name else {
            try checkLeader()
            guard successors.isEmpty else { return }
            throw .refused(.lasting, "no other voter can take over", absences(of: voters), remedy: "kho cluster status")
        }
        let node = try named(name)
        guard node.isVoter else { throw .refused(.lasting, "\(name) is not a voter", remedy: "kho member list") }
        guard node.replica?.isDraining != true else {
            let message: Message = "\(name) is draining, and would hand leadership back at once"
            throw Obstacle(kind: .lasting, error: .usage(message, remedy: "kho node resume \(name)"))
        }
        try checkLeader()
        guard node.name != leader?.name, let reason = unfitness(of: node) else { return }
        throw .refused(.lasting, "\(name) cannot lead: \(reason)", remedy: "kho cluster health")
    }

    /// Throws if the node leads and must go on leading. Returns a warning if stopping it would end the quorum.
    func checkDrain(of node: Node) throws(CommandError) -> Message? {
        if node.name == leader?.name, successors.isEmpty {
            throw .checkFailed(
                "\(node.name) is still the leader: no other voter can take over", details: absences(of: voters),
                remedy: "kho cluster status")
        }
        guard node.isVoter, leader != nil, canWrite(node), workingVoters <= majority else { return nil }
        return "do not stop \(node.name) now: without it the cluster has no quorum"
    }

    /// Throws if the leader does not hear a member that is not left out: only a member can say which levels it knows.
    package func checkAllAreHeard(without: [String]) throws(Obstacle) {
        try checkLeader()
        guard let node = nodes.first(where: { !takesPart($0) && !without.contains($0.name) }) else { return }
        throw .unavailable(
            node.answer == nil ? .lasting : .passing,
            "\(node.name) does not answer, so its supported levels are unknown: start it, remove it, or leave it out (--without \(node.name))",
            remedy: "kho cluster status")
    }

    /// Throws if a context would name no member any more.
    ///
    /// - Parameters:
    ///   - addresses: the context's administration addresses.
    ///   - successor: a learner that gets the member's vote.
    package func checkContext(
        _ context: String, _ addresses: [Endpoint], without name: String, successor: String? = nil
    ) throws(Obstacle) {
        let named = nodes.filter { node in
            node.endpoint.map(addresses.contains) == true
                || sightings.all.contains { $0.node == node.name && addresses.contains($0.address) }
        }
        guard named.map(\.name) == [name] else { return }
        let next = nodes.filter { $0.name != name && ($0.isVoter || $0.name == successor) }.map(\.member.admin)
        throw .refused(
            .lasting, "\(name) is the only member that context \(context) names",
            remedy:
                "kho context add \(context) --admin-endpoints \(shell: next.joined(separator: ",")), then repeat the command"
        )
    }

    // MARK: What they share

    private func named(_ name: String) throws(Obstacle) -> Node {
        guard let node = try? member(name) else { throw unknown(name) }
        return node
    }

    private func unknown(_ name: String) -> Obstacle { Obstacle(kind: .mistake(.notFound), error: noMember(name)) }

    private func checkMayVote(_ node: Node) throws(Obstacle) {
        guard node.servesClients else { return }
        throw .mistake(.refused, "\(node.name) is a query node; only storage nodes vote", remedy: "kho member list")
    }

    private func checkLeader() throws(Obstacle) {
        guard leader == nil || !commits else { return }
        throw Obstacle(kind: hasQuorum ? .passing : .lasting, error: explanation(of: CommandError(.timedOut)))
    }

    private func checkCaughtUp(_ node: Node) throws(Obstacle) {
        if let reason = unfitness(of: node) {
            let kind: Obstacle.Kind =
                node.answer == nil || isRefusedAsCopy(node) || lacksLevel(node) ? .lasting : .passing
            throw .unavailable(kind, "\(node.name) cannot vote: \(reason)", remedy: "kho cluster health")
        }
        guard let follower = follower(node), let committed = leader?.replica?.commitIndex else { return }
        guard follower.state != "replicate" || follower.matchIndex + Int64(Limits.promotionEntries) < committed else {
            return
        }
        throw .unavailable(
            .passing, "\(node.name) has not caught up yet",
            remedy: "repeat the command with --timeout 10m to wait for it")
    }

    /// The voters after a change must have a working majority, and an intact state.
    private func checkRemaining(_ remaining: [Node], without node: Node) throws(Obstacle) {
        let working = remaining.filter(canWrite)
        guard working.count > remaining.count / 2 else {
            throw .refused(
                .lasting,
                "without \(node.name) only \(working.count) of \(remaining.count) voters work, which is no majority",
                absences(of: remaining),
                remedy: "kho cluster health; first start, replace or remove the voters that are down")
        }
        if let leader, leader.answer?.damage != nil {
            throw .unavailable(
                .passing,
                "the state of the leader \(leader.name) is damaged, and \(node.name) may have the last intact one",
                remedy: "kho cluster status, and repeat the command when the state is rebuilt")
        }
        guard !working.contains(where: { $0.answer?.damage == nil }) else { return }
        throw .refused(
            .passing, "\(node.name) may have the last intact state", absences(of: remaining),
            remedy: "kho cluster status, and repeat the command when the state is rebuilt")
    }

    /// Voters that could lead in place of the leader.
    private var successors: [Node] {
        voters.filter { $0.name != leader?.name && canWrite($0) && $0.replica?.isDraining != true }
    }

    /// Why the cluster cannot count on the node; nil if it can.
    private func unfitness(of node: Node) -> Message? {
        if isRefusedAsCopy(node) { return "its data directory was copied or put back" }
        if let finding = levelFinding(of: node) { return finding }
        guard takesPart(node) else { return node.trouble.map(Message.relayed) ?? "it does not answer the leader" }
        guard canWrite(node) else { return "its disk hangs" }
        return node.answer?.damage == nil ? nil : "its state is damaged"
    }

    private func absences(of nodes: [Node]) -> [Message] {
        nodes.compactMap { node in
            let reason: Message? = unfitness(of: node) ?? (node.replica?.isDraining == true ? "it is drained" : nil)
            return reason.map { Message("\(node.name): \($0)") }
        }
    }
}

extension Administration {
    /// How long a change of the members may take, and how long an obstacle gets to pass.
    package static let memberPatience = Duration.seconds(15)

    /// Polls the cluster until `check` finds no obstacle, or one that will not pass in time.
    ///
    /// - Parameter isConfirmed: whether the change would be sent. A mistake then ends with the number and the exit
    ///   status of the node's refusal, and otherwise as wrong usage.
    package func status(
        isConfirmed: Bool = true, passing check: (ClusterStatus) throws(Obstacle) -> Void
    ) async throws(CommandError) -> ClusterStatus {
        let end = self.end(atLeast: Self.memberPatience)
        while true {
            let status = try await ClusterStatus.take(self)
            try status.checkOneCluster()
            do throws(Obstacle) {
                try check(status)
                return status
            } catch {
                var refusal = error.error
                switch error.kind {
                case .passing where ContinuousClock.now < end: try? await Task.sleep(for: .milliseconds(200))
                case .mistake(let code) where isConfirmed:
                    refusal.number = code.rawValue
                    refusal.status = CommandError.status(of: WireError(code, path: "name"))
                    throw refusal
                default: throw refusal
                }
            }
        }
    }
}
