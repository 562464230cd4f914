import Core
import Replica

/// Decides the answer of `/readyz`.
enum Readiness {
    /// The most committed entries that a ready node has yet to apply: more than an import leaves for a moment.
    static let behindMax: UInt64 = 10_000
    /// The greatest staleness of a ready node's state. An election takes at most two seconds.
    static let staleMillisecondsMax: UInt64 = 5_000

    /// Returns why the node is not ready; empty if it is.
    static func reasons(_ metrics: NodeMetrics?) -> [String] {
        guard let metrics else { return ["belongs to no cluster yet"] }
        if let successor = metrics.successor { return ["fenced by cluster \(successor)"] }
        let status = metrics.status
        var reasons: [String] = []
        if let damage = status.damage { reasons.append("damaged: \(damage)") }
        if !status.membership.members.isEmpty, !status.membership.contains(status.raft.id) {
            reasons.append("not a member")
        }
        // A drained query node keeps its clients if no other can take them.
        if status.isDraining, !metrics.takesClients { reasons.append("draining") }
        if let impairment = status.impairment, impairment.isStalled {
            reasons.append("stalled: \(impairment.slowness)")
        }
        if status.raft.leader == .none {
            reasons.append("no leader")
            if metrics.isRefused {
                reasons.append("refused by other nodes: it may have been removed; its log says why")
            }
        }
        let (committed, applied) = (status.raft.commitIndex.rawValue, status.applied.position.index.rawValue)
        let behind = committed > applied ? committed - applied : 0
        if behind > behindMax { reasons.append("\(behind) entries behind") }
        // The staleness is unknown without a leader, and for a damaged state.
        guard reasons.isEmpty else { return reasons }
        switch status.stalenessMilliseconds {
        case nil: reasons.append("not up to date yet")
        case let age? where age > staleMillisecondsMax: reasons.append("\(age / 1_000) s behind")
        default: if !metrics.isServed { return ["waits for kho cluster upgrade"] }
        }
        if !reasons.isEmpty, let shortage = status.shortage { reasons.append("\(shortage)") }
        return reasons
    }
}
