import Core
import Glibc

/// A private folder for decrypted states, removed with its last reference. It is locked while it is used, so the next
/// one in the same place can remove what a killed process has left.
package final class ScratchFolder: Sendable {
    private static let prefix: String = "kho-replay"
    private let folder: TemporaryFolder
    private let lock: Int32

    package var path: String { folder.path }

    /// Makes it in `parent`. The states in it leave so many bytes of the disk free; see `ScratchSpace`.
    package init(in parent: String, leaving reserveBytes: Int = 0) throws(FileError) {
        Self.removeAbandoned(in: parent)
        folder = try TemporaryFolder(prefix: Self.prefix, in: parent)
        lock = open(folder.path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        // Only a locked folder is marked. Without the mark it is never taken for abandoned.
        if (try? FileLock.lock(lock, waits: true)) != nil { mkdirat(lock, Self.mark, 0o700) }
        guard reserveBytes > 0 else { return }
        do throws(FileError) {
            try FileAccess.create(path + "/" + ScratchSpace.reserveName, Array("\(reserveBytes)".utf8), mode: 0o600)
        } catch { throw FileError(operation: "write", path: parent, code: error.code) }
    }

    deinit {
        remove()
        close(lock)
    }

    /// Removes the folder now, even while another thread makes files in it.
    package func remove() {
        for _ in 0..<16 where FileAccess.exists(path) { folder.remove() }
    }

    private static let mark: String = ".scratch"

    /// Removes the folders that this user's killed processes have left. Returns those that it may not open.
    @discardableResult
    package static func removeAbandoned(in parent: String) -> [String] {
        var foreign: [String] = []
        for name in (try? SystemDisk.shared.names(in: parent)) ?? [] where name.hasPrefix(prefix + "-") {
            let path: String = parent + "/" + name
            let descriptor: Int32 = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
            if descriptor < 0, errno == EACCES { foreign.append(path) }
            guard descriptor >= 0 else { continue }
            defer { FileLock.release(descriptor) }
            var status: stat = .init()
            guard fstat(descriptor, &status) == 0, status.st_uid == geteuid(), FileAccess.exists(path + "/" + mark),
                (try? FileLock.lock(descriptor)) != nil
            else { continue }
            FileAccess.removeTree(path)
        }
        return foreign
    }

    /// The folder that the user knows, for a path in a scratch folder.
    static func parent(of path: String) -> String {
        path.ranges(of: "/\(prefix)-").last.map { String(path[..<$0.lowerBound]) } ?? path
    }
}
