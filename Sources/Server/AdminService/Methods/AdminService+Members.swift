import AdminWire
import Core
import Replica

extension AdminService {
    // MARK: Changing who votes

    // Each of these answers once the change is in force and, if voters changed, the joint membership that leads there is past. Only the leader can.

    /// Gives a learner that has caught up a vote. Of one that votes already, nothing changes.
    func promoteMember(_ request: MemberRequest, _ caller: AdminCaller) async throws(Failure) -> MembersAnswer {
        let name = request.name
        return try await changeMembership { membership throws(Failure) in
            let member = try Self.member(name, membership)
            if membership.isVoter(member.id) { return nil }
            try Self.checkMayVote(member, path: "name")
            return membership.promoting(member.id)
        }
    }

    /// Takes a member out of the cluster. Its number is never given again, and its data directory is refused from then on.
    func removeMember(_ request: MemberRequest, _ caller: AdminCaller) async throws(Failure) -> MembersAnswer {
        let name = request.name
        return try await changeMembership(isMarked: request.isMarked) { membership throws(Failure) in
            let member = try Self.member(name, membership)
            guard membership.voters != [member.id] else { throw Failure(.refused, path: "name", "\(name) is the only voter") }
            return membership.removing(member.id)
        }
    }

    /// Takes a voter out and gives a learner its vote, in one change.
    func replaceMember(_ request: ReplaceMemberRequest, _ caller: AdminCaller) async throws(Failure) -> MembersAnswer {
        let (name, by) = (request.name, request.by)
        return try await changeMembership { membership throws(Failure) in
            let (old, new) = (try Self.member(name, membership), try Self.member(by, membership))
            guard membership.isVoter(old.id) else { throw Failure(.refused, path: "name", "\(name) is not a voter; remove it with `kho member remove`") }
            guard !membership.isVoter(new.id) else { throw Failure(.refused, path: "by", "\(by) is already a voter") }
            try Self.checkMayVote(new, path: "by")
            return membership.replacing(old.id, with: new.id)
        }
    }

    /// Has the leader hand over, to the named voter or to the most suitable one.
    func transferLeadership(_ request: TransferRequest, _ caller: AdminCaller) async throws(Failure) -> TransferAnswer {
        let stack = try stack()
        let replica = stack.replica
        let membership = replica.membership
        var target: NodeID?
        if let name = request.name { target = try Self.member(name, membership).id }
        if target == stack.place.node, replica.raftStatus.role == .leader { return Self.leader(stack.place.node, membership) }
        if let target, let name = request.name, replica.wrongClocks.contains(target) {
            throw Failure(.refused, "a majority of the voters contradicts the clock of \(name): correct it first")
        }
        let result: TransferResult = await withCheckedContinuation { continuation in
            replica.transferLeadership(to: target) { continuation.resume(returning: $0) }
        }
        switch result {
        case let .leads(leader): return Self.leader(leader, membership)
        case let .refused(refusal): throw Failure(refusal: refusal)
        }
    }

    /// Tells this node not to lead as long as others can, or to again. If asked to, it sends its clients to other query nodes meanwhile: only who asks
    /// knows whether there are any. Until its next start.
    func drain(_ request: DrainRequest, _ caller: AdminCaller) async throws(Failure) -> DrainAnswer {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        if request.isOn {
            if request.sendsClientsAway == true {
                await stack.query?.drain()
                runtime.note(sendsClientsAway: true)
            }
        } else {
            do { try await stack.query?.resume() } catch {
                throw Failure(.unavailable, "the node cannot listen for clients again: \(error)", retryAfterMilliseconds: 1_000)
            }
            runtime.note(sendsClientsAway: false)
        }
        stack.replica.drain(request.isOn)
        return DrainAnswer(name: runtime.identity.name, isDraining: request.isOn)
    }

    /// Takes the node's state out of service until it is rebuilt from another node's. Works without a quorum; the rebuilding needs another node.
    func rebuild(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> RebuildAnswer {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        if stack.replica.damage == nil,
            let obstacle = await runtime.replicaStatus()?.space.obstacle(toRebuilding: runtime.identity.name)
        {
            throw Failure(.refused, obstacle)
        }
        guard stack.replica.rebuild(because: "an administrator had it rebuilt") else {
            throw Failure(.refused, "the cluster has no other node to rebuild it from")
        }
        return RebuildAnswer(name: runtime.identity.name, damage: stack.replica.damage)
    }

    // MARK: What they share

    private static func member(_ name: String, _ membership: Membership) throws(Failure) -> Membership.Member {
        guard let member = membership.members.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else {
            throw Failure(.notFound, path: "name", "there is no member \(name); the members are \(membership.members.map(\.name).joined(separator: ", "))")
        }
        return member
    }

    /// A query node serves clients: as a voter, or the leader, it would have every write of the cluster wait for them.
    private static func checkMayVote(_ member: Membership.Member, path: String) throws(Failure) {
        guard member.clientAddress.isEmpty else { throw Failure(.refused, path: path, "\(member.name) is a query node; only storage nodes vote") }
    }

    private static func leader(_ id: NodeID, _ membership: Membership) -> TransferAnswer {
        TransferAnswer(leader: membership.member(id)?.name ?? "#\(id.rawValue)", node: Int64(id.rawValue))
    }

    /// How long a change may take from its first entry to its last, and how often that is looked at.
    private static let settlingMilliseconds: UInt64 = 10_000
    private static let lookMilliseconds = 10

    /// Proposes what `make` makes of the membership in force, nil for no change, and waits until it is settled.
    func changeMembership(
        isMarked: Bool = false, _ make: (Membership) throws(Failure) -> Membership?
    ) async throws(Failure) -> MembersAnswer {
        let stack = try stack()
        let replica = stack.replica
        var index: Int64?
        if let next = try make(replica.membership) {
            index = try await propose(next, isMarked: isMarked, stack).index
            let end = MonotonicTime.now().adding(milliseconds: Self.settlingMilliseconds)
            while replica.membership.isJoint {
                guard MonotonicTime.now() < end else {
                    throw Failure(.outcomeUnknown, "the change is in progress, and the leader will complete it; `kho member list` shows the result")
                }
                do { try await Task.sleep(for: .milliseconds(Self.lookMilliseconds)) } catch { break }
            }
        }
        return MembersAnswer(members: replica.membership.listed, index: index)
    }
}
