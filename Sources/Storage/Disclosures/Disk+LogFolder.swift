import Core
import Glibc

/// What the log asks of the disk about its folder. Only the system's disk has users and permissions.
extension Disk {
    /// The free bytes for a folder that may not exist yet. Throws if this process could not write a log there.
    /// Changes nothing.
    package func freeBytes(forLogIn folder: String) throws(DiskError) -> Int {
        let nearest = try nearestFolder(to: folder)
        let free = try openFolder(nearest).freeBytes()
        if self is SystemDisk, access(nearest, W_OK | X_OK) != 0 { throw DiskError("write", nearest, errno) }
        return free
    }

    /// The path, or the nearest one above it that exists.
    package func nearestFolder(to path: String) throws(DiskError) -> String {
        var path = path
        while path != "/", path != ".", try !exists(path) { path = Self.folder(above: path) }
        return path
    }

    /// Makes the folder, with mode 0700, and those above it.
    func makePrivateFolder(_ path: String) throws(DiskError) {
        let above = Self.folder(above: path)
        // An attempt that has failed may have left the folder above without a durable name.
        if above != path, try !exists(above) { try makePrivateFolder(above) } else { try syncName(of: above) }
        if try makeFolder(path) { try restrict(path, to: 0o700) }
        try syncName(of: path)
    }

    /// Makes the path's name durable, like `FileAccess.syncName`.
    func syncName(of path: String) throws(DiskError) {
        do throws(DiskError) { try openFolder(Self.folder(above: path)).sync() } catch {
            guard error.errno == EACCES || error.errno == EINVAL else { throw error }
        }
    }

    /// An empty file with mode 0600.
    func makePrivateFile(_ path: String) throws(DiskError) -> any OpenFile {
        let file = try open(path, .replace)
        try restrict(path, to: 0o600)
        return file
    }

    /// When the file's first line was written; nil if it has none. All lines of a file are of one day.
    func firstTime(of file: LogFile, in folder: String) throws(DiskError) -> Int64? {
        let reader = try LogFileReader(file, in: folder, on: self)
        while let bytes = try reader.next({ [UInt8]($0) }) {
            if let line = DisclosureLine(parsing: bytes) { return line.time }
        }
        return nil
    }

    /// Another user's file keeps its mode, as on a volume that this user may write through its group.
    private func restrict(_ path: String, to mode: mode_t) throws(DiskError) {
        if self is SystemDisk, chmod(path, mode) != 0, errno != EPERM { throw DiskError("make", path, errno) }
    }

    private static func folder(above path: String) -> String {
        let slash = UInt8(ascii: "/")
        let above = path.utf8.split(separator: slash).dropLast().compactMap(String.init).joined(separator: "/")
        return path.utf8.first == slash ? "/" + above : above.isEmpty ? "." : above
    }
}
