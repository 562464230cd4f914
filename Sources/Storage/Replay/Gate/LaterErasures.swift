import Catalogue
import Core
import Records
import Store

/// The erasures after a moment, which a restoration or an extraction of that moment repeats.
///
/// Every `Branch` counts, since a cluster that was restored has a new id. A dataset goes by its code, since one that
/// was deleted and filled again has a new number.
package struct LaterErasures: Sendable {
    /// One erased record.
    struct Erasure: Sendable {
        /// Nil if no catalogue of that time is known.
        let code: String?
        let dataset: DatasetID
        let key: [UInt8]
        let cluster: ClusterID
        /// Its index, if the restored data may have inherited it. A record with a later write may have been made again.
        let doubtfulAt: LogIndex?
        /// Where the data has left the erasure's history, if that is a lost one of its own cluster.
        let parting: LogIndex?
    }

    /// The records of a dataset that one cluster's erasures have removed from a moment.
    package struct Removal: Sendable {
        package let cluster: ClusterID
        package let dataset: String
        package let records: Int
        /// Whether they were erased in a dataset that was made again with this code.
        package let isByLaterDataset: Bool
        /// The keys that stay, since they were written after an erasure that the data may have inherited.
        package var kept: [[UInt8]] = []
        /// The keys that a lost history has erased, and that were written after the parting. They are removed.
        package var rewritten: [[UInt8]] = []
    }

    private let own: ClusterID
    private(set) var all: [Erasure] = []
    /// The number of erasures that no replay reaches. They count as taken, since nodes log only an owner's request.
    package private(set) var presumed: Int = 0
    /// The other clusters that erased while this one still ran. They are not its successors, and may be trials.
    package private(set) var concurrent: [ClusterID] = []
    /// The other clusters of which nothing shows how they are related. All their erasures count.
    package private(set) var strangers: [ClusterID] = []

    /// Replays those parts of each history that ask for erasures.
    package init(_ account: GateAccount, in scratch: String) throws(ReplayError) {
        own = account.source.cluster
        for history in account.histories {
            let id = history.cluster.id
            if let branch = history.branch {
                if let end = branch.rivalEnd, history.requests.contains(where: { $0.time < end }) {
                    concurrent.append(id)
                }
                if branch.isStranger { strangers.append(id) }
            }
            try judge(history, in: scratch)
        }
    }

    /// Keeps the erasures that took effect, which only applying tells.
    private mutating func judge(_ history: HistoryAccount, in scratch: String) throws(ReplayError) {
        let cluster = history.cluster
        // A replay from a backup that has failed would fail again for each request before the next backup.
        var (replay, failedAt): (ArchiveReplay?, LogIndex?) = (nil, nil)
        var unreached: [HistoryAccount.Request] = []
        for request in history.requests {
            let index = request.index
            let base: LogIndex = cluster.backups.last { $0.point.index < index }?.point.index ?? LogIndex(0)
            var taken: Bool? = try replay.flatMap { replay throws(ReplayError) in try Self.isTaken(index, in: replay) }
            if taken == nil, failedAt != base {
                replay = nil
                replay = try ReplayError.unlessFaulty { () throws(ReplayError) in
                    try ArchiveReplay(cluster, toward: index.previous, in: scratch)
                }
                if let replay { taken = try Self.isTaken(index, in: replay) }
            }
            guard let taken, let reached = replay else {
                (replay, failedAt) = (nil, base)
                unreached.append(request)
                continue
            }
            if taken { try add([request], of: history, namedBy: reached) }
        }
        guard !unreached.isEmpty else { return }
        presumed += unreached.map(\.operations.count).reduce(0, +)
        replay = nil
        let end: LogIndex = cluster.periods.last?.end.index ?? cluster.end.index
        replay = try ReplayError.unlessFaulty { () throws(ReplayError) in
            try ArchiveReplay(cluster, toward: end, in: scratch)
        }
        if let replay { _ = try Self.isTaken(end, in: replay) }
        try add(unreached, of: history, namedBy: replay)
    }

    private mutating func add(
        _ requests: [HistoryAccount.Request], of history: HistoryAccount, namedBy replay: ArchiveReplay?
    )
        throws(ReplayError)
    {
        let catalogue: Catalogue? = try replay?.read { view throws(StoreError) in view.catalogue }
        let isLost = history.cluster.id == own && history.branch?.isPlaced == true
        for request in requests {
            all += request.operations.map {
                Erasure(
                    code: catalogue?.dataset($0.dataset)?.code, dataset: $0.dataset, key: $0.key,
                    cluster: history.cluster.id, doubtfulAt: history.branch?.isPlaced == false ? request.index : nil,
                    parting: isLost ? history.start : nil)
            }
        }
    }

    /// Advances through the entry. Nil if a gap or a fault is in the way.
    private static func isTaken(_ index: LogIndex, in replay: ArchiveReplay) throws(ReplayError) -> Bool? {
        try ReplayError.unlessFaulty { () throws(ReplayError) -> Bool in
            var last: CommandOutcome?
            try replay.advance(through: index) { last = $1 }
            // A retry is answered with the index of its first application.
            return last == .written(index)
        }
    }
}

extension ReplayError {
    /// Nil if a gap or a fault of the archive stops the body.
    static func unlessFaulty<T>(_ body: () throws(ReplayError) -> T) throws(ReplayError) -> T? {
        do throws(ReplayError) { return try body() } catch {
            switch error {
            case .outside, .damaged, .disagreement, .wrongDigest: return nil
            default: throw error
            }
        }
    }
}
