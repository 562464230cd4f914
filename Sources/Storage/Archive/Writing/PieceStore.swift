import Backup
import Core
import Glibc

/// Puts one node's pieces into its archive folder and its outbox. Owned by one thread; its methods block.
///
/// A piece is synced under a staging name, linked to its name, and linked into the outbox. The staging name goes last,
/// so after a crash it tells which piece may lack its link in the outbox.
package final class PieceStore {
    package let folder: ArchiveFolder
    package let origin: PieceOrigin
    package let key: BackupKey
    let disk: any LinkingDisk
    let hasOutbox: Bool
    private let freeBytesMin: Int
    /// What pieces of the log leave free besides. It grows with them, as the logs and states on the disk do, so that a
    /// small disk still archives a small repository.
    private var marginBytes: Int = 0
    /// An entry is in the log and the state of up to two nodes on one disk.
    private static let marginFactor: Int = 4
    /// The folders whose names this process has made durable.
    private var madeFolders: Set<String> = []

    /// Touches no file. With less than `freeBytesMin` free, writing fails with ENOSPC.
    package init(
        _ settings: ArchiveSettings, origin: PieceOrigin, key: BackupKey, freeBytesMin: Int = 0,
        disk: any LinkingDisk = SystemDisk.shared
    ) {
        folder = ArchiveFolder(settings.folder, disk: disk)
        (self.origin, self.key, self.disk) = (origin, key, disk)
        (hasOutbox, self.freeBytesMin) = (settings.hasOutbox, freeBytesMin)
    }

    /// This node's pieces in the tree.
    package func series(in tree: PieceName.Tree) -> PieceSeries {
        folder.series(of: origin.node, cluster: origin.cluster, in: tree)
    }

    /// Stores the piece durably; EEXIST if its path is taken. After any error the piece may be there or not, so the
    /// caller reads its position from the folder again.
    package func write(_ piece: PieceWriter) throws(DiskError) {
        try recover()
        try checkSpace(for: piece.path.name.tree == .pieces ? marginBytes : 0)
        var bytes: [UInt8] = []
        piece.write(key: key) { bytes += $0 }
        if piece.path.name.tree == .pieces {
            marginBytes = min(marginBytes + Self.marginFactor * bytes.count, Limits.archiveMarginBytes(freeBytesMin))
            try checkSpace(for: marginBytes)
        }
        let (staged, path): (String, String) = (folder.stagingPath(of: piece.path), folder.path(of: piece.path))
        // A piece of a lost history may still wait in the outbox under this name.
        for taken in [path, folder.outbox.path(of: piece.path)] where try disk.exists(taken) {
            throw DiskError("make", taken, EEXIST)
        }
        let work: any OpenFolder = try makeFolder(ArchiveFolder.workFolder(of: origin.node))
        let file: any OpenFile = try disk.open(staged, .replace)
        try file.write(bytes, at: 0)
        try file.writeOut { .some }
        try file.syncData()
        try work.sync()
        try finish(piece.path)
    }

    /// Finishes the piece that a crash or an error has interrupted, or removes it if it has no name yet.
    func recover() throws(DiskError) {
        for piece in try folder.staged(by: origin.node) {
            if try disk.exists(folder.path(of: piece)) {
                try finish(piece)
            } else {
                try disk.remove(folder.stagingPath(of: piece))
            }
        }
    }

    /// Puts the pieces that were written without an outbox into it.
    func linkAllIntoOutbox() throws(DiskError) {
        for series in PieceName.Tree.allCases.map(series) {
            for day in try series.days() {
                var target: (any OpenFolder)?
                for piece in try series.pieces(on: day) {
                    target = try link(folder.path(of: piece), as: piece.name.description, in: "outbox/" + piece.folder)
                }
                try target?.sync()
            }
        }
    }

    /// Throws ENOSPC if so many bytes would leave the folder's disk low on space.
    func checkSpace(for bytes: Int = 0) throws(DiskError) {
        guard try makeFolder("").freeBytes() - bytes >= freeBytesMin else {
            throw DiskError("write", folder.path, ENOSPC)
        }
    }

    /// Whether the disk is within a quarter of being low on space.
    func isShortOfSpace() throws(DiskError) -> Bool { try makeFolder("").freeBytes() < freeBytesMin + freeBytesMin / 4 }

    private func finish(_ piece: PiecePath) throws(DiskError) {
        let staged: String = folder.stagingPath(of: piece)
        try link(staged, as: piece.name.description, in: piece.folder).sync()
        if hasOutbox { try link(staged, as: piece.name.description, in: "outbox/" + piece.folder).sync() }
        try disk.remove(staged)
    }

    /// Links a file into a folder below the archive's, unless the name is there. Returns that folder, to be synced.
    func link(_ path: String, as name: String, in below: String) throws(DiskError) -> any OpenFolder {
        var attempts: Int = 3
        while true {
            do throws(DiskError) {
                let target: any OpenFolder = try makeFolder(below)
                do throws(DiskError) { try disk.link(path, as: target.path + "/" + name) } catch {
                    guard error.errno == EEXIST else { throw error }
                }
                return target
            } catch {
                // A transport may remove the outbox's empty folders at any moment.
                attempts -= 1
                guard error.errno == ENOENT, attempts > 0 else { throw error }
            }
        }
    }

    /// Makes a folder below the archive's, and those between, with durable names.
    func makeFolder(_ below: String) throws(DiskError) -> any OpenFolder {
        if madeFolders.count > 64 { madeFolders = [] }
        var path: String = folder.path
        try makeRoot(path)
        for name in below.split(separator: "/") {
            let above: String = path
            path += "/" + name
            if try disk.makeFolder(path) { madeFolders.remove(path) }
            if !madeFolders.contains(path) { try disk.openFolder(above).sync() }
            madeFolders.insert(path)
        }
        return try disk.openFolder(path)
    }

    /// Makes the archive's folder and those above it. The node may lack the right to open those.
    private func makeRoot(_ path: String) throws(DiskError) {
        if try !disk.exists(path) {
            if let slash = path.lastIndex(of: "/"), slash > path.startIndex { try makeRoot(String(path[..<slash])) }
            _ = try disk.makeFolder(path)
        } else if madeFolders.contains(path) {
            return
        }
        do throws(DiskError) { try disk.openFolder(path + "/..").sync() } catch {
            guard [EACCES, EINVAL, EROFS].contains(error.errno) else { throw error }
        }
        madeFolders.insert(path)
    }
}
