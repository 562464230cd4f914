import Core
import Raft

/// The read barriers that threads ask the cluster for by themselves, each over connections of its own to the voters: event loops on which clients wait.
///
/// The usual way (`Replica.readBarrier`) leads over the replica's loop, there and back: two threads are woken, and each waits for a processor. Here a
/// follower vouches for the read, and the leader answers it (`RaftCore+Vouching`). The answer proves by itself that nothing behind its index was acknowledged before the read was asked, whatever
/// this node knows of terms and leaders by then; so its core need not hear of it.
///
/// Whatever comes in between leads to the usual way: nobody to ask, nobody reached, a refusal, or no answer for two ticks. After that the usual way is taken for a while. A value without clock or
/// connections; `ReadBarriers` has it under a lock.
struct DirectReads {
    struct Read {
        let askedAt: MonotonicTime
        let completion: @Sendable (ReadIndex) -> Void
        /// Whether the usual way has been asked too.
        var isOverdue: Bool = false
    }

    /// Whom to ask, and in which term.
    private struct Route {
        let term: Term
        let leader: NodeID
        /// The leader itself where nobody may vouch.
        let asked: [NodeID]
    }

    /// A read that was noted, and what is to be sent for it.
    struct Request {
        let read: ReadID
        let term: Term
        let to: NodeID
    }

    private let node: NodeID
    private let pauseMilliseconds: UInt64
    private var route: Route?
    private var reads: [ReadID: Read] = [:]
    /// Of the last read on the wire; nil before the first.
    private var number: UInt64?
    /// Ways that had no answer: the next one is another's.
    private var failures = 0
    private var restsUntil = MonotonicTime(nanoseconds: 0)

    /// - Parameter pauseMilliseconds: how long the usual way is taken after this one had no answer.
    init(node: NodeID, pauseMilliseconds: UInt64) {
        self.node = node
        self.pauseMilliseconds = pauseMilliseconds
    }

    /// What is known of the cluster has changed. A voter asks by the usual way, and so does who knows no leader.
    mutating func note(_ status: RaftStatus, _ membership: Membership) {
        guard status.leader != .none, status.leader != node, !membership.isVoter(node) else { return route = nil }
        if let route, route.term == status.term, route.leader == status.leader { return }
        let vouchers = membership.voters.filter { membership.mayVouch($0, with: status.leader) }
        route = Route(term: status.term, leader: status.leader, asked: vouchers.isEmpty ? [status.leader] : vouchers)
    }

    /// Others may vote now, or nobody is to be asked any more.
    mutating func forgetRoute() { route = nil }

    /// Notes a read of the thread with this lane; nil if it is to take the usual way. `draw`: where the numbers on the wire begin: an answer to an earlier life answers nothing in this one.
    mutating func ask(by lane: Int, _ read: Read, draw: () -> UInt64) -> Request? {
        guard let route, read.askedAt >= restsUntil, lane < ReadID.lanesMax else { return nil }
        let next = (number ?? draw()) &+ 1
        number = next
        let id = ReadID(lane: lane, number: next)
        reads[id] = read
        return Request(read: id, term: route.term, to: route.asked[failures % route.asked.count])
    }

    /// The read of this number, which is then done; nil if none waits.
    mutating func finish(_ id: ReadID) -> Read? { reads.removeValue(forKey: id) }

    /// The same, and it had no answer. An overdue read stays, since the usual way answers it.
    mutating func fail(_ id: ReadID, at now: MonotonicTime) -> Read? {
        guard reads[id]?.isOverdue == false, let read = reads.removeValue(forKey: id) else { return nil }
        rest(from: now)
        return read
    }

    /// Takes out all that wait.
    mutating func removeAll() -> [Read] {
        defer { reads = [:] }
        return reads.keys.sorted().compactMap { reads[$0] }
    }

    /// Those that were asked before, each once and in the order of their numbers. They stay, since a late answer is valid.
    mutating func overdue(askedBefore time: MonotonicTime, at now: MonotonicTime) -> [(id: ReadID, askedAt: MonotonicTime)] {
        let late = reads.filter { $0.value.askedAt < time && !$0.value.isOverdue }.sorted { $0.key < $1.key }
        if !late.isEmpty { rest(from: now) }
        for (id, _) in late { reads[id]?.isOverdue = true }
        return late.map { ($0.key, $0.value.askedAt) }
    }

    private mutating func rest(from now: MonotonicTime) {
        // Of several that were on the same way when it failed one counts.
        if now >= restsUntil { failures &+= 1 }
        restsUntil = now.adding(milliseconds: pauseMilliseconds)
    }
}

extension ReadID {
    /// Lanes that there are numbers for.
    static let lanesMax = 128

    /// `1 | lane, 7 bits | number, 56 bits`.
    init(lane: Int, number: UInt64) { self.init(1 << 63 | UInt64(lane) << 56 | number & (1 << 56 - 1)) }

    /// Of a read that a thread has asked by its own lane.
    var lane: Int? { rawValue >> 63 == 1 ? Int(rawValue >> 56 & 0x7F) : nil }
}

extension ReplicaMessage {
    /// The lane that it travels on, if it is about a read that was asked by one: to the voter that is asked, and from who answers.
    var readLane: Int? {
        guard case let .raft(message) = self else { return nil }
        switch message.body {
        case let .readRequest(read), let .readReply(read, _), let .readRefused(read, _): return read.lane
        default: return nil
        }
    }
}
