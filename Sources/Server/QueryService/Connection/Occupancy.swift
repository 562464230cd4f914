import Core
import Synchronization

/// What all connections of a query server occupy together, and those of one principal: one of them can keep neither the places nor the
/// memory from the others. Shared by all event loops; asked for a connection's beginning and end and for large frames only.
final class Occupancy: Sendable {
    private struct Share {
        var connections = 0
        var bytes = 0
    }

    private let shares = Mutex<[String: Share]>([:])
    /// Of all shares. Changed under their lock, read without it.
    private let bytes = Atomic(0)
    /// Large writes that have come whole and are not answered yet.
    private let largeWrites = Atomic(0)
    private let connectionsPerPrincipalMax: Int
    private let bytesMax: Int
    private let bytesPerPrincipalMax: Int

    init(connectionsPerPrincipalMax: Int, bytesMax: Int, bytesPerPrincipalMax: Int) {
        self.connectionsPerPrincipalMax = connectionsPerPrincipalMax
        self.bytesMax = bytesMax
        self.bytesPerPrincipalMax = bytesPerPrincipalMax
    }

    /// Whether large writes are under way, as those of an import. One that comes slowly is none until it is whole.
    var hasLargeWrites: Bool { largeWrites.load(ordering: .relaxed) > 0 }

    /// How many connections the principal has with one more; nil if it may not have it.
    func enter(_ principal: String) -> Int? {
        shares.withLock { shares in
            let connections = shares[principal, default: Share()].connections + 1
            guard connections <= connectionsPerPrincipalMax else { return nil }
            shares[principal, default: Share()].connections = connections
            return connections
        }
    }

    /// A connection of the principal has ended. It holds no bytes any more.
    func leave(_ principal: String) {
        shares.withLock { shares in
            shares[principal]?.connections -= 1
            if let share = shares[principal], share.connections == 0 { shares[principal] = nil }
        }
    }

    /// Whether the principal's connections may hold so many bytes more; then they do.
    func take(_ bytes: Int, for principal: String) -> Bool {
        shares.withLock { shares in
            guard let share = shares[principal], share.bytes + bytes <= bytesPerPrincipalMax, self.bytes.load(ordering: .relaxed) + bytes <= bytesMax else {
                return false
            }
            shares[principal]?.bytes += bytes
            self.bytes.add(bytes, ordering: .relaxed)
            return true
        }
    }

    // MARK: Waiting requests

    private let waits = Mutex<(all: Int, of: [PrincipalID: Int])>((0, [:]))

    /// WATCH requests that wait on this node.
    var waitingWatches: Int { waits.withLock { $0.all } }

    /// Whether one more WATCH of the principal may wait; then it is counted.
    func beginWait(of principal: PrincipalID) -> Bool {
        waits.withLock { waits in
            let own = waits.of[principal] ?? 0
            guard waits.all < Limits.waitingWatches, own < Limits.waitingWatchesPerPrincipal else { return false }
            (waits.all, waits.of[principal]) = (waits.all + 1, own + 1)
            return true
        }
    }

    func endWait(of principal: PrincipalID) {
        waits.withLock { waits in
            let own = (waits.of[principal] ?? 1) - 1
            (waits.all, waits.of[principal]) = (waits.all - 1, own > 0 ? own : nil)
        }
    }

    // MARK: Handles

    /// Handles by token of all connections.
    private let handles = Atomic(0)

    /// Whether there may be one more; then it is counted.
    func takeHandle(most: Int) -> Bool {
        guard handles.add(1, ordering: .relaxed).newValue > most else { return true }
        handlesEnded(1)
        return false
    }

    func handlesEnded(_ count: Int) { handles.subtract(count, ordering: .relaxed) }

    func largeWriteCame() { largeWrites.add(1, ordering: .relaxed) }

    /// So many are answered, or nobody waits for their answers any more.
    func largeWritesWent(_ count: Int) { largeWrites.subtract(count, ordering: .relaxed) }

    func give(_ bytes: Int, of principal: String) {
        guard bytes > 0 else { return }
        shares.withLock { shares in
            shares[principal]?.bytes -= bytes
            self.bytes.subtract(bytes, ordering: .relaxed)
        }
    }
}
