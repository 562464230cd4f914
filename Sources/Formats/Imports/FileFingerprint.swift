import Core
import Glibc

/// Tells whether a file is still the one whose import was interrupted.
package struct FileFingerprint: Equatable, Sendable {
    /// The file's size in bytes.
    package let size: Int
    /// The modification time, in nanoseconds since 1970.
    package let modified: Int64
    /// CRC-32C of the first 64 KiB.
    package let prefix: UInt32

    /// A fingerprint that was saved.
    package init(size: Int, modified: Int64, prefix: UInt32) {
        (self.size, self.modified, self.prefix) = (size, modified, prefix)
    }

    private static let prefixBytes = 1 << 16

    /// The file's current fingerprint; nil if the path names no regular file, whose import cannot be resumed.
    package init?(of path: String) {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        var bytes = [UInt8](repeating: 0, count: Self.prefixBytes)
        let count = pread(descriptor, &bytes, bytes.count, 0)
        guard count >= 0 else { return nil }
        size = Int(status.st_size)
        modified = Int64(status.st_mtim.tv_sec) * 1_000_000_000 + Int64(status.st_mtim.tv_nsec)
        prefix = CRC32C.of(Array(bytes[..<count]))
    }
}
