import Core
import Replica

/// Whether a node does what it is there for.
enum Readiness {
    /// Entries that are known to be committed and may still have to be applied: more than an import leaves for a moment.
    static let behindMax: UInt64 = 10_000
    /// Milliseconds for which nobody may have heard how new the state is: a leader is found within two seconds.
    static let staleMillisecondsMax: UInt64 = 5_000

    /// Why clients should go to another node, or administrators should look at this one. None of a node that is ready.
    static func reasons(_ status: ReplicaStatus) -> [String] {
        var reasons: [String] = []
        if let damage = status.damage { reasons.append("damaged: \(damage)") }
        if !status.membership.members.isEmpty, !status.membership.contains(status.raft.id) {
            reasons.append("not a member")
        }
        if status.isDraining { reasons.append("draining") }
        if status.raft.leader == .none { reasons.append("no leader") }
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

    /// The same of a node that perhaps belongs to no cluster yet.
    static func reasons(_ figures: NodeFigures?) -> [String] {
        figures.map { reasons($0.status) } ?? ["belongs to no cluster yet"]
    }
}
