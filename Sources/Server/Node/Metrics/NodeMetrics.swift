import AdminService
import Core
import QueryService
import Replica

/// What a node that belongs to a cluster says of itself at a moment: to administrators, and as metrics.
struct NodeMetrics {
    let status: ReplicaStatus
    /// All alarms, in their order, and whether the node raises them.
    let alarms: [(name: String, isRaised: Bool)]
    /// Members that have not answered this node, which leads, for 10 s.
    let deaf: [NodeID]
    /// Clients that are connected.
    let connections: Int
    /// Whether it is a query node that does not send its clients away.
    var takesClients = false
    /// Whether other nodes have refused it since it last reached one.
    var isRefused = false
    /// Nil unless the node archives.
    var archive: ArchiveMetrics?
    /// The cluster that has fenced this one.
    var successor: ClusterID?
    /// Whether the level of its state is served.
    var isServed: Bool = true

    static func take(_ stack: ReplicaStack, _ runtime: NodeRuntime) async -> NodeMetrics {
        let status: ReplicaStatus = await stack.replica.currentStatus(), monitor: NodeMonitor = runtime.monitor
        return NodeMetrics(
            status: status, alarms: monitor.judged(status, stack, runtime), deaf: monitor.deaf,
            connections: stack.query?.connections ?? 0,
            takesClients: stack.query != nil && !monitor.sendsClientsAway.load(ordering: .relaxed),
            isRefused: stack.adapter.isRefused,
            archive: stack.archiveStatus(status).map { ArchiveMetrics(status: $0, drill: stack.archive?.drill) },
            successor: stack.fences.successor, isServed: stack.store.level.isServed)
    }
}
