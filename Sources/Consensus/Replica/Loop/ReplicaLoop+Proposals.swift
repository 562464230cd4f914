import Core
import Raft

/// Takes proposals to their positions in the log. From then on the apply lane holds their waiters.
///
/// Commands that were proposed together share their messages and their waiter. Each is an entry of its own, and is
/// taken or refused alone.
extension ReplicaLoop {
    /// The origin of a proposal that the core is about to answer.
    enum Asker {
        /// The group's command of this number.
        case member(Group, Int)
        case transfer(@Sendable (TransferResult) -> Void)
    }

    /// Commands at the leader, until each has its placement.
    final class Group {
        enum Origin {
            case local(ProposalCompletion)
            case remote(NodeID, id: UInt64)
        }

        let origin: Origin
        var placements: [Placement]
        var unplaced: Int

        init(of count: Int, from origin: Origin) {
            (self.origin, unplaced) = (origin, count)
            placements = Array(repeating: .failure(.notLeader), count: count)
        }
    }

    struct Forwarded {
        let leader: NodeID
        let count: Int
        let deadline: MonotonicTime
        let completion: ProposalCompletion

        func end(_ result: ProposalResult) { completion(Array(repeating: result, count: count)) }
    }

    func propose(_ payloads: [[UInt8]], _ completion: @escaping ProposalCompletion) {
        let status = core.status
        let patience = options.forwardMilliseconds + 2 * vitals.roundTripMilliseconds(to: status.leader)
        let group = Forwarded(
            leader: status.leader, count: payloads.count,
            deadline: host.now().adding(milliseconds: patience), completion: completion)
        guard payloads.allSatisfy({ $0.count <= Limits.entryPayloadBytes }) else {
            return group.end(.refused(.tooLarge))
        }
        // The outcome could not be told here. Another node can forward the command, unless this one is the only voter.
        guard !shortages.isStalled else { return group.end(.refused(status.role == .leader ? .diskFull : .notLeader)) }
        if status.role == .leader { return queue(payloads, from: .local(completion)) }
        guard status.leader != .none else { return group.end(.refused(.notLeader)) }
        let id = number()
        forwarded[id] = group
        // The leader that this node still believes in may be gone: nobody would ever answer, and nothing was done.
        if !context.trySend(.forward(id: id, payloads: payloads), to: status.leader) {
            forwarded.removeValue(forKey: id)?.end(.refused(.notLeader))
        }
    }

    /// Handles the leader's answer about forwarded commands.
    func hear(_ placements: [Placement], of id: UInt64) {
        guard let group = forwarded.removeValue(forKey: id) else { return }
        if placements.count == group.count { expect(placements, group.completion) } else { group.end(.unknown) }
    }

    func propose(_ membership: Membership, _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        flushProposals(always: true)
        if let refusal = refusal(of: membership) { return completion(.refused(refusal)) }
        let group = Group(of: 1, from: .local { completion($0[0]) })
        step(.proposeMembership(register(.member(group, 0)), membership))
    }

    func transferLeadership(to node: NodeID?, _ completion: @escaping @Sendable (TransferResult) -> Void) {
        flushProposals(always: true)
        step(.transferLeadership(register(.transfer(completion)), to: node))
    }

    func queue(_ payloads: [[UInt8]], from origin: Group.Origin) {
        let group = Group(of: payloads.count, from: origin)
        for (number, payload) in payloads.enumerated() {
            let proposal = Proposal(id: register(.member(group, number)), payload: payload)
            if shortages.refuses(space.need(of: payload)) {
                carryOut((proposal, .diskFull))
            } else if let decision = space.offer(proposal) {
                carryOut(decision)
            }
        }
    }

    private func carryOut(_ decision: SpaceGate.Decision) {
        guard let refusal = decision.refusal else { return proposals.append(decision.proposal) }
        if case let .member(group, number)? = askers.removeValue(forKey: decision.proposal.id) {
            place(number, of: group, .failure(refusal))
        }
    }

    private func register(_ asker: Asker) -> ProposalID {
        let id = ProposalID(number())
        askers[id] = asker
        return id
    }

    /// Passes the due proposals to the core. A node that is not the leader holds none back, since they are refused.
    ///
    /// - Parameter always: all that waits, before a change of who leads or votes that was asked for after it.
    func flushProposals(always: Bool = false) {
        guard installing == nil else { return }
        for decision in space.release() { carryOut(decision) }
        if proposals.due != nil { proposeBatch(always: always) }
        if proposals.due == nil, space.ask(at: core.status.lastIndex) {
            applyLane.measureSpace(at: core.status.lastIndex)
        }
    }

    private func proposeBatch(always: Bool) {
        let status = core.status
        let batch = proposals.take(
            at: host.now(), isSettled: status.commitIndex == status.lastIndex, always: always || status.role != .leader)
        guard !batch.isEmpty else { return }
        step(.propose(batch))
        space.place(through: core.status.lastIndex)
    }

    func expect(_ placements: [Placement], _ completion: @escaping ProposalCompletion) {
        guard placements.lastIndex != nil else { return completion(placements.results()) }
        let deadline = host.now().adding(milliseconds: options.proposalMilliseconds)
        applyLane.post(.expect(placements, deadline: deadline, completion))
    }

    func answer(_ id: ProposalID, _ position: LogPosition) {
        if case let .member(group, number)? = askers.removeValue(forKey: id) {
            place(number, of: group, .success(position))
        }
    }

    func refuse(_ id: ProposalID, _ refusal: Refusal) {
        switch askers.removeValue(forKey: id) {
        case let .member(group, number): place(number, of: group, .failure(ProposalRefusal(refusal)))
        case let .transfer(completion): completion(.refused(ProposalRefusal(refusal)))
        case nil: break
        }
    }

    private func place(_ number: Int, of group: Group, _ placement: Placement) {
        group.placements[number] = placement
        group.unplaced -= 1
        guard group.unplaced == 0 else { return }
        switch group.origin {
        case let .local(completion): expect(group.placements, completion)
        case let .remote(node, id): context.send(.placed(id: id, group.placements), to: node)
        }
    }

    /// Abandons forwarded commands whose outcome will never be reported.
    func giveUpForwarded(where isGiven: (Forwarded) -> Bool) {
        guard !forwarded.isEmpty else { return }
        for id in forwarded.filter({ isGiven($0.value) }).keys.sorted() {
            forwarded.removeValue(forKey: id)?.end(.unknown)
        }
    }
}
