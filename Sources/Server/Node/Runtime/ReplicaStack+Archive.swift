import AdminService
import AdminWire
import Archive
import Catalogue
import Core
import Disclosures
import NodeFiles
import Replica
import Store

extension ReplicaStack {
    /// Makes the node's archiving thread; nil if the node does not archive. Touches no file.
    static func makeArchive(
        _ configuration: NodeConfiguration, origin: PieceOrigin, store: StateStore, replica: Replica,
        disclosures: DisclosureLog, flush: LineFlush?, jumps: JumpKeeper, gaps: GapLedger
    ) -> ArchiveLane? {
        guard let settings = configuration.archive, let flush else { return nil }
        var inputs: ArchiveRounds.Inputs = .init(
            configuration: configuration, settings: settings, origin: origin,
            applied: {
                let applied: AppliedState = store.applied
                return (applied.position.index, applied.time)
            },
            lines: {
                LineArchiver(
                    disclosures: configuration.disclosures.folder, audit: configuration.audit,
                    keepDays: configuration.disclosures.keepDays, flush: flush
                ) {
                    disclosures.syncedEnd
                }
            })
        if configuration.role == .storage { inputs.committed = { replica.committed($0, $1) } }
        inputs.expiryTime = { jumps.expiryTime }
        inputs.noteLostHistory = { gaps.noteLostHistory() }
        inputs.close = { close(for: $0, of: store.cluster, store, replica) }
        inputs.isSettled = { cluster, last, isLater in
            guard let descent = descent(of: store) else { return false }
            let known = descent?[cluster] ?? Descent.Relative(cluster, seen: LogIndex(0))
            guard isLater || store.level.knowsClosings && known.inherited > LogIndex(0) else { return true }
            let end = LostEnd(index: last.index, time: last.time, in: .store)
            return last.index <= known.seen || close(for: end, of: cluster, store, replica) != nil
        }
        return ArchiveLane(inputs)
    }

    /// See `ArchiveRounds.Inputs.close`. A proposal that is lost is made again, and one that is repeated does nothing.
    private static func close(for lost: LostEnd, of cluster: ClusterID, _ store: StateStore, _ replica: Replica)
        -> LostEnd?
    {
        guard store.level.knowsClosings, let catalogue = catalogue(of: store) else { return nil }
        let finding = Closing(.rewind, of: cluster, end: lost.index, at: lost.time ?? .zero)
        guard let known = catalogue.closing(covering: finding) else {
            replica.propose(Command.close(finding).encoded()) { _ in }
            return nil
        }
        return lost.closed(at: known.index, since: known.time, isAccepted: known.isAccepted)
    }

    /// Nil if the state is damaged.
    private static func catalogue(of store: StateStore) -> Catalogue? {
        store.damage == nil ? try? store.withReadView { view throws(StoreError) in view.catalogue } : nil
    }

    /// The outer nil if the state cannot be read.
    private static func descent(of store: StateStore) -> Descent?? {
        guard store.damage == nil else { return nil }
        do { return .some(try store.withReadView { view throws(StoreError) in try view.descent() }) } catch {
            return nil
        }
    }

    /// Whether the node raises the alarm `CLOSED`.
    var isClosed: Bool { Self.catalogue(of: store)?.isClosed == true }

    /// What `node.status` and the metrics say of the archive. Never waits for its folder.
    func archiveStatus(_ status: ReplicaStatus) -> ArchiveStatus? {
        archive?.status(oldestCommand: status.oldestUnarchivedCommand, now: replica.correctedTime ?? WallClock.now())
    }
}
