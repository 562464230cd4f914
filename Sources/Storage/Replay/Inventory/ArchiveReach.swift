import Archive
import Backup
import Core
import Store

/// The clusters of several folders as one archive. One folder may have what another lacks, as a node's own has the
/// pieces that the far store has not got yet.
package struct ArchiveReach: Sendable {
    /// Each after those that its founding knew.
    package private(set) var clusters: [ArchivedCluster] = []

    package init() {}

    /// Adds a folder's backups and pieces.
    package mutating func add(_ inventory: ArchiveInventory) {
        for cluster in inventory.clusters {
            let parts = clusters.filter { $0.id == cluster.id } + [cluster]
            put(parts.count == 1 ? cluster : Self.joined(parts, id: cluster.id, name: cluster.name, key: cluster.key))
        }
    }

    /// Adds a backup from which pieces can be replayed, wherever it is. One that cannot be read is passed over.
    package mutating func add(backup path: String, key: BackupKey) {
        guard let backup = try? ArchivedBackup(path: path, key: key) else { return }
        let id = backup.description.cluster
        let parts = clusters.filter { $0.id == id }
        put(Self.joined(parts, and: [backup], id: id, name: backup.description.clusterName, key: key))
    }

    private mutating func put(_ cluster: ArchivedCluster) {
        clusters = (clusters.filter { $0.id != cluster.id } + [cluster]).sortedByDescent()
    }

    private static func joined(
        _ parts: [ArchivedCluster], and backups: [ArchivedBackup] = [], id: ClusterID, name: String, key: BackupKey
    ) -> ArchivedCluster {
        ArchivedCluster(
            id: id, name: name, backups: parts.flatMap(\.backups) + backups,
            listing: PieceListing(of: id, key: key, joining: parts), in: "", key: key)
    }
}

extension [ArchivedCluster] {
    /// Where descent leaves the order open, the times of the ends decide.
    func sortedByDescent() -> [ArchivedCluster] {
        var rest = sorted { $0.end.time < $1.end.time }
        return indices.map { _ in
            rest.remove(at: rest.firstIndex { next in !rest.contains { next.descent?[$0.id] != nil } } ?? 0)
        }
    }
}

extension ArchivedCluster {
    /// The index after which its files begin.
    var firstArchived: LogIndex { min(whole.start.index, pieces.first?.first.previous ?? LogIndex(.max)) }

    /// The index before the cluster's first entry; nil if the archive does not show it. That entry opens a term, which
    /// the first one of a node that began to archive later hardly ever does.
    package var beginning: LogIndex? {
        if descent?.cluster == id, let parent = descent?.ancestors.first {
            return LogIndex(parent.inherited.rawValue &+ Founding.gap)
        }
        guard let piece = pieces.first, piece.first.previous == firstArchived else { return nil }
        // A damaged piece is a gap of its own.
        guard let content = try? read(piece), let entry = content.entries.first else { return firstArchived }
        return entry.term > content.span.before.term ? firstArchived : nil
    }

    /// Its last entry that one of these clusters knew at its founding, if the archive has no later one.
    package func lastIndex(replacedByOneOf clusters: [ArchivedCluster]) -> LogIndex? {
        clusters.compactMap { $0.descent?[id]?.seen }.filter { $0 >= end.index }.max()
    }

    /// The first of a node's last entries that the cluster has replaced by one of a later term, as it does with those
    /// of a deposed leader; nil if the archive shows none.
    package func firstReplaced(among tail: [LogPosition]) -> LogIndex? {
        guard let first = tail.first?.index, let last = tail.last?.index else { return nil }
        var found: LogIndex?
        _ = try? forEachEntry(after: first.previous, through: min(last, end.index)) { entry in
            if found == nil, tail[Int(entry.index.rawValue - first.rawValue)].term < entry.term { found = entry.index }
        }
        return found
    }
}
