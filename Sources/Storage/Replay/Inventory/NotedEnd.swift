import Archive
import Core

/// The last piece of a node's log, as its note in `ends/` names it. Nothing else shows that a copy was cut short.
package struct NotedEnd: Sendable {
    package let cluster: ClusterID
    /// Where the piece should be.
    package let path: String
    /// The index of its last entry.
    package let last: LogIndex

    /// Reads the notes of a folder. To be called before its pieces are listed, since a note follows its pieces.
    package static func all(in path: String) -> [NotedEnd] {
        let folder = ArchiveFolder(path)
        let notes = ArchiveFolder(path + "/ends")
        var found: [NotedEnd] = []
        for cluster in (try? notes.clusters(in: .pieces)) ?? [] {
            for node in (try? notes.nodes(of: cluster, in: .pieces)) ?? [] {
                let ends = SeriesEnds(of: folder.series(of: node, cluster: cluster, in: .pieces))
                guard let piece = ends?.pieces.max(by: { $0.name < $1.name }), let indexes = piece.name.indexes else {
                    continue
                }
                found.append(NotedEnd(cluster: cluster, path: folder.path(of: piece), last: indexes.upperBound))
            }
        }
        return found
    }
}
