import Core
import Glibc

/// The layout of an archive's folder, or of a copy of it. It lists one level at a time, so that a caller reads only
/// the days that it needs. A missing folder is empty, and names that do not belong are passed over. Its methods block.
package struct ArchiveFolder: Sendable {
    package let path: String
    package let disk: any Disk

    package init(_ path: String, disk: any Disk = SystemDisk.shared) { (self.path, self.disk) = (path, disk) }

    /// The files that are not stored at the far end yet, in the same layout.
    package var outbox: ArchiveFolder { ArchiveFolder(path + "/outbox", disk: disk) }

    /// The path of a piece's file.
    package func path(of piece: PiecePath) -> String { "\(path)/\(piece)" }

    /// The clusters that have a folder in the tree.
    package func clusters(in tree: PieceName.Tree) throws(DiskError) -> [ClusterID] {
        try names(in: tree.rawValue).compactMap { ClusterID($0) }
    }

    /// The names of the cluster's nodes that have a folder in the tree.
    package func nodes(of cluster: ClusterID, in tree: PieceName.Tree) throws(DiskError) -> [String] {
        try names(in: "\(tree.rawValue)/\(cluster)").filter { CertificateName.isPart($0) }
    }

    /// The folders with pieces of the cluster's log: `NODE`, and `NODE~TIME` for what a node has set aside.
    package func logSeries(of cluster: ClusterID) throws(DiskError) -> [PieceSeries] {
        try names(in: "pieces/\(cluster)").filter { CertificateName.isPart(PiecePath.originalName(of: $0)) }
            .map { series(of: $0, cluster: cluster, in: .pieces) }
    }

    /// One node's pieces in the tree.
    package func series(of node: String, cluster: ClusterID, in tree: PieceName.Tree) -> PieceSeries {
        PieceSeries(folder: self, tree: tree, cluster: cluster, node: node)
    }

    /// The names in a folder below this one.
    func names(in folder: String) throws(DiskError) -> [String] {
        do throws(DiskError) { return try disk.names(in: folder.isEmpty ? path : path + "/" + folder) } catch {
            guard error.errno == ENOENT || error.errno == ENOTDIR else { throw error }
            return []
        }
    }

    // MARK: A node's own folder

    /// The folder of a node's note and of its unfinished pieces, relative to the archive's.
    static func workFolder(of node: String) -> String { "nodes/" + node }

    /// The path of a file in that folder.
    package func workPath(_ name: String, of node: String) -> String { "\(path)/\(Self.workFolder(of: node))/\(name)" }

    /// Where a piece is until it has all its names: its path with `+` for `/`.
    func stagingPath(of piece: PiecePath) -> String {
        let name: String = piece.description.split(separator: "/").joined(separator: "+")
        return "\(path)/\(Self.workFolder(of: piece.node))/\(name).part"
    }

    /// The node's unfinished pieces.
    func staged(by node: String) throws(DiskError) -> [PiecePath] {
        try names(in: Self.workFolder(of: node)).filter { $0.hasSuffix(".part") }.compactMap { name in
            let parts: [String] = name.dropLast(5).split(separator: "+", maxSplits: 4).map(String.init)
            guard parts.count == 5, let tree = PieceName.Tree(rawValue: parts[0]), let cluster = ClusterID(parts[1]),
                let day = LocalDay(folderName: parts[3]), let name = PieceName(parts[4], in: tree)
            else { return nil }
            return PiecePath(cluster: cluster, node: node, day: day, name: name)
        }
    }
}
