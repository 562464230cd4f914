import Core

/// The pieces of one node and cluster in one tree of an archive. Its methods block.
package struct PieceSeries: Sendable {
    package let folder: ArchiveFolder
    package let tree: PieceName.Tree
    package let cluster: ClusterID
    package let node: String

    /// Its folder, relative to the archive's.
    var path: String { "\(tree.rawValue)/\(cluster)/\(node)" }

    /// The folder of a day, relative to the archive's.
    package func dayPath(_ day: LocalDay) -> String { path + "/" + day.folderName }

    /// The days that have a folder, the oldest first. A folder may be empty.
    package func days() throws(DiskError) -> [LocalDay] {
        try folder.names(in: path).compactMap(LocalDay.init(folderName:))
    }

    /// The pieces of a day, by index or by file and offset.
    package func pieces(on day: LocalDay) throws(DiskError) -> [PiecePath] {
        try folder.names(in: path + "/" + day.folderName).compactMap { PieceName($0, in: tree) }.sorted()
            .map { PiecePath(cluster: cluster, node: node, day: day, name: $0) }
    }

    /// The first piece of the first day that has one.
    package func first() throws(DiskError) -> PiecePath? {
        for day in try days() { if let piece = try pieces(on: day).first { return piece } }
        return nil
    }

    /// The last piece of the last day that has one.
    package func last() throws(DiskError) -> PiecePath? {
        for day in try days().reversed() { if let piece = try pieces(on: day).last { return piece } }
        return nil
    }
}
