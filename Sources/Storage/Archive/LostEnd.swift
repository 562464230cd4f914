import Core

/// A node's finding that its log does not continue pieces of its own: the file `ends/PLACE/CLUSTER-ID/NODE`. Its
/// methods block.
///
///     INDEX [TIME [CLOSING-INDEX CLOSING-TIME ACCEPTED]]
package struct LostEnd: Equatable, Sendable {
    /// Where those pieces are.
    package enum Place: String, Sendable {
        /// In the node's folder, so it writes no more. A far store deletes nothing, so the finding holds only while the
        /// node has no later piece.
        case folder = "lost"
        /// Only in the far store, since the folder was put back too, or set aside in the folder. The node goes on, and
        /// the finding holds for good.
        case store = "forked"
    }

    /// The end of those pieces; the highest index if the file cannot be read.
    package let index: LogIndex
    /// The time of that entry, which tells it from those of other histories. Only a finding in the store has it.
    package let time: LogTime?
    package let place: Place
    /// The entry that has closed the cluster for this loss. The files from its time on are of the present history.
    package private(set) var closedAt: LogIndex?
    package private(set) var closedSince: LogTime?
    /// Whether an administrator has accepted the loss.
    package private(set) var isAccepted: Bool = false

    package init(index: LogIndex, time: LogTime? = nil, in place: Place = .folder) {
        self.index = index
        self.time = time
        self.place = place
    }

    /// The lasting finding, with what the cluster has done about it.
    package func closed(at entry: LogIndex, since: LogTime, isAccepted: Bool) -> LostEnd {
        var closed = LostEnd(index: index, time: time, in: .store)
        closed.closedAt = entry
        closed.closedSince = since
        closed.isAccepted = isAccepted
        return closed
    }

    /// Nil if there is no such file.
    package init?(of series: PieceSeries, in place: Place = .folder) throws(DiskError) {
        let path = Self.path(of: series, in: place)
        guard try series.folder.disk.exists(path) else { return nil }
        let bytes: [UInt8] = (try? series.folder.disk.open(path, .read).read(128, at: 0)) ?? []
        let words = bytes.dropLast().split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
        let time = words.dropFirst().first.flatMap { Int64($0) }.flatMap { $0 == 0 ? nil : LogTime(milliseconds: $0) }
        self.init(index: LogIndex(words.first.flatMap { UInt64($0) } ?? .max), time: time, in: place)
        guard words.count == 5, let entry = UInt64(words[2]), let since = Int64(words[3]) else { return }
        self = closed(at: LogIndex(entry), since: LogTime(milliseconds: since), isAccepted: words[4] == "1")
    }

    /// Writes the file durably, also on a disk that is too low on space for pieces.
    package func write(to store: PieceStore) throws(DiskError) {
        let folder: any OpenFolder = try store.makeFolder("ends/\(place.rawValue)/\(store.origin.cluster)")
        let file: any OpenFile = try store.disk.open("\(folder.path)/.\(store.origin.node).new", .replace)
        var text = "\(index)\(time.map { " \($0.milliseconds)" } ?? "")"
        if let closedAt, let closedSince {
            text = "\(index) \(time?.milliseconds ?? 0) \(closedAt) \(closedSince.milliseconds) \(isAccepted ? 1 : 0)"
        }
        try file.write(Array((text + "\n").utf8), at: 0)
        try file.syncData()
        try store.disk.rename(file.path, to: Self.path(of: store.series(in: .pieces), in: place))
        try folder.sync()
    }

    /// When the cluster was last closed for a lost history, as far as the folder's nodes have noted that.
    static func lastClosing(of cluster: ClusterID, in folder: ArchiveFolder) throws(DiskError) -> LogTime {
        var last: LogTime = .zero
        for node in try folder.names(in: "ends/\(Place.store.rawValue)/\(cluster)") {
            let noted = try LostEnd(of: folder.series(of: node, cluster: cluster, in: .pieces), in: .store)
            last = max(last, noted?.closedSince ?? last)
        }
        return last
    }

    static func remove(from store: PieceStore) throws(DiskError) {
        try store.disk.remove(path(of: store.series(in: .pieces), in: .folder))
    }

    private static func path(of series: PieceSeries, in place: Place) -> String {
        "\(series.folder.path)/ends/\(place.rawValue)/\(series.cluster)/\(series.node)"
    }
}
