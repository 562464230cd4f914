import CStatx
import Core
import Glibc

/// Tells a data directory from its copies, by a file that holds its own birth time.
///
/// A rename, a new owner and a reboot keep that time. So does a snapshot of the whole disk, which goes unnoticed.
package struct DirectoryStamp: Sendable {
    private let path: String

    package init(directory: String) { path = directory + "/stamp" }

    /// A number for this copy; nil if the node last started with these very files, or has left no stamp. Blocks.
    package var copyID: UInt64? {
        guard let kept = CounterFile(path: path).read(count: 1), let birth = Self.birth(of: path) else { return nil }
        return kept == [birth] ? nil : birth
    }

    /// Makes a new file, so that an older one shows even if it is copied over it. A failure keeps the old one. Blocks.
    package func renew() {
        let new: String = path + ".new"
        unlink(new)
        let file = CounterFile(path: new)
        file.write([])
        guard let birth = Self.birth(of: new) else { return }
        file.write([birth])
        file.sync()
        if file.read(count: 1) != [birth] || rename(new, path) != 0 { unlink(new) }
    }

    /// The birth time in nanoseconds, or the inode on a file system without it. Inodes are soon used again.
    private static func birth(of path: String) -> UInt64? {
        var birth: UInt = 0
        return kho_birth_of(path, &birth) ? UInt64(birth) : nil
    }
}
