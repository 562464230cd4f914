import Core
import Glibc

/// Bytes that are read once, in their order, after all were written. Many of them wait in a temporary file without a
/// name, below `TMPDIR` or `/var/tmp`, since `/tmp` may be memory.
struct Spool: ~Copyable {
    /// What is not in the file.
    private var tail: [UInt8] = []
    private var file: Int32 = -1
    private var path = ""
    private var fileBytes = 0
    private var readBytes = 0

    private static let pieceBytes = 1 << 17

    deinit { if file >= 0 { close(file) } }

    mutating func append(_ bytes: [UInt8]) throws(FileError) {
        tail += bytes
        guard tail.count >= Self.pieceBytes else { return }
        if file < 0 { (file, path) = try Self.unnamedFile() }
        try FileAccess.writeAll(tail, to: file, path: path)
        fileBytes += tail.count
        tail.removeAll(keepingCapacity: true)
    }

    /// The next bytes, 128 KiB at most; nil at the end.
    mutating func next() throws(FileError) -> [UInt8]? {
        guard readBytes < fileBytes else {
            let last = tail
            tail = []
            return last.isEmpty ? nil : last
        }
        var piece = [UInt8](repeating: 0, count: min(Self.pieceBytes, fileBytes - readBytes))
        let count = pread(file, &piece, piece.count, off_t(readBytes))
        guard count > 0 else { throw FileError(operation: "read", path: path, code: count < 0 ? errno : EIO) }
        readBytes += count
        piece.removeLast(piece.count - count)
        return piece
    }

    /// A temporary file that goes when it is closed. The path is for messages.
    static func unnamedFile() throws(FileError) -> (file: Int32, path: String) {
        let folder = getenv("TMPDIR").map { String(cString: $0) } ?? "/var/tmp"
        let path = folder + "/kho-XXXXXX"
        var template = Array(path.utf8CString)
        let file = mkstemp(&template)
        guard file >= 0 else { throw FileError(operation: "create", path: path, code: errno) }
        unlink(template)
        _ = fcntl(file, F_SETFD, FD_CLOEXEC)
        return (file, path)
    }
}
