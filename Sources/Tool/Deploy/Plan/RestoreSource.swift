import Console
import Core
import Records

/// Data with which `kho restore` could begin the new cluster.
struct RestoreSource: Equatable {
    /// The storage node that has it; nil for the archive.
    var node: String?
    var cluster: String
    /// The term of the last entry, which only a running node tells.
    var term: Int64?
    var index: Int64
    /// The time of the last entry, in milliseconds since 1970.
    var time: Int64
    /// The clusters that the archive shows to have a successor, each with the last index that it knew.
    var replaced: Document = .null

    /// The source that ends last. A node wins over an archive that ends with the same entry, since it needs no replay.
    static func newest(of sources: [RestoreSource]) -> RestoreSource? {
        let running = sources.filter { $0.term != nil }.max { ($0.term ?? 0, $0.index) < ($1.term ?? 0, $1.index) }
        // Entries that a later leader has replaced may have higher indexes than its own, but they are older.
        let nodes = sources.filter { $0 == running || $0.node != nil && $0.term == nil }
        let node = nodes.max { ($0.time, $0.index) < ($1.time, $1.index) }
        guard let archive = sources.first(where: { $0.node == nil }) else { return node }
        guard let node else { return archive }
        if archive.cluster == node.cluster { return archive.index > node.index ? archive : node }
        if let known = archive.replaced[node.cluster]?.int, node.index <= known { return archive }
        // Each restoration adds 2^32 to the indexes, also one that sets the time back.
        return node.index >> 32 <= archive.index >> 32 && archive.time > node.time ? archive : node
    }

    /// The last restorable entry of an archive's newest cluster; nil if it has none of this name.
    ///
    /// - Parameters:
    ///   - list: the answer of `kho archive list`.
    ///   - former: clusters that are known to be replaced. They count only if there is no other.
    /// - Throws: if two clusters ran at the same time, since the later one may be a trial.
    static func archive(in list: Document, named name: String, former: [String]) throws(CommandError) -> RestoreSource?
    {
        let replaced = list["replaced"] ?? .null
        var periods: [(start: Int64, end: RestoreSource)] = []
        for row in list["periods"]?.array ?? [] where row["cluster"]?.string == name && row["state"] != "gap" {
            guard let id = row["clusterID"]?.string, let index = row["lastIndex"]?.int,
                let start = TimestampText.parse(row["firstTime"]?.string ?? ""),
                let time = TimestampText.parse(row["lastTime"]?.string ?? "")
            else { continue }
            periods.append((start, RestoreSource(cluster: id, index: index, time: time, replaced: replaced)))
        }
        for old in [former, replaced.members?.map(\.name) ?? []]
        where periods.contains(where: { !old.contains($0.end.cluster) }) {
            periods.removeAll { old.contains($0.end.cluster) }
        }
        guard let newest = periods.map(\.end).max(by: { ($0.time, $0.index) < ($1.time, $1.index) }) else { return nil }
        let start = periods.filter { $0.end.cluster == newest.cluster }.map(\.start).min() ?? 0
        guard let other = periods.map(\.end).last(where: { $0.cluster != newest.cluster && $0.time > start }) else {
            return newest
        }
        throw .checkFailed(
            "two clusters of the archive ran at the same time, so one may be a trial",
            details: [other, newest].map { "cluster \($0.cluster) ends at \(TimestampText.write($0.time))" },
            remedy: "choose one with --cluster-id")
    }
}
