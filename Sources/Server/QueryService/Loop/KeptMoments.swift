import Core
import Store

/// The snapshots that exports read on one event loop. Exports of a dataset share one as long as its records are the same.
struct KeptMoments {
    private struct Kept {
        let moment: ExportMoment
        let since: MonotonicTime
        var usedAt: MonotonicTime
        /// One for each unfinished export. Nobody else may read the snapshot: their rights may be newer than it is.
        var readers: [PrincipalID]
    }

    /// The most snapshots on all loops, and the most that one principal has to itself on this one: all downloads of a
    /// gateway's guests may be here. A further one ends the least recently used.
    private static let most: Int = 192, mostOfOne: Int = 64
    /// A snapshot's greatest age, and its longest time without a page.
    private static let millisecondsMax: Double = 3_600_000, idleMillisecondsMax: Double = 120_000

    private var kept: [Kept] = []

    /// Begins an export. Nil if the dataset is being loaded.
    mutating func take(
        of dataset: DatasetID, for principal: PrincipalID, _ store: StateStore, _ view: borrowing ReadView,
        at now: MonotonicTime
    ) throws(StoreError) -> ExportMoment? {
        // A shared one must leave the new export most of its time.
        if let last = kept.lastIndex(where: { $0.moment.dataset == dataset }),
            now.milliseconds(since: kept[last].since) < Self.idleMillisecondsMax,
            try kept[last].moment.isCurrent(in: view)
        {
            kept[last].readers.append(principal)
            kept[last].usedAt = now
            return kept[last].moment
        }
        guard let moment = try ExportMoment(of: dataset, in: store) else { return nil }
        let own = kept.indices.filter { kept[$0].readers.allSatisfy { $0 == principal } }
        let candidates = own.count >= Self.mostOfOne ? own : moment.all > Self.most ? Array(kept.indices) : []
        if let oldest = candidates.min(by: { kept[$0].usedAt < kept[$1].usedAt }) { kept.remove(at: oldest) }
        kept.append(Kept(moment: moment, since: now, usedAt: now, readers: [principal]))
        return moment
    }

    /// The snapshot of an export that has begun; nil if it has ended.
    mutating func find(_ index: LogIndex, of dataset: DatasetID, for principal: PrincipalID, at now: MonotonicTime)
        -> ExportMoment?
    {
        guard let position = position(index, dataset, principal) else { return nil }
        kept[position].usedAt = now
        return kept[position].moment
    }

    /// Ends an export that is complete.
    mutating func release(_ moment: ExportMoment, for principal: PrincipalID) {
        guard let position = position(moment.index, moment.dataset, principal),
            let reader = kept[position].readers.firstIndex(of: principal)
        else { return }
        kept[position].readers.remove(at: reader)
        if kept[position].readers.isEmpty { kept.remove(at: position) }
    }

    /// Ends the snapshots that are too old, idle, or in the way.
    mutating func sweep(_ now: MonotonicTime) {
        kept.removeAll {
            now.milliseconds(since: $0.since) > Self.millisecondsMax
                || now.milliseconds(since: $0.usedAt) > Self.idleMillisecondsMax || $0.moment.isInTheWay
        }
    }

    private func position(_ index: LogIndex, _ dataset: DatasetID, _ principal: PrincipalID) -> Int? {
        kept.firstIndex { $0.moment.index == index && $0.moment.dataset == dataset && $0.readers.contains(principal) }
    }
}
