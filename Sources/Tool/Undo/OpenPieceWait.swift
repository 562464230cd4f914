import Archive
import Core

/// Decides when the nodes of an archive's folder have put all writes from before the wait into pieces. It has no clock.
struct OpenPieceWait {
    /// After this time a healthy node hands a committed entry to its archive, even if it has not applied it.
    private static let handoverTime: Duration = .seconds(3)
    private static let patience: Duration = .seconds(30)

    private let folder: ArchiveFolder
    private let nodes: [String]
    /// For each running node, a round that begins after the handover.
    private var awaited: [String: Int] = [:]
    /// Whether nodes are running, and none of them had written its piece at the last look.
    private(set) var isBehind: Bool = false
    /// Whether a node was archiving to the folder at the last look.
    private(set) var hasRunningNode: Bool = false

    /// Returns nil if no node has archived to this folder itself, as in a far store.
    init?(in path: String) {
        let folder: ArchiveFolder = .init(path)
        let names: [String] = (try? folder.disk.names(in: path + "/nodes")) ?? []
        self.folder = folder
        nodes = names.filter { FileAccess.exists(folder.workPath("note", of: $0)) }
        if nodes.isEmpty { return nil }
    }

    /// Looks at the nodes. If none runs, one may be starting, so the wait lasts as long as a piece stays open.
    mutating func isOver(after waited: Duration) -> Bool {
        guard waited >= Self.handoverTime else { return false }
        var (running, done): (Int, Int) = (0, 0)
        for node in nodes {
            guard let pending = PendingRounds.read(of: node, in: folder) else { continue }
            // A node that opens the folder again counts from the beginning.
            let round: Int = min(awaited[node] ?? .max, pending.upperBound)
            awaited[node] = round
            running += 1
            if pending.lowerBound > round { done += 1 }
        }
        hasRunningNode = running > 0
        isBehind = hasRunningNode && done == 0
        return running == 0 ? waited >= Limits.openPieceTime : done == running || waited >= Self.patience
    }
}
