import Replica
import Store
import Synchronization

/// Puts the fences that this cluster has made or lifted into its log, and so into its archive. Each process logs each
/// statement once, if it leads: a repeated statement changes nothing.
final class FenceLogger: Sendable {
    private let replica: Replica
    /// Those that are applied, or on their way.
    private let proposed: Mutex<[LoggedFence]> = Mutex([])

    init(replica: Replica) { self.replica = replica }

    /// To be called with all statements, again and again. It does not wait.
    func log(_ statements: [LoggedFence]) {
        guard replica.raftStatus.role == .leader else { return }
        for statement in statements where !proposed.withLock({ $0.contains(statement) }) {
            proposed.withLock { $0.append(statement) }
            replica.propose(Command.fence(statement).encoded()) { [self] result in
                if case .applied = result { return }
                proposed.withLock { $0.removeAll { $0 == statement } }
            }
        }
    }
}
