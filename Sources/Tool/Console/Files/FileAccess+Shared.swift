import Core
import Glibc

extension FileAccess {
    /// As `replace`, under a temporary name of its own: earlier releases and some file systems know no `ChangeLock`.
    static func replaceShared(_ path: String, _ bytes: [UInt8], mode: mode_t) throws(FileError) {
        let temporary = "\(path).\(SystemRandom.uint64())"
        defer { unlink(temporary) }
        do throws(FileError) { try create(temporary, bytes, mode: mode) } catch {
            throw FileError(operation: error.operation, path: path, code: error.code)
        }
        guard rename(temporary, path) == 0 else { throw FileError(operation: "rename", path: path, code: errno) }
        try syncName(of: path)
    }
}
