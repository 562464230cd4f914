import Core
import Glibc

/// An output for lines that will not be printed again. A write returns only when they are safe: on the disk of a
/// regular file, or read from a pipe.
package struct ConfirmedOutput: Sendable {
    private let descriptor: Int32
    private let type: mode_t
    private var hasWritten = false

    /// Linux's `FIONREAD`, which counts a pipe's bytes from either end.
    private static let unreadBytes: UInt = 0x541B

    /// Throws if the descriptor is not open.
    package init(_ descriptor: Int32 = STDOUT_FILENO) throws(FileError) {
        var status = stat()
        // A descriptor that closes on exec was not inherited: the runtime has taken the number of a closed stream.
        guard fcntl(descriptor, F_GETFD) == 0, fstat(descriptor, &status) == 0 else { throw Self.failure(EBADF) }
        (self.descriptor, type) = (descriptor, status.st_mode & S_IFMT)
    }

    /// Throws `EPIPE` if the reader has gone, also for no bytes. After a failure a regular file ends as it did before,
    /// so that the next run does not append to half a line. One that a killed run has left is ended first.
    package mutating func write(_ lines: [UInt8]) throws(FileError) {
        let bytes = !hasWritten && !lines.isEmpty && mayEndInHalfALine ? [UInt8(ascii: "\n")] + lines : lines
        let before = size
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else {
                let code = count == 0 ? EIO : errno
                // Not if another process has appended meanwhile.
                if type == S_IFREG, size == before + done, ftruncate(descriptor, before) == 0 {
                    lseek(descriptor, before, SEEK_SET)
                }
                throw Self.failure(code)
            }
            done += count
        }
        if done > 0 { hasWritten = true }
        if type == S_IFREG, done > 0, fdatasync(descriptor) != 0, errno != EINVAL { throw Self.failure(errno) }
        if type == S_IFIFO { try waitUntilRead() }
    }

    /// What is still in a pipe when its reader ends is lost, although the write has succeeded.
    private func waitUntilRead() throws(FileError) {
        var pause: Int32 = 0
        while true {
            var end = pollfd(fd: descriptor, events: 0, revents: 0)
            var unread: Int32 = 0
            if poll(&end, 1, pause) > 0 { throw Self.failure(EPIPE) }
            guard ioctl(descriptor, Self.unreadBytes, &unread) == 0, unread > 0 else { return }
            pause = min(2 * pause + 1, 50)
        }
    }

    /// Whether the file's last line may be incomplete. Also true of a file that cannot be read: an empty line loses
    /// nothing.
    private var mayEndInHalfALine: Bool {
        guard type == S_IFREG, size > 0 else { return false }
        // The shell's `>>` opens for writing only.
        let reader = open("/proc/self/fd/\(descriptor)", O_RDONLY | O_CLOEXEC)
        guard reader >= 0 else { return true }
        defer { close(reader) }
        var last: UInt8 = 0
        return pread(reader, &last, 1, size - 1) != 1 || last != UInt8(ascii: "\n")
    }

    private var size: Int {
        var status = stat()
        return fstat(descriptor, &status) == 0 ? status.st_size : 0
    }

    private static func failure(_ code: Int32) -> FileError { FileError(operation: "write", path: "", code: code) }
}
