import Core
import Raft

/// When a replica whose state is damaged asks whom for another state. Owned by the loop.
///
/// In rounds: first the leader, then one member after another, since the next one may be sound where the last was not. The pause after a
/// round grows, so that nobody is asked in a tight loop. Within a round it does not: members that are away must not hold up the one that
/// can help, which may need this node to commit anything. While a transfer goes on nobody is asked.
struct Repair {
    private(set) var isUnderWay = false
    private let pauseMilliseconds: UInt64
    private var tries = 0
    private var notBefore = MonotonicTime(nanoseconds: 0)

    init(pauseMilliseconds: UInt64) { self.pauseMilliseconds = pauseMilliseconds }

    mutating func begin() {
        isUnderWay = true
        tries = 0
        notBefore = MonotonicTime(nanoseconds: 0)
    }

    mutating func end() { isUnderWay = false }

    /// Whom to ask now, if anybody.
    ///
    /// - Parameters:
    ///   - heardAt: when a part of a snapshot came last.
    ///   - others: the other members, ascending.
    mutating func whom(_ now: MonotonicTime, heardAt: MonotonicTime, leader: NodeID, others: [NodeID]) -> NodeID? {
        guard isUnderWay, !others.isEmpty, now >= notBefore else { return nil }
        guard now >= heardAt.adding(milliseconds: pauseMilliseconds) || tries == 0 else { return nil }
        let known = others.contains(leader) ? [leader] : []
        let order = known + others.filter { $0 != leader }
        let node = order[tries % order.count]
        let doublings = node == order.last ? min(tries / order.count, 4) : 0
        notBefore = now.adding(milliseconds: pauseMilliseconds << UInt64(doublings))
        tries += 1
        return node
    }
}

/// What befalls a replica's state, for administrators.
package enum RepairEvent: Equatable, Sendable {
    /// It is damaged and out of service until another replica's has taken its place.
    case damaged(String)
    /// Another replica's state of this position has taken its place.
    case rebuilt(LogPosition)
    /// The voters' states differ at this index, and none is that of a majority: nobody can say which is right.
    case disputed(LogIndex)
}
