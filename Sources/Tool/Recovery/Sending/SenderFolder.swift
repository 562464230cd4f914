import Archive
import Console
import Core
import Glibc

/// What the sender reads and writes in a node's archive folder. Paths are relative to it. All methods block.
struct SenderFolder {
    let path: String
    let disk: any Disk

    /// The names in a folder, ascending; none if there is no such folder.
    func names(in folder: String) throws(CommandError) -> [String] {
        do throws(DiskError) { return try disk.names(in: path + "/" + folder) } catch {
            guard error.errno == ENOENT || error.errno == ENOTDIR else { throw CommandError(disk: error) }
            return []
        }
    }

    /// The paths that are exactly so many levels below a folder, without hidden ones.
    func paths(below folder: String, depth: Int) throws(CommandError) -> [String] {
        guard depth > 0 else { return [folder] }
        var found: [String] = []
        for name in try names(in: folder) where !name.hasPrefix(".") {
            found += try paths(below: folder + "/" + name, depth: depth - 1)
        }
        return found
    }

    /// Nil if there is no such file, as after the node has removed an old piece.
    func open(_ file: String) throws(CommandError) -> (any OpenFile)? {
        do throws(DiskError) { return try disk.open(path + "/" + file, .read) } catch {
            guard error.errno == ENOENT || error.errno == ENOTDIR else { throw CommandError(disk: error) }
            return nil
        }
    }

    /// Nil if there is no such file.
    func size(of file: String) throws(CommandError) -> Int? {
        let opened = try open(file)
        do throws(DiskError) { return try opened?.size() } catch { throw CommandError(disk: error) }
    }

    /// The series that the node has written, each as `TREE/CLUSTER-ID/NODE`.
    func series() throws(CommandError) -> [String] {
        try paths(below: PieceName.Tree.pieces.rawValue, depth: 2)
            + paths(below: PieceName.Tree.logs.rawValue, depth: 2)
    }

    /// The whole of a piece or a note; nil if there is no such file.
    func bytes(of file: String) throws(CommandError) -> [UInt8]? {
        guard let opened = try open(file) else { return nil }
        do throws(DiskError) { return try opened.read(opened.size(), at: 0) } catch {
            throw CommandError(disk: error)
        }
    }

    /// Makes or replaces a file durably, with the folders above it. The node never sees a part of it.
    func write(_ bytes: [UInt8], to file: String) throws(CommandError) {
        do throws(DiskError) {
            var folder = path
            for name in file.split(separator: "/").dropLast() {
                _ = try disk.makeFolder(folder + "/" + name)
                try disk.openFolder(folder).sync()
                folder += "/" + name
            }
            let part = try disk.open(folder + "/.part", .replace)
            try part.write(bytes, at: 0)
            try part.syncData()
            try disk.rename(part.path, to: path + "/" + file)
            try disk.openFolder(folder).sync()
        } catch { throw CommandError(disk: error) }
    }

    func remove(_ file: String) throws(CommandError) {
        do throws(DiskError) { try disk.remove(path + "/" + file) } catch { throw CommandError(disk: error) }
    }
}
