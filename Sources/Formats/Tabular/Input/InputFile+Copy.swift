import Core
import Glibc

extension InputFile {
    /// All bytes of a pipe, in a temporary file without a name below `TMPDIR` or `/var/tmp`, since `/tmp` may be
    /// memory.
    ///
    /// - Parameter tell: is called after each block with the bytes so far.
    package convenience init(
        copying stream: Int32, name: String, tell: (Int) -> Void = { _ in }
    ) throws(FileRefusal) {
        let file = try Self.unnamedFile()
        var block = [UInt8](repeating: 0, count: 1 << 18)
        var total = 0
        do throws(FileError) {
            while true {
                let count = Glibc.read(stream, &block, block.count)
                if count < 0, errno == EINTR { continue }
                guard count >= 0 else { throw FileError(operation: "read", path: name, code: errno) }
                if count == 0 { break }
                try FileAccess.writeAll(count == block.count ? block : Array(block[..<count]), to: file, path: name)
                total += count
                tell(total)
            }
        } catch {
            close(file)
            throw FileRefusal(error)
        }
        try self.init(unnamed: file, name: name)
    }

    /// A new file that is gone when it is closed.
    package static func unnamedFile() throws(FileRefusal) -> Int32 {
        do throws(FileError) { return try Spool.unnamedFile().file } catch { throw FileRefusal(error) }
    }
}
