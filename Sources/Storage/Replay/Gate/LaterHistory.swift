import Catalogue
import Core
import Store

/// What an archive tells of the time after a moment: the things that a restoration to that moment must not take back
/// unnoticed.
package struct LaterHistory: Sendable {
    /// The last entry that could be replayed, and the catalogue and members there.
    package let end: ArchivePoint
    package let catalogue: Catalogue
    package let membership: Membership
    /// The fault that stopped the replay before the end of the last restorable period.
    package let obstacle: ReplayError?
    /// The files that were passed over.
    package let faults: [ArchiveFault]

    /// Replays as far as possible, from the newest sound backup. The state is removed again.
    package init(of cluster: ArchivedCluster, after index: LogIndex, in scratch: String) throws(ReplayError) {
        var (replay, obstacle): (ArchiveReplay?, ReplayError?) = (nil, nil)
        let ends: [LogIndex] = cluster.periods.reversed().map(\.end.index).filter { $0 > index } + [index]
        for end in ends where replay == nil {
            do throws(ReplayError) {
                replay = try ArchiveReplay(cluster, toward: end, in: scratch)
                try replay?.advance(through: end)
            } catch {
                switch error {
                case .damaged, .disagreement, .wrongDigest: obstacle = obstacle ?? error
                default: throw error
                }
            }
        }
        guard let replay, replay.position.index >= index else { throw obstacle ?? cluster.outside(.index(index)) }
        (catalogue, membership) = try replay.read { view throws(StoreError) in (view.catalogue, try view.membership()) }
        (end, self.obstacle, faults) = (replay.position, obstacle, replay.faults)
    }
}
