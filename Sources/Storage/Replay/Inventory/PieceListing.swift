import Archive
import Backup
import Core
import Glibc

/// Lists one cluster's pieces by their names. It opens only those that begin or end a node's unbroken run: a renamed
/// or foreign piece is among them, and would otherwise look like a gap.
struct PieceListing {
    private let cluster: ClusterID
    private let key: BackupKey
    private(set) var pieces: [ArchivedPiece] = []
    private(set) var faults: [ArchiveFault] = []
    /// The cluster's name; nil if no piece could be opened.
    private(set) var name: String?
    /// Of the pieces that were opened.
    private(set) var ends: [HistoryFork.FileEnd] = []
    /// What a node has noted, if it still holds.
    private(set) var fork: HistoryFork?

    init(of cluster: ClusterID, in folder: String, key: BackupKey, skipping skipped: Set<String>) throws(DiskError) {
        (self.cluster, self.key) = (cluster, key)
        for found in try ArchiveFolder(folder).logSeries(of: cluster) {
            let (node, series) = (PiecePath.originalName(of: found.node), "pieces/\(cluster)/\(found.node)")
            let days = try Self.names(in: "\(folder)/\(series)").filter { !skipped.contains("\(series)/\($0)") }
            let own: [ArchivedPiece] = try Self.pieces(of: node, in: days.map { "\(folder)/\(series)/\($0)" })
            let noted = ArchiveFolder(folder).series(of: node, cluster: cluster, in: .pieces)
            let lasting = try LostEnd(of: noted, in: .store)
            // A far store keeps the first note after the node has set those pieces aside.
            if let lost = try LostEnd(of: noted), let last = own.last, last.last <= lost.index,
                lasting?.closedAt == nil || lasting?.index != lost.index
            {
                fork = .noted(node: node, lost)
            } else if let lost = lasting, fork?.lostEnd?.precedes(lost) != false {
                fork = .noted(node: node, lost)
            }
            for (place, piece) in own.enumerated() {
                let follows: Bool = place > 0 && own[place - 1].last == piece.first.previous
                let leads: Bool = place + 1 < own.count && own[place + 1].first.previous == piece.last
                let isPlain: Bool = follows && leads && piece.foundName == nil && piece.first > LogIndex(1)
                if isPlain { pieces.append(piece) } else { examine(piece) }
            }
        }
        pieces.sort { $0.first < $1.first }
    }

    /// The pieces of one cluster in several folders.
    init(of cluster: ClusterID, key: BackupKey, joining parts: [ArchivedCluster]) {
        self.cluster = cluster
        self.key = key
        pieces = parts.flatMap(\.pieces).sorted { $0.first < $1.first }
        faults = parts.flatMap(\.faults)
        let forks = parts.compactMap(\.fork)
        fork = forks.first { $0.lostEnd?.isAccepted != true } ?? forks.first
    }

    /// Some of a cluster's pieces.
    init(_ pieces: [ArchivedPiece], of cluster: ArchivedCluster) {
        self.cluster = cluster.id
        key = cluster.key
        self.pieces = pieces.sorted { $0.first < $1.first }
        faults = cluster.faults
    }

    /// A file whose name has no indexes gets 0 for both.
    private static func pieces(of node: String, in days: [String]) throws(DiskError) -> [ArchivedPiece] {
        var found: [ArchivedPiece] = []
        for day in days {
            for name in try names(in: day) {
                let original = PiecePath.originalName(of: name)
                guard original.hasSuffix(".piece") else { continue }
                let indexes: ClosedRange<LogIndex>? = PieceName(original, in: .pieces)?.indexes
                let isPlain = indexes != nil && original == name
                found.append(
                    ArchivedPiece(
                        folder: day, node: node, first: indexes?.lowerBound ?? LogIndex(0),
                        last: indexes?.upperBound ?? LogIndex(0), foundName: isPlain ? nil : name))
            }
        }
        return found.sorted { $0.first < $1.first }
    }

    /// A running node may have removed the folder meanwhile.
    private static func names(in folder: String) throws(DiskError) -> [String] {
        do throws(DiskError) { return try SystemDisk.shared.names(in: folder) } catch {
            guard error.errno == ENOENT || error.errno == ENOTDIR else { throw error }
            return []
        }
    }

    /// A faulty piece stays listed, so that a replay which needs it names it.
    private mutating func examine(_ listed: ArchivedPiece) {
        var piece: ArchivedPiece = listed
        do throws(ArchiveFault) {
            let (reader, span): (PieceReader, PieceSpan) = try piece.open(of: cluster, key: key)
            name = reader.description.origin.clusterName
            ends.append((piece.path, ArchivePoint(index: span.last, time: span.lastTime)))
        } catch {
            faults.append(error)
            if case .piece(.misplaced(let proper)) = error.cause, let indexes = proper.name.indexes {
                // The file may also have replaced the piece whose name it has.
                if listed.foundName == nil, pieces.last?.last == listed.first.previous,
                    listed.first > indexes.upperBound
                {
                    pieces.append(listed)
                }
                (piece.first, piece.last, piece.foundName) = (indexes.lowerBound, indexes.upperBound, listed.name)
            }
        }
        if piece.first > LogIndex(0) { pieces.append(piece) }
    }
}

extension LostEnd {
    /// Whether another node's note is the later word. A node that was down has not noted an acceptance.
    fileprivate func precedes(_ other: LostEnd) -> Bool {
        guard place == .store, let own = closedSince ?? time, let later = other.closedSince ?? other.time else {
            return false
        }
        return own == later ? other.isAccepted : own < later
    }
}
