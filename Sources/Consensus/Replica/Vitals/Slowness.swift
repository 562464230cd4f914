import Core

/// What delays a node.
package struct Slowness: Equatable, Sendable, CustomStringConvertible {
    /// The part that is slow.
    package enum Cause: Sendable {
        /// A sync that has not ended, or syncs that end late.
        case pendingSync, syncs
        /// A step of applying the log that has not ended.
        case pendingApply
        /// Round trips: a query node's to the leader, or a voter's to a majority and to a query node.
        case links
        /// The process stands still again and again.
        case pauses
        /// A voter reaches no query node, while another one does.
        case noQueryNode
    }

    /// What is slow.
    package let cause: Cause
    /// By how much it delays a request.
    package let milliseconds: Int64
    /// How many milliseconds ago it was observed.
    var age: Int64 = 0

    /// Whether the delay is too long for a lookup, which waits for about two syncs and should take under 100 ms.
    var matters: Bool {
        switch cause {
        case .pendingSync, .syncs: milliseconds >= 40
        case .links, .noQueryNode: milliseconds >= 80
        case .pauses: milliseconds >= 200
        // A large transaction takes a second on a sound node.
        case .pendingApply: milliseconds >= Limits.hungSyncMilliseconds
        }
    }

    /// For health and the node's log.
    package var description: String {
        let time = milliseconds < 2_000 ? "\(milliseconds) ms" : "\(milliseconds / 1_000) s"
        return switch cause {
        case .pendingSync: "a sync has lasted \(time)"
        case .pendingApply: "applying the log has stood still for \(time)"
        case .syncs: "its syncs take \(time)"
        case .links: "its round trips take \(time)"
        case .pauses: "it stands still for \(time) at a time"
        case .noQueryNode: "it reaches no query node"
        }
    }
}

/// What a node concludes from its own delays and those of its peers.
package struct Impairment: Equatable, Sendable {
    /// Why the node is impaired.
    package var slowness: Slowness
    /// Whether another member can take its place now. If not, the impairment ends in a few seconds.
    package var isReplaceable: Bool
    /// Whether it is a replaceable query node whose replica makes no progress. It then refuses barriers and commands.
    package var isStalled: Bool
}
