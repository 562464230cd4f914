import Core
import Logging
import Replica

/// Writes into the membership where members are reached now.
///
/// Each node tells the others where it is reached, as its configuration says. The leader accepts an address only after
/// it has reached the node there: a wrong line in a configuration changes nothing.
enum MovedMembers {
    /// Proposes the move of at most one member, since the membership changes by single steps.
    static func write(_ status: ReplicaStatus, _ stack: ReplicaStack, _ logger: Logger) {
        let membership = status.membership, own = stack.place.node
        guard status.raft.role == .leader, !membership.isJoint else { return }
        for member in membership.members {
            guard let told = stack.adapter.provenAddresses(of: member.id, own: own), member.hasMoved(to: told) else {
                continue
            }
            stack.replica.propose(membership.moving(member.id, to: told)) { result in
                guard case .applied = result else { return }
                logger.notice("member moved", metadata: ["member": "\(member.name)", "address": "\(told.peer)"])
            }
            return
        }
    }
}

extension Membership.Member {
    /// Whether these are other addresses, of services that the member has.
    func hasMoved(to told: Membership.Addresses) -> Bool {
        guard told.client.isEmpty == clientAddress.isEmpty else { return false }
        return told != .init(peer: peerAddress, admin: adminAddress, client: clientAddress)
    }
}
