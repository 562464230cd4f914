import Core
import Synchronization
import Transport
import Wire

/// What the connectors of one client have learnt from their newest connections. For any thread.
final class LearntNodes: Sendable {
    private struct State {
        var endpoints: [Endpoint] = []
        var cluster: ClusterID?
    }

    private let state: Mutex<State> = Mutex(State())

    /// The query nodes that a node has named last.
    var endpoints: [Endpoint] { state.withLock { $0.endpoints } }
    /// The cluster of the newest connection; nil before the first.
    var cluster: ClusterID? { state.withLock { $0.cluster } }

    /// Takes note of a connection that a connector begins to use. A node that names no query nodes leaves them as they are.
    func note(_ welcome: Welcome, learnsNodes: Bool) {
        state.withLock { state in
            state.cluster = welcome.clusterID
            guard learnsNodes, !welcome.queryNodes.isEmpty else { return }
            state.endpoints = welcome.queryNodes.compactMap { Endpoint($0) }
        }
    }
}
