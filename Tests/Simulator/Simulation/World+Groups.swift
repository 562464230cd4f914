import Core
import Raft
import Replica

/// Commands that a node is about to propose together, as a client loop does with the writes of one turn.
final class Gathering {
    struct Member {
        let client: Int
        let step: UInt64
        let payload: [UInt8]
    }

    let node: SimulatedNode
    let life: Int
    var members: [Member]

    init(_ first: Member, at node: SimulatedNode) {
        self.node = node
        life = node.life
        members = [first]
    }
}

/// What a world with `usesGroups` keeps.
struct Groups {
    /// Draws of its own, so that other worlds do not depend on them.
    var dice: Dice
    var open: [Gathering] = []
    /// For each command, the attempts that were neither refused nor applied.
    var attempts: [[UInt8]: Int] = [:]
    /// Commands that another one follows in their group.
    var inner: Set<[UInt8]> = []

    init(seed: UInt64) { dice = Dice(seed: seed ^ 0x6209) }
}

extension World {
    /// Adds the command to a group: mostly to one that any node is gathering, since clients are few.
    func gather(_ member: Gathering.Member, at node: SimulatedNode) {
        let own = groups.open.first { $0.node === node && $0.life == node.life }
        let other = groups.dice.permille(800) ? groups.open.last : nil
        if let gathering = own ?? other { return gathering.members.append(member) }
        let gathering = Gathering(member, at: node)
        groups.open.append(gathering)
        queue.push(.gathered(gathering), at: time + groups.dice.within(0...20_000_000))
    }

    func propose(_ gathering: Gathering) {
        groups.open.removeAll { $0 === gathering }
        let (node, members) = (gathering.node, gathering.members)
        guard let replica = node.replica, node.life == gathering.life else { return }
        guard node.pausedUntil <= time else { return queue.push(.gathered(gathering), at: node.pausedUntil) }
        trace.mix(UInt64(members.count) << 8 | 0xC7)
        trace.line("\(moment) \(node.id) proposes for the clients \(members.map(\.client))")
        if members.count > 1 { counts.groups += 1 }
        for member in members { groups.attempts[member.payload, default: 0] += 1 }
        for member in members.dropLast() { groups.inner.insert(member.payload) }
        replica.propose(together: members.map(\.payload)) { [unowned self, unowned node] results in
            for (member, result) in zip(members, results) {
                answered(member.client, member.step, node, member.payload, result)
            }
            check(results, of: members, at: node)
        }
    }

    /// Sometimes cuts a leader off from the voters when one of them has received half a group. Partitions at random
    /// moments hardly ever hit that one.
    func cutGroup(in bytes: [UInt8], from leader: SimulatedNode, to receiver: SimulatedNode) {
        guard settings.usesGroups, settings.faults.contains(.partition), !isCalm, receiver.isVoterAtFirst,
            bytes.first == Self.raftKind, groups.dice.permille(50),
            case .append(_, let entries, _)? = (try? RaftMessage(decoding: Array(bytes[1...])))?.body,
            let last = entries.last, groups.inner.contains(last.payload)
        else { return }
        trace.line("\(moment) \(leader.id) is cut off from the voters in the middle of a group")
        counts.partitions += 1
        for voter in nodes where voter.isVoterAtFirst && voter !== leader { network.cut(leader.place, voter.place) }
        network.epoch += 1
        queue.push(.healLinks(epoch: network.epoch), at: time + 2 * settings.electionNanoseconds)
    }

    /// An attempt has become an applied entry. Refused attempts must leave enough for all such entries.
    func countEntry(of payload: [UInt8]) {
        if settings.usesGroups { endAttempt(of: payload) }
    }

    private func endAttempt(of payload: [UInt8]) {
        guard let left = groups.attempts[payload] else { return }
        if left == 0 { fail("a command was refused, and is applied") }
        groups.attempts[payload] = left - 1
    }

    private func check(_ results: [ProposalResult], of members: [Gathering.Member], at node: SimulatedNode) {
        if results.count != members.count { fail("\(node.id) has \(results.count) results for \(members.count)") }
        var last: LogIndex?
        var refusals: [ProposalRefusal] = []
        for (member, result) in zip(members, results) {
            switch result {
            case .applied(_, let position):
                if let last, last >= position.index { fail("\(node.id) has reordered a group at \(position.index)") }
                last = position.index
            case .refused(let refusal):
                refusals.append(refusal)
                endAttempt(of: member.payload)
            case .unknown: break
            }
        }
        guard last != nil else { return }
        if refusals.contains(.notLeader) { counts.cutGroups += 1 }
        if refusals.contains(where: { $0 != .notLeader }) { counts.splitGroups += 1 }
    }
}
