import Configuration
import Core
import SegmentLog
import Store

/// The first and only voter of a new cluster that begins with another one's state.
struct FoundingVoter {
    let configuration: NodeConfiguration
    /// See `Founding.init`.
    let seen: [Descent.Relative]
    let verdict: Founding.Verdict
    let cluster = ClusterID(high: SystemRandom.uint64(), low: SystemRandom.uint64())
    let incarnation = Incarnation(max(1, SystemRandom.uint64()))

    var place: NodeIdentity.Place {
        let node = NodeID(1)
        let addresses = configuration.advertise
        let member = Membership.Member(
            id: node, name: configuration.name, peerAddress: addresses.peer, adminAddress: addresses.admin,
            clientAddress: addresses.client ?? "", incarnation: incarnation)
        return NodeIdentity.Place(
            cluster: cluster, node: node, firstMembership: Membership(members: [member], voters: [node]))
    }

    /// Where the new cluster begins.
    ///
    /// - Parameter clock: its time in milliseconds since 1970, even if the state's is later; nil keeps the state's.
    func founding(after header: SnapshotHeader, clock: Int64?) -> Founding {
        var header: SnapshotHeader = header
        if let clock { header.time = LogTime(milliseconds: clock) }
        return Founding(after: header, with: place.firstMembership, now: clock ?? 0, seen: seen, verdict: verdict)
    }

    /// The voter's identity. It is written last: a directory that has a state and no identity is refused at every
    /// start.
    func identity(clusterName: String) -> NodeIdentity {
        NodeIdentity(
            clusterName: clusterName, name: configuration.name, incarnation: incarnation, place: place, hasFiles: true)
    }

    /// An empty log that goes on where the state ends.
    func makeLog(in folder: String, after position: LogPosition) throws(LogError) {
        let bounds = configuration.bounds
        let (log, _) = try SegmentLog.open(
            directory: folder, identity: LogIdentity(cluster: cluster, node: place.node, incarnation: incarnation),
            options: LogOptions(segmentBytes: bounds.segmentBytes, lowSpaceBytes: bounds.lowSpaceBytes))
        // Nobody voted in it, and nobody can: there is no other node of this cluster.
        try log.append([], hardState: HardState(term: position.term))
        try log.reset(to: position)
        try log.sync()
    }
}
