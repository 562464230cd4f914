import Core
import Glibc
import Synchronization

/// A file that is read more than once, and from any offset. Each read checks that it has not changed.
package final class InputFile: Sendable {
    /// The name for messages: the path, or `standard input`.
    package let name: String
    package let size: Int
    private let contents: Contents
    private let conversion: Mutex<Result<InputFile, FileRefusal>?> = Mutex(nil)

    private enum Contents {
        case memory([UInt8])
        /// An open file. `modified` is nil for one without a name, which nobody else can change.
        case file(Int32, modified: Int64?)
    }

    /// A regular file. Anything else, such as a pipe, is to be copied first.
    package init(path: String) throws(FileRefusal) {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw FileRefusal(FileError(operation: "open", path: path, code: errno)) }
        guard let status = Self.status(file), status.isRegular else {
            close(file)
            throw FileRefusal("\(path) is not a regular file")
        }
        name = path
        size = status.size
        contents = .file(file, modified: status.modified)
    }

    /// Takes over the descriptor of a file without a name.
    package init(unnamed file: Int32, name: String) throws(FileRefusal) {
        guard let status = Self.status(file) else {
            let code = errno
            close(file)
            throw FileRefusal(FileError(operation: "read", path: name, code: code))
        }
        self.name = name
        size = status.size
        contents = .file(file, modified: nil)
    }

    package init(_ bytes: [UInt8], name: String) {
        self.name = name
        size = bytes.count
        contents = .memory(bytes)
    }

    deinit { if case let .file(file, _) = contents { close(file) } }

    /// Fills the buffer from the offset on and returns the count, which is short only at the end. Throws if the file
    /// changed.
    package func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FileRefusal) -> Int {
        switch contents {
        case let .memory(bytes):
            let part = bytes[min(offset, size)..<min(offset + buffer.count, size)]
            buffer.copyBytes(from: part)
            return part.count
        case let .file(file, modified):
            var done = 0
            while done < buffer.count {
                let count = pread(file, buffer.baseAddress.map { $0 + done }, buffer.count - done, off_t(offset + done))
                if count < 0, errno == EINTR { continue }
                guard count >= 0 else { throw FileRefusal(FileError(operation: "read", path: name, code: errno)) }
                if count == 0 { break }
                done += count
            }
            if let modified, let now = Self.status(file), now.size != size || now.modified != modified {
                throw FileRefusal(
                    "the file changed while it was read", remedy: "repeat the import when nobody writes to it")
            }
            return done
        }
    }

    /// Reads up to `count` bytes from the offset on.
    package func bytes(at offset: Int, count: Int) throws(FileRefusal) -> [UInt8] {
        var refusal: FileRefusal?
        let bytes = [UInt8](unsafeUninitializedCapacity: max(0, min(count, size - offset))) { buffer, filled in
            do throws(FileRefusal) {
                filled = try read(at: offset, into: UnsafeMutableRawBufferPointer(buffer))
            } catch { refusal = error }
        }
        if let refusal { throw refusal }
        return bytes
    }

    /// This .xls as an .xlsx. An import opens a workbook several times, so the first outcome is kept.
    func convertedFromXLS() throws(FileRefusal) -> InputFile {
        try conversion.withLock { kept in
            let outcome = kept ?? Result { () throws(FileRefusal) in try XLSConverter().converted(self) }
            kept = outcome
            return outcome
        }.get()
    }

    private static func status(_ file: Int32) -> (isRegular: Bool, size: Int, modified: Int64)? {
        var status = stat()
        guard fstat(file, &status) == 0 else { return nil }
        let modified = Int64(status.st_mtim.tv_sec) * 1_000_000_000 + Int64(status.st_mtim.tv_nsec)
        return (status.st_mode & S_IFMT == S_IFREG, Int(status.st_size), modified)
    }
}
