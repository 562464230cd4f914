import Backup
import Core
import Store

/// The backups at the top of a node's archive folder that its key opens. Each is read once. Its methods block.
package struct FolderBackups {
    struct File {
        let name: String
        let cluster: ClusterID
        let node: String
        let index: LogIndex
        let time: Int64
        let logTime: LogTime
        /// Whether its cluster was closed for a lost history since. Later pieces may not continue it.
        var isOutdated: Bool = false

        /// The timer says so by the name.
        var isVerified: Bool { name.hasSuffix("-verified.kho") }
    }

    private let folder: ArchiveFolder
    private let key: BackupKey
    /// By index.
    private var files: [File] = []
    /// Whether the folder has other backups, as when the key file lacks a line.
    private(set) var hasUnreadable: Bool = false

    /// Reads nothing yet.
    package init(in folder: ArchiveFolder, key: BackupKey) { (self.folder, self.key) = (folder, key) }

    /// Whether the node archives here, and has no verified backup from which its newest pieces can be replayed.
    package mutating func lacksVerified(of node: String, cluster: ClusterID) throws(DiskError) -> Bool {
        guard let note = try ArchiveNote.read(of: node, cluster: cluster, in: folder) else { return false }
        try refresh()
        return !verified(of: node, cluster: cluster).contains { $0.index >= note.runStart }
    }

    /// Lists the folder again.
    mutating func refresh() throws(DiskError) {
        let known: [String: File] = .init(uniqueKeysWithValues: files.map { ($0.name, $0) })
        let names: [String] = try folder.names(in: "").filter { $0.hasSuffix(".kho") }
        files = names.compactMap { known[$0] ?? read($0) }.sorted { $0.index < $1.index }
        hasUnreadable = files.count < names.count
        for cluster in Set(files.map(\.cluster)) {
            let closing = try LostEnd.lastClosing(of: cluster, in: folder)
            for number in files.indices where files[number].cluster == cluster {
                files[number].isOutdated = files[number].logTime < closing
            }
        }
    }

    /// The node's verified backups, the oldest first.
    func verified(of node: String, cluster: ClusterID) -> [File] {
        all(of: cluster).filter { $0.node == node && $0.isVerified }
    }

    /// The cluster's backups, the oldest first.
    func all(of cluster: ClusterID) -> [File] { files.filter { $0.cluster == cluster && !$0.isOutdated } }

    /// The oldest backup of any cluster that has a name as the timer gives it.
    var oldestOfTimer: File? {
        files.filter { $0.isVerified || $0.name.hasSuffix("Z.kho") || $0.name.contains("Z-stale-") }
            .min { $0.time < $1.time }
    }

    private func read(_ name: String) -> File? {
        guard let source = try? PieceReader.source(folder.path + "/" + name, on: folder.disk),
            let description = try? BackupReader(source, key: key).description,
            let header = try? SnapshotHeader(decoding: description.snapshot)
        else { return nil }
        return File(
            name: name, cluster: description.cluster, node: description.node, index: header.applied.index,
            time: description.time, logTime: header.time)
    }
}
