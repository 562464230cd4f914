import Core
import Store

/// The entries of another history that some data has not taken into account, and how that history is related to it. It
/// is of another cluster, or the data's own cluster has lost it.
///
/// Only a descent tells a kinship. Times only tell a possible trial.
package struct Branch: Sendable {
    /// An entry of a cluster, with what that cluster's founding knew.
    package struct Source: Sendable {
        package let cluster: ClusterID
        package let point: ArchivePoint
        let descent: Descent?
        let witness: Witness
        /// The member that has found a lost history, if the data says so.
        package var finderOfLostHistory: String?

        /// - Parameters:
        ///   - descent: nil takes that of the cluster's backups.
        ///   - log: a node's entries through the point, which show where its history has left another.
        package init(_ point: ArchivePoint, of cluster: ClusterID, descent: Descent? = nil, log: [LogEntry] = []) {
            witness = Witness(point, log: log, isSettled: true)
            self.cluster = cluster
            self.point = point
            self.descent = descent
        }
    }

    /// How the cluster is related to the source.
    package enum Kinship: Sendable {
        /// It has inherited all that the source has.
        case descendant
        /// The two have parted, so it may never have had some of the source's rights.
        case parted
        /// No descent tells. It may be a successor, a trial or an ancestor, so all of it counts, and needs consent.
        case unknown
    }

    package let cluster: ArchivedCluster
    package let kinship: Kinship
    /// The entries after this index count; nil for all of a cluster whose beginning is unknown.
    let start: LogIndex?
    /// The last entry from which both descend; nil if that is unknown.
    let parting: (cluster: ClusterID, index: LogIndex)?
    /// False if the cluster has several histories, and nothing shows where this one has left that of the source.
    package let isPlaced: Bool
    /// Whether its log says that it has fenced the source's cluster.
    var hasFenced: Bool = false
    /// The end of the source's cluster, unless a descent shows that the two never ran beside each other.
    private let endOfRival: LogTime?
    private let mayHaveReplaced: Bool

    /// The end of the source's cluster, if this one may have run beside it as a trial.
    var rivalEnd: LogTime? { hasFenced ? nil : endOfRival }

    /// Whether it may have replaced the source's cluster.
    package var isSuccessor: Bool { hasFenced || mayHaveReplaced }

    /// Whether it began before the source's cluster ended. It may then be a trial.
    package var isConcurrent: Bool { rivalEnd.map { cluster.whole.start.time < $0 } ?? false }

    /// Whether neither a descent nor a fence shows that it has anything to do with the source.
    package var isStranger: Bool { kinship == .unknown && !hasFenced }

    /// - Parameters:
    ///   - isForked: whether the line's cluster has other histories.
    ///   - descent: the source's.
    ///   - ownEnd: the last archived entry of the source's cluster.
    init(_ line: Histories.Line, isForked: Bool, besides source: Source, with descent: Descent?, ownEnd: ArchivePoint?)
    {
        cluster = line.cluster
        let index = source.point.index
        // What the source knows of this cluster, and what this cluster knows of the source's.
        let itself = Descent.Relative(source.cluster, inherited: index, seen: index)
        let ours = descent?[cluster.id] ?? (cluster.id == source.cluster ? itself : nil)
        let theirs = cluster.descent?[source.cluster]
        if let theirs, theirs.inherited >= index {
            kinship = .descendant
        } else {
            kinship = ours != nil || cluster.descent?.cluster == cluster.id ? .parted : .unknown
        }

        // Of several histories, an index without a time settles only what all of them share.
        let seen = isForked ? line.settled ?? ours.map { min($0.seen, line.trunk) } : ours?.seen
        isPlaced = !isForked || seen != LogIndex(0)
        start = isPlaced ? seen ?? cluster.beginning : nil
        let ancestry = [(source.cluster, index)] + (descent?.ancestors ?? []).map { ($0.cluster, $0.inherited) }
        parting = ancestry.map { id, last in
            let shared = id == line.cluster.id ? seen ?? last : line.cluster.descent?[id]?.inherited ?? LogIndex(0)
            return (id, min(last, shared))
        }.first { $0.1 > LogIndex(0) }

        let end = max(source.point.time, ownEnd?.time ?? .zero)
        let endIndex = max(index, ownEnd?.index ?? index)
        // A higher index with an earlier time is of a history that the source's cluster has lost.
        let times = (cluster.descent?.seenEntries ?? []).filter { $0.cluster == source.cluster && $0.seen >= endIndex }
        let knewTheEnd = theirs.map { $0.seen >= endIndex } == true && (times.compactMap(\.time).max() ?? end) >= end
        let isAncestor = ours.map { $0.inherited > LogIndex(0) } ?? false
        endOfRival = knewTheEnd || isAncestor ? nil : end
        mayHaveReplaced = knewTheEnd || ours == nil && cluster.end.time > end
    }
}

extension ArchivedCluster {
    /// An archived entry as a source. Its time is an earlier one if its piece is damaged.
    package func source(at index: LogIndex) -> Branch.Source {
        var time = backups.last { $0.point.index <= index }?.point.time ?? whole.start.time
        if index > LogIndex(0) { _ = try? forEachEntry(after: index.previous, through: index) { time = $0.time } }
        return Branch.Source(ArchivePoint(index: index, time: time), of: id)
    }
}
