import Core
import Glibc

/// The files `time-jumps` and `keep-time` of a data directory. Its methods block on the disk.
package struct TimeJumpFiles: Sendable {
    private let file: CounterFile
    private let directory: String
    private var mark: String { directory + "/keep-time" }

    package init(directory: String) {
        file = CounterFile(path: directory + "/time-jumps")
        self.directory = directory
    }

    /// Returns nil if the file is missing or damaged.
    package func read() -> TimeJumps? { file.read(count: 6).map(TimeJumps.init(numbers:)) }

    /// Overwrites the file in place, so it needs no free space after the first time.
    package func write(_ jumps: TimeJumps) { file.write(jumps.numbers) }

    /// Makes the file durable. Once is enough: if a power cut brings older numbers back, less is allowed.
    package func sync() {
        file.sync()
        try? FileAccess.syncFolder(of: mark)
    }

    /// Whether the cluster was begun with `--keep-time`, and its log time has not caught up since.
    package var keepsTime: Bool { FileAccess.exists(mark) }

    /// Ends `keepsTime`.
    package func allowJumps() { unlink(mark) }

    /// Prepares the directory of a new cluster. Jumps that a recovered node has noted stay.
    package func begin(_ jumps: TimeJumps, keepsTime: Bool) throws(FileError) {
        allowJumps()
        if keepsTime { try create(mark, []) }
        guard read() == nil else { return }
        unlink(directory + "/time-jumps")
        try create(directory + "/time-jumps", CounterFile.encoded(jumps.numbers))
    }

    /// Makes a file that belongs to the directory's owner. It follows no link, since root may be restoring.
    private func create(_ path: String, _ bytes: [UInt8]) throws(FileError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o640)
        guard descriptor >= 0 else { throw FileError(operation: "open", path: path, code: errno) }
        defer { close(descriptor) }
        var status = stat()
        if geteuid() == 0, stat(directory, &status) == 0, fchown(descriptor, status.st_uid, status.st_gid) != 0 {
            throw FileError(operation: "chown", path: path, code: errno)
        }
        guard pwrite(descriptor, bytes, bytes.count, 0) == bytes.count, fdatasync(descriptor) == 0 else {
            throw FileError(operation: "write", path: path, code: errno)
        }
        try FileAccess.syncFolder(of: path)
    }
}
