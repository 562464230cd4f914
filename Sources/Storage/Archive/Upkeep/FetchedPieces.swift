import Core

/// Compares the log with the pieces in `fetched/`: the transport puts there the last piece that the far store has of
/// this node, if the folder lacks it. That is so after the machine was put back to a snapshot, but also after the
/// folder was emptied. Only the log tells the two apart. Owned by one thread; its methods block.
///
/// A piece of the present history is removed. One of a lost history stays until the loss is accepted, which keeps the
/// transport from replacing the store's `last/backup.kho`.
package struct FetchedPieces {
    private let store: PieceStore
    private var folder: ArchiveFolder { ArchiveFolder(store.folder.path + "/fetched", disk: store.disk) }

    package init(_ store: PieceStore) { self.store = store }

    /// `rewound` once a lost history is found, and `unknownKey` while a piece cannot be compared for lack of its key.
    ///
    /// - Parameters:
    ///   - applied: the index and the time of the node's state.
    ///   - isAccepted: whether the cluster has accepted the loss of a history that ends so.
    ///   - isSettled: whether the cluster has taken this last entry of another cluster into account.
    ///   - committed: returns the committed entries after an index; nil if that is not committed yet.
    package func finding(
        applied: (index: LogIndex, time: LogTime), isAccepted: (LostEnd) -> Bool = { _ in false },
        isSettled: (ClusterID, LogEntry) -> Bool = { _, _ in true }, committed: (LogIndex) -> CommittedItems?
    ) throws(DiskError) -> ArchiveError? {
        if let known = try LostEnd(of: store.series(in: .pieces), in: .store), !known.isAccepted {
            return .rewound(known.index)
        }
        for cluster in try folder.clusters(in: .pieces) {
            guard let piece = try folder.series(of: store.origin.node, cluster: cluster, in: .pieces).last() else {
                continue
            }
            // A cluster that was recovered has a new id.
            if cluster == store.origin.cluster, lacksKey(of: piece) { return .unknownKey(path: folder.path(of: piece)) }
            let last = entries(of: piece, in: folder).last
            if let last, cluster != store.origin.cluster {
                guard isSettled(cluster, last) else { continue }
            } else if let last {
                // Time never runs backwards.
                var isLost = applied.index <= last.index && applied.time > last.time
                if !isLost {
                    guard applied.index >= last.index, let items = committed(last.index.previous) else { continue }
                    guard items.before.index >= last.index || !items.items.isEmpty else { continue }
                    isLost = try ownEntry(at: last.index, among: items.items).map { $0 != last } ?? false
                }
                if isLost, case let end = LostEnd(index: last.index, time: last.time, in: .store), !isAccepted(end) {
                    try end.write(to: store)
                    return .rewound(last.index)
                }
            }
            try store.disk.remove(folder.path(of: piece))
        }
        return nil
    }

    /// The last entry of each other cluster that this node has archived since its own cluster's first piece. There is
    /// one if a restoration was undone by putting the old directory back.
    package func endsOfLaterClusters() throws(DiskError) -> [(cluster: ClusterID, last: LogEntry)] {
        let others = try store.folder.clusters(in: .pieces).filter { $0 != store.origin.cluster }
        guard !others.isEmpty, let first = try store.series(in: .pieces).first(),
            let began = entries(of: first, in: store.folder).first?.time
        else { return [] }
        var ends: [(cluster: ClusterID, last: LogEntry)] = []
        for cluster in others {
            let piece = try store.folder.series(of: store.origin.node, cluster: cluster, in: .pieces).last()
            guard let last = piece.flatMap({ entries(of: $0, in: store.folder).last }), last.time > began else {
                continue
            }
            ends.append((cluster, last))
        }
        return ends
    }

    /// A key that was rotated after the snapshot is lost with that history.
    private func lacksKey(of piece: PiecePath) -> Bool {
        do throws(PieceError) { _ = try PieceReader(piece, in: folder, key: store.key) } catch {
            return error == .frames(.wrongKey)
        }
        return false
    }

    /// From the log, or from the node's pieces if the log is past it. Nil if neither has it.
    private func ownEntry(at index: LogIndex, among items: [PieceItem]) throws(DiskError) -> LogEntry? {
        for case .entry(let entry) in items where entry.index == index { return entry }
        let series = store.series(in: .pieces)
        for day in try series.days().reversed() {
            guard let piece = try series.pieces(on: day).last(where: { $0.name.indexes?.contains(index) == true })
            else {
                continue
            }
            return entries(of: piece, in: store.folder).first { $0.index == index }
        }
        return nil
    }

    /// As far as they can be read.
    private func entries(of piece: PiecePath, in folder: ArchiveFolder) -> [LogEntry] {
        var reader = try? PieceReader(piece, in: folder, key: store.key)
        var all: [LogEntry] = []
        while let items = try? reader?.nextItems() { for case .entry(let entry) in items { all.append(entry) } }
        return all
    }
}
