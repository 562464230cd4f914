import AdminWire
import Core
import Replica
import Store

extension AdminService {
    /// Tells an administrator, or another node's `kho node recover` or `kho node restore`, whether this node's cluster
    /// lives and how far its log goes. Works without a quorum.
    func position(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> NodePosition {
        var position = NodePosition()
        position.name = runtime.identity.name
        guard let stack = runtime.stack else { return position }
        let asked = MonotonicTime.now()
        await barrierIfPossible(stack)
        if caller.name.role == "node" {
            let catalogue = try view(stack) { view throws(StoreError) in view.catalogue }
            guard !catalogue.isRevoked(caller.name, issuedAt: caller.issuedAt) else {
                let name = "\(caller.agency)/\(caller.system)"
                throw Failure(.denied, "this certificate of \(name) was revoked; use the one that was issued later")
            }
        } else {
            try authorise(caller, stack)
        }
        let status = await stack.replica.currentStatus()
        let waited = MonotonicTime.now().milliseconds(since: asked)
        position.clusterID = stack.place.cluster.description
        // A query node names its last leader long after that has gone.
        position.hasLeader = status.stalenessMilliseconds.map { Double($0) <= waited } == true
        position.isDamaged = status.damage != nil
        position.lastTerm = Int64(status.raft.lastTerm.rawValue)
        position.lastIndex = Int64(status.raft.lastIndex.rawValue)
        return position
    }
}
