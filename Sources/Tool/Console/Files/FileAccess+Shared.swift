import Core
import Glibc

extension FileAccess {
    /// As `replace`, under a temporary name of its own: some file systems know no `ChangeLock`.
    static func replaceShared(_ path: String, _ bytes: [UInt8], mode: mode_t) throws(FileError) {
        let staged: StagedFile = StagedFile(path, part: "\(path).\(SystemRandom.uint64())")
        defer { staged.discard() }
        try staged.write(bytes, mode: mode)
        try staged.commit()
        try syncName(of: path)
    }
}
