import Core
import Glibc

/// The files `time-jumps` and `keep-time` of a data directory. Its methods block on the disk.
package struct TimeJumpFiles: Sendable {
    private let file: CounterFile
    private let mark: String

    package init(directory: String) {
        file = CounterFile(path: directory + "/time-jumps")
        mark = directory + "/keep-time"
    }

    /// Returns nil if the file is missing or damaged.
    package func read() -> TimeJumps? { file.read(count: 4).map(TimeJumps.init(numbers:)) }

    /// Overwrites the file in place, so it needs no free space after the first time.
    package func write(_ jumps: TimeJumps) { file.write(jumps.numbers) }

    /// Makes the file durable. Once is enough: if a power cut brings older numbers back, less is allowed.
    package func sync() {
        file.sync()
        try? FileAccess.syncFolder(of: mark)
    }

    /// Whether the cluster was begun with `--keep-time`, and its log time has not caught up since.
    package var keepsTime: Bool { FileAccess.exists(mark) }

    /// Sets `keepsTime`. The mark is empty and is never opened again, so root may leave it for the node's user.
    package func keepTime(_ keeps: Bool) throws(FileError) {
        unlink(mark)
        guard keeps else { return }
        let descriptor = open(mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw FileError(operation: "open", path: mark, code: errno) }
        close(descriptor)
        try FileAccess.syncFolder(of: mark)
    }
}
