import Synchronization

/// What a connection tells its connector of the node's health. For any thread.
final class Liveness: Sendable {
    /// Whether a PONG is overdue, and nothing else has come either.
    let isSilent: Atomic<Bool> = Atomic(false)
    /// Whether the node has sent GOAWAY. It may still work.
    let wasSentAway: Atomic<Bool> = Atomic(false)
    /// The milliseconds after which an answer or a PONG is overdue.
    let overdueMilliseconds: @Sendable () -> UInt64
    /// Called on the connection's event loop again and again while `isSilent` is true.
    let fellSilent: @Sendable () -> Void

    /// The defaults are for a client that has no other node.
    init(
        overdueMilliseconds: @escaping @Sendable () -> UInt64 = { .max },
        fellSilent: @escaping @Sendable () -> Void = {}
    ) {
        self.overdueMilliseconds = overdueMilliseconds
        self.fellSilent = fellSilent
    }
}
