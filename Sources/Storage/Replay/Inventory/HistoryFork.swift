import Core

/// Evidence that a cluster's archive ends with a history that the cluster has lost, as when its disks were put back.
/// The cluster then uses the same indexes for other entries. Where the two histories part is not known.
package enum HistoryFork: Equatable, Sendable {
    /// This node has found that its log does not continue its pieces.
    case noted(node: String)
    /// The file `later` ends at a later time than the file `lost`, but at no higher index.
    case contradicted(lost: String, later: String)

    /// The last entry of a backup or piece.
    typealias FileEnd = (path: String, point: ArchivePoint)

    /// A node whose archive folder was put back too notices nothing. But in one history, time never runs backwards.
    init?(among ends: [FileEnd]) {
        guard let highest = ends.max(by: { ($0.point.index, $1.point.time) < ($1.point.index, $0.point.time) }),
            let latest = ends.max(by: { $0.point.time < $1.point.time }), latest.point.time > highest.point.time
        else { return nil }
        self = .contradicted(lost: highest.path, later: latest.path)
    }
}
