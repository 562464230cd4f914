import Core
import Raft

/// What changes from one status of the replica to the next: who leads and, on the leader, which members answer it.
struct MemberWatch {
    enum Event: Equatable {
        case elected(NodeID, Term)
        /// No leader is known any more; it was this one.
        case leaderLost(NodeID)
        case memberLost(NodeID)
        case memberHeard(NodeID)
    }

    /// Milliseconds without an answer after which a member is lost: more than a short pause of its process.
    static let lostMilliseconds: UInt64 = 2_000
    /// Milliseconds without an answer after which it is an alarm: more than a restart takes.
    static let deafMilliseconds: UInt64 = 10_000

    private var leader = NodeID.none
    private var term = Term(0)
    /// When each other member was last known to answer. Only the leader keeps this.
    private var heardAt: [NodeID: MonotonicTime] = [:]
    private var lost: Set<NodeID> = []
    /// Members that have not answered this node for 10 s, ascending; empty if it does not lead.
    private(set) var deaf: [NodeID] = []

    mutating func update(_ raft: RaftStatus, _ followers: [FollowerStatus], at now: MonotonicTime) -> [Event] {
        var events: [Event] = []
        if raft.leader == .none {
            if leader != .none { events.append(.leaderLost(leader)) }
        } else if raft.leader != leader || raft.term != term {
            events.append(.elected(raft.leader, raft.term))
        }
        (leader, term) = (raft.leader, raft.term)

        var heard: [NodeID: MonotonicTime] = [:]
        for follower in followers { heard[follower.id] = follower.isActive ? now : heardAt[follower.id] ?? now }
        heardAt = heard
        func silent(_ milliseconds: UInt64) -> [NodeID] {
            followers.map(\.id).filter { id in heard[id].map { $0.adding(milliseconds: milliseconds) <= now } ?? false }
        }
        let silentNow = silent(Self.lostMilliseconds)
        for follower in followers where silentNow.contains(follower.id) != lost.contains(follower.id) {
            events.append(lost.contains(follower.id) ? .memberHeard(follower.id) : .memberLost(follower.id))
        }
        lost = Set(silentNow)
        deaf = silent(Self.deafMilliseconds)
        return events
    }

    /// Whether the next failure of a voter stops writing. Fewer than three voters never have one to spare.
    func lacksSpare(_ voters: [NodeID]) -> Bool {
        let following = voters.count { !deaf.contains($0) }
        return voters.count >= 3 && following - 1 < voters.count / 2 + 1
    }
}
