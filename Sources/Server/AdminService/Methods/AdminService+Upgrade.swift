import AdminWire
import Core
import Replica
import Store
import Threads

extension AdminService {
    /// Raises the level of the cluster, which nothing lowers again. Without a level to the
    /// newest that this node knows. Refused while a member does not know it: the others do not admit such a node
    /// afterwards. A member that does not answer must be named in `without`, which must leave a majority of the voters.
    func upgrade(_ request: UpgradeRequest, _ caller: AdminCaller) async throws(Failure) -> UpgradeAnswer {
        let stack = try stack()
        let actor = try administrator(caller, try view(stack) { view throws(StoreError) in view.catalogue })
        let status: ReplicaStatus = await stack.replica.currentStatus()
        // Only the leader knows which members answer.
        guard status.raft.role == .leader else { throw Failure(refusal: .notLeader) }
        let known = runtime.configuration.knownLevel
        let wanted = request.level.map { Level(rawValue: UInt16(clamping: $0)) } ?? known
        guard wanted <= known else {
            throw Failure(
                .refused, path: "level",
                "\(runtime.identity.name) knows levels up to \(known); install a newer khod on every node first")
        }
        let (membership, without) = (status.membership, request.without ?? [])
        var left = 0
        for member in membership.members {
            let isLeftOut = without.contains { $0.utf8.elementsEqual(member.name.utf8) }
            try expect(member, toKnow: wanted, mayBeDown: isLeftOut, stack, status)
            if !isLeftOut, membership.voters.contains(member.id) { left += 1 }
        }
        guard left > membership.voters.count / 2 else {
            throw Failure(
                .refused,
                "--without leaves \(left) of \(membership.voters.count) voters, which is no majority; "
                    + "start these voters with the new khod, then repeat the command without their names")
        }
        try await expectMigration(to: wanted, without: without, stack, status)
        return try await propose(.level(wanted, actor: actor.id), stack).answer()
    }

    /// Refuses a level whose migration would meet damage in this node's state, or for which a member lacks space.
    private func expectMigration(
        to level: Level, without: [String], _ stack: any AdministeredStack, _ status: ReplicaStatus
    ) async throws(Failure) {
        let checked: Result<Int, Failure> = await Blocking.run {
            Result { () throws(Failure) in
                try view(stack) { view throws(StoreError) in try view.bytesNeeded(toRaiseTo: level) }
            }
        }
        let needed: Int = try checked.get()
        guard needed > 0 else { return }
        for member in status.membership.members {
            guard let growth = status.growthBytes[member.id] else {
                if without.contains(where: { $0.utf8.elementsEqual(member.name.utf8) }) { continue }
                throw Failure(
                    .unavailable, "\(member.name) has not reported its free space", retryAfterMilliseconds: 200)
            }
            guard needed > growth else { continue }
            throw Failure(
                .lowSpace,
                "level \(level) needs \(needed >> 20 + 1) MiB on every node, which \(member.name) lacks: "
                    + "free disk space, or raise [storage] map_size")
        }
    }

    private func expect(
        _ member: Membership.Member, toKnow level: Level, mayBeDown: Bool, _ stack: any AdministeredStack,
        _ status: ReplicaStatus
    ) throws(Failure) {
        let isHere = member.id == stack.place.node || status.followers.contains { $0.id == member.id && $0.isActive }
        guard isHere, let known = stack.levelKnown(by: member.id) else {
            if mayBeDown { return }
            throw Failure(
                .unavailable,
                "\(member.name) does not answer, so its supported levels are unknown: start it, remove it, "
                    + "or leave it out (--without \(member.name))", retryAfterMilliseconds: 200)
        }
        guard known >= level else { throw Failure(.refused, Self.tooOld(member.name, known: known, for: level)) }
    }

    static func tooOld(_ name: String, known: Level, for level: Level) -> String {
        "\(name) knows levels up to \(known), not level \(level); install khod \(level.release ?? Version.current) or later there"
    }
}
