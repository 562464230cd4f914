import Catalogue
import Core
import NIOCore
import Store
import Wire

/// The open connections of one event loop, and which of them may stay.
final class ConnectionSet {
    private let loop: LoopContext
    private var connections: [ObjectIdentifier: ClientConnection] = [:]
    /// The policy index whose revocations were last applied.
    private var checkedPolicy: LogIndex = LogIndex(0)
    /// Clients are sent elsewhere, also those that were accepted a moment before.
    var isDrained: Bool = false

    init(_ loop: LoopContext) { self.loop = loop }

    func add(_ connection: ClientConnection) { connections[ObjectIdentifier(connection)] = connection }
    func remove(_ connection: ClientConnection) { connections[ObjectIdentifier(connection)] = nil }

    var load: QueryLoad { connections.values.reduce(QueryLoad()) { $0 + $1.load } }

    func drainAll(_ reason: ErrorCode) { for connection in Array(connections.values) { connection.drain(reason) } }
    func closeAll() { for connection in Array(connections.values) { connection.close() } }

    /// Sends away the clients that have been greeted. The others learn of the impairment from WELCOME.
    func sendAway() {
        for connection in Array(connections.values) where connection.isGreeted { connection.drain(.goingAway) }
    }

    /// Also closes their connections soon. A client takes the outcome of a write that is still unanswered as unknown.
    func dismissAll() {
        sendAway()
        let dismissed = connections.values.filter(\.isGreeted)
        loop.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(100)) {
            for connection in dismissed where connection.isOpen { connection.close() }
        }
    }

    /// Closes connections that are too slow, or whose certificate has expired or is no longer trusted.
    func sweep() {
        let (now, wall) = (loop.settings.clock(), loop.settings.wallClock())
        for connection in Array(connections.values) { connection.sweep(now, wallMilliseconds: wall) }
    }

    /// Closes connections whose certificates are revoked. Call it before anything is answered from the snapshot.
    func closeRevoked(_ view: borrowing ReadView) {
        guard view.state.policyIndex != checkedPolicy else { return }
        checkedPolicy = view.state.policyIndex
        let catalogue: Catalogue = view.catalogue
        guard !catalogue.revocations.isEmpty else { return }
        for connection in Array(connections.values) where connection.identity.isRevoked(in: catalogue) {
            connection.refuseCertificate(connection.identity.revocation)
        }
    }

    /// Does the same by the newest state, before a write, which waits for no turn.
    func closeRevoked() {
        guard loop.store.applied.policyIndex != checkedPolicy else { return }
        // The next reader reports a state that cannot be read.
        try? loop.store.withReadView { view throws(StoreError) in closeRevoked(view) }
    }
}
