import Archive
import Core

/// The ends of all series, as the nodes have noted them in an archive. A note reaches the store after its pieces.
package struct NotedEnds {
    private var notes: [(series: PieceSeries, ends: SeriesEnds)] = []
    private let now: Int64

    /// Must come before the pieces are listed: a mount caches its listings. Blocks.
    package init(in path: String, now: Int64 = WallClock.now()) {
        self.now = now
        let (folder, noted): (ArchiveFolder, ArchiveFolder) = (ArchiveFolder(path), ArchiveFolder(path + "/ends"))
        for tree in PieceName.Tree.allCases {
            for cluster in (try? noted.clusters(in: tree)) ?? [] {
                for node in (try? noted.nodes(of: cluster, in: tree)) ?? [] {
                    let series: PieceSeries = folder.series(of: node, cluster: cluster, in: tree)
                    if let ends = SeriesEnds(of: series) { notes.append((series, ends)) }
                }
            }
        }
    }

    /// The cluster's noted pieces that are absent, and too young to have expired. Blocks.
    func missing(of cluster: ClusterID, on days: DrillDays) -> [PiecePath] {
        var found: [PiecePath] = []
        for (series, ends) in notes where series.cluster == cluster {
            let firstKept = ends.firstKeptDay(at: now)
            for piece in ends.pieces where piece.day >= firstKept && !days.skippedFolders.contains(piece.folder) {
                if FileAccess.isMissing(series.folder.path(of: piece)) { found.append(piece) }
            }
        }
        return found
    }

    /// The entries that the node keeps and has stored; nil without its note.
    func indexes(of node: String, in cluster: ClusterID) -> ClosedRange<LogIndex>? {
        let note = notes.first { $0.series.tree == .pieces && $0.series.cluster == cluster && $0.series.node == node }
        let ranges: [ClosedRange<LogIndex>] = note?.ends.pieces.compactMap(\.name.indexes) ?? []
        guard let first = ranges.map(\.lowerBound).min(), let last = ranges.map(\.upperBound).max() else { return nil }
        return first...last
    }

    /// The first day that no node is expiring; nil without a note.
    func firstKeptDay(of cluster: ClusterID, in tree: PieceName.Tree) -> LocalDay? {
        notes.filter { $0.series.tree == tree && $0.series.cluster == cluster }.map { $0.ends.firstKeptDay(at: now) }
            .max()
    }
}
