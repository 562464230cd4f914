import Core
import Raft

/// A proposal's way to its place in the log. From there on the apply lane has who waits for it.
extension ReplicaLoop {
    /// Who asked for what the core is about to answer.
    enum Asker {
        case local(@Sendable (ProposalResult) -> Void)
        case transfer(@Sendable (TransferResult) -> Void)
        case remote(NodeID, id: UInt64)
    }

    struct Forwarded {
        let leader: NodeID
        let deadline: MonotonicTime
        let completion: @Sendable (ProposalResult) -> Void
    }

    func propose(_ payload: [UInt8], _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        guard payload.count <= Limits.entryPayloadBytes else { return completion(.refused(.tooLarge)) }
        let status = core.status
        if status.role == .leader {
            guard !isRefusedForSpace(payload) else { return completion(.refused(.diskFull)) }
            return queue(payload, .local(completion))
        }
        guard status.leader != .none else { return completion(.refused(.notLeader)) }
        let id = number()
        forwarded[id] = Forwarded(
            leader: status.leader, deadline: host.now().adding(milliseconds: options.forwardMilliseconds),
            completion: completion)
        // The leader that this node still believes in may be gone: nobody would ever answer, and nothing was done.
        guard context.trySend(.forward(id: id, payload: payload), to: status.leader) else {
            forwarded.removeValue(forKey: id)?.completion(.refused(.notLeader))
            return
        }
    }

    func propose(_ payload: [UInt8], forwardedBy node: NodeID, as id: UInt64) {
        guard !isRefusedForSpace(payload) else { return context.send(.forwardRefused(id: id, .diskFull), to: node) }
        queue(payload, .remote(node, id: id))
    }

    func propose(_ membership: Membership, _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        flushProposals(always: true)
        if let refusal = refusal(of: membership) { return completion(.refused(refusal)) }
        step(.proposeMembership(register(.local(completion)), membership))
    }

    func transferLeadership(to node: NodeID?, _ completion: @escaping @Sendable (TransferResult) -> Void) {
        flushProposals(always: true)
        step(.transferLeadership(register(.transfer(completion)), to: node))
    }

    private func queue(_ payload: [UInt8], _ asker: Asker) {
        proposals.append(Proposal(id: register(asker), payload: payload))
    }

    private func register(_ asker: Asker) -> ProposalID {
        let id = ProposalID(number())
        askers[id] = asker
        return id
    }

    /// Gives the core what is due. Who does not lead keeps nothing back: it is refused.
    ///
    /// - Parameter always: all that waits, before a change of who leads or votes that was asked for after it.
    func flushProposals(always: Bool = false) {
        guard installing == nil else { return }
        guard proposals.due != nil else { return }
        let status = core.status
        let batch = proposals.take(
            at: host.now(), isSettled: status.commitIndex == status.lastIndex, always: always || status.role != .leader)
        if !batch.isEmpty { step(.propose(batch)) }
    }

    func expect(_ position: LogPosition, _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        let deadline = host.now().adding(milliseconds: options.proposalMilliseconds)
        applyLane.post(.expect(position, deadline: deadline, completion))
    }

    func answer(_ id: ProposalID, _ position: LogPosition) {
        switch askers.removeValue(forKey: id) {
        case let .local(completion): expect(position, completion)
        case let .remote(node, id): context.send(.forwardAccepted(id: id, position), to: node)
        case .transfer, nil: break
        }
    }

    func refuse(_ id: ProposalID, _ refusal: Refusal) {
        switch askers.removeValue(forKey: id) {
        case let .local(completion): completion(.refused(ProposalRefusal(refusal)))
        case let .remote(node, id): context.send(.forwardRefused(id: id, ProposalRefusal(refusal)), to: node)
        case let .transfer(completion): completion(.refused(ProposalRefusal(refusal)))
        case nil: break
        }
    }

    /// What became of these commands nobody will say.
    func giveUpForwarded(where isGiven: (Forwarded) -> Bool) {
        guard !forwarded.isEmpty else { return }
        for id in forwarded.filter({ isGiven($0.value) }).keys.sorted() {
            forwarded.removeValue(forKey: id)?.completion(.unknown)
        }
    }
}
