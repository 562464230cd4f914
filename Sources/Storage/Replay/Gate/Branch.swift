import Core
import Store

/// The entries of another cluster that some data has not taken into account, and how that cluster is related to it.
///
/// Descent decides which entries count. Times only tell a possible trial, and choose between two safe comparisons
/// where the descent is unknown.
package struct Branch: Sendable {
    /// An entry of a cluster, with what that cluster's founding knew.
    package struct Source: Sendable {
        let cluster: ClusterID
        package let point: ArchivePoint
        let descent: Descent?

        /// - Parameter descent: nil takes that of the cluster's backups.
        package init(_ point: ArchivePoint, of cluster: ClusterID, descent: Descent? = nil) {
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
        /// Unknown, and it may be a descendant or a replacement.
        case possiblyLater
        /// Unknown, and it seems to have ended before the source. What has expired of it is no gap.
        case probablyEarlier
    }

    package let cluster: ArchivedCluster
    package let kinship: Kinship
    /// The entries after this index count; nil for all of a cluster whose beginning is unknown.
    let start: LogIndex?
    /// The last entry from which both descend; nil if that is unknown.
    let parting: (cluster: ClusterID, index: LogIndex)?
    /// The end of the source's cluster, if this one may have run beside it as a trial.
    let rivalEnd: LogTime?
    /// Whether it may have replaced the source's cluster.
    package let isSuccessor: Bool

    /// Whether it began while the source's cluster still ran.
    package var isConcurrent: Bool { rivalEnd.map { cluster.whole.start.time < $0 } ?? false }

    /// Whether it is an older generation that has ended, so that its backups may have expired before its pieces.
    package var isBygone: Bool { kinship == .probablyEarlier && rivalEnd == nil }

    /// Those of the clusters that have such entries, in the same order.
    package static func all(besides source: Source, among clusters: [ArchivedCluster]) -> [Branch] {
        let own = clusters.first { $0.id == source.cluster }
        let inferred = own?.inferredAncestors(among: clusters) ?? [:]
        return clusters.filter { $0.id != source.cluster }.compactMap {
            Branch($0, besides: source, of: own, inferredParting: inferred[$0.id])
        }
    }

    private init?(
        _ cluster: ArchivedCluster, besides source: Source, of own: ArchivedCluster?, inferredParting: LogIndex?
    ) {
        let descent = source.descent ?? own?.descent
        let known =
            descent?[cluster.id] ?? inferredParting.map { Descent.Relative(cluster.id, inherited: $0, seen: $0) }
        if let known, known.seen >= cluster.end.index { return nil }
        self.cluster = cluster
        start = known?.seen ?? cluster.beginning
        let index = source.point.index
        let line = [(source.cluster, index)] + (descent?.ancestors ?? []).map { ($0.cluster, $0.inherited) }
        parting = line.map { id, last in
            (id, id == cluster.id ? last : min(last, cluster.descent?[id]?.inherited ?? LogIndex(0)))
        }.first { $0.1 > LogIndex(0) }
        let theirs = cluster.descent?[source.cluster]
        if let theirs, theirs.inherited >= index {
            kinship = .descendant
        } else if inferredParting != nil, cluster.end.time <= source.point.time {
            kinship = .probablyEarlier
        } else if known != nil || cluster.descent?.cluster == cluster.id {
            kinship = .parted
        } else {
            let mayDescend = cluster.firstArchived.rawValue >= index.rawValue &+ Founding.gap
            kinship = mayDescend || cluster.end.time > source.point.time ? .possiblyLater : .probablyEarlier
        }
        let end = max(source.point.time, own?.end.time ?? .zero)
        let knewTheEnd = theirs.map { $0.seen >= max(index, own?.end.index ?? index) } ?? false
        let isAncestor = known.map { $0.inherited > LogIndex(0) } ?? false
        let isYounger = cluster.generation > index.rawValue / Founding.gap
        rivalEnd = knewTheEnd || isAncestor || kinship == .probablyEarlier && !isYounger ? nil : end
        isSuccessor = knewTheEnd || known == nil && cluster.end.time > end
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
