import Core

/// Reads that a follower vouches for: three messages, where a round makes four of them. Threads that answer clients ask so, past their node's core (`DirectReads` of `Replica`).
///
/// A round asks a majority whether it still follows the leader. Where the leader and one other voter are a majority, that voter can say so without being asked: the
/// read goes to the leader by way of it. It followed after the read was asked, and the leader leads when it answers; so no other can have committed anything before the
/// read.
extension RaftCore {
    /// Another node's read has come to one that does not lead.
    mutating func passOn(_ read: ReadID, of reader: NodeID) {
        if role == .follower, leader != .none { send(.readVouched(read, for: reader), to: leader) } else { send(.readRefused(read, .notLeader), to: reader) }
    }

    /// The leader's side. Like a round, not before the first commit of the term.
    mutating func readVouched(by voucher: NodeID, _ read: ReadID, for reader: NodeID) {
        guard membership.contains(reader) else { return }
        guard role == .leader, hasCommittedInTerm, membership.isQuorum({ $0 == id || $0 == voucher }) else { return readRequested(by: reader, read) }
        send(.readReply(read, commitIndex), to: reader)
    }
}

extension Membership {
    /// Whether this voter may vouch for reads of others: it and the leader are a majority.
    package func mayVouch(_ voter: NodeID, with leader: NodeID) -> Bool { voter != leader && isQuorum { $0 == voter || $0 == leader } }
}
