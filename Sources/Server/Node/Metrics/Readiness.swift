import Core
import Replica

/// Whether a node does what it is there for.
enum Readiness {
    /// Entries that are known to be committed and may still have to be applied: more than an import leaves for a moment.
    static let behindMax: UInt64 = 10_000
    /// Milliseconds for which nobody may have heard how new the state is: a leader is found within two seconds.
    static let staleMillisecondsMax: UInt64 = 5_000

    /// Why clients should go to another node, or administrators should look at this one. None of a node that is ready.
    static func reasons(_ figures: NodeMetrics?) -> [String] {
        guard let figures else { return ["belongs to no cluster yet"] }
        let status = figures.status
        var reasons: [String] = []
        if let damage = status.damage { reasons.append("damaged: \(damage)") }
        if !status.membership.members.isEmpty, !status.membership.contains(status.raft.id) {
            reasons.append("not a member")
        }
        // A drained query node keeps its clients if no other can take them.
        if status.isDraining, !figures.takesClients { reasons.append("draining") }
        if status.raft.leader == .none {
            reasons.append("no leader")
            if figures.isRefused {
                reasons.append("refused by other nodes: it may have been removed; its log says why")
            }
        }
        let (committed, applied) = (status.raft.commitIndex.rawValue, status.applied.position.index.rawValue)
        let behind = committed > applied ? committed - applied : 0
        if behind > behindMax { reasons.append("\(behind) entries behind") }
        // Of a damaged state, and without a leader, nothing is known.
        guard reasons.isEmpty else { return reasons }
        switch status.stalenessMilliseconds {
        case nil: reasons.append("not up to date yet")
        case let age? where age > staleMillisecondsMax: reasons.append("\(age / 1_000) s behind")
        default: break
        }
        return reasons
    }
}
