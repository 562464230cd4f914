import Console
import Core
import Glibc

/// Files of one directory that change together, such as a key and its certificate.
///
/// All are written as `FILE.kho-part` before the first is renamed, so a full disk changes none. If a rename fails,
/// those before it are undone. Only a process that dies between two renames leaves some changed and others as parts.
/// A symbolic link stays, and its target is replaced.
struct FileReplacement {
    private struct File {
        var path: String
        var bytes: [UInt8]
        var mode: mode_t
    }

    private var files: [File] = []

    /// Where a file's new contents wait.
    static func part(of path: String) -> String { StagedFile(SymbolicLinks.file(at: path)).part }

    /// Files are renamed in the order in which they are added.
    mutating func add(_ path: String, _ bytes: [UInt8], mode: mode_t) {
        files.append(File(path: SymbolicLinks.file(at: path), bytes: bytes, mode: mode))
    }

    /// - Parameter replacing: false makes a file that exists an error (EEXIST).
    func write(in directory: String, replacing: Bool = true) throws(FileError) {
        // Two commands at a time would mix their parts. Some file systems have no locks.
        let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        if lock >= 0 { try? FileLock.lock(lock, waits: true) }
        defer {
            for file in files { Self.removeLeftovers(of: file.path) }
            if lock >= 0 { close(lock) }
        }
        for file in files {
            guard replacing || !Self.exists(file.path) else {
                throw FileError(operation: "create", path: file.path, code: EEXIST)
            }
            Self.removeLeftovers(of: file.path)
            try StagedFile(file.path).write(file.bytes, mode: file.mode)
        }
        try renameAll()
        for file in files { try FileAccess.syncName(of: file.path) }
    }

    private func renameAll() throws(FileError) {
        var done: [(path: String, existed: Bool)] = []
        for path in files.map(\.path) {
            let existed = Self.exists(path)
            // A file system without hard links cannot undo.
            if existed { link(path, Self.earlier(path)) }
            do throws(FileError) { try StagedFile(path).commit() } catch {
                for file in done.reversed() {
                    if file.existed { rename(Self.earlier(file.path), file.path) } else { unlink(file.path) }
                }
                throw error
            }
            done.append((path, existed))
        }
    }

    /// Whether the name is taken, even by a symbolic link that leads nowhere.
    static func exists(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0
    }

    private static func earlier(_ path: String) -> String { path + ".kho-earlier" }

    private static func removeLeftovers(of path: String) {
        StagedFile(path).discard()
        unlink(earlier(path))
    }
}
