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
        // Swift's Glibc does not declare statx(2). Its result has the same layout on all architectures.
        typealias Statx = @convention(c) (Int32, UnsafePointer<CChar>, Int32, UInt32, UnsafeMutableRawPointer) -> Int32
        let (birthMask, secondsOffset, nanosecondsOffset): (UInt32, Int, Int) = (0x800, 80, 88)
        let result = UnsafeMutableRawPointer.allocate(byteCount: 256, alignment: 8)
        defer { result.deallocate() }
        if let statx = dlsym(nil, "statx"),
            unsafeBitCast(statx, to: Statx.self)(AT_FDCWD, path, 0, birthMask, result) == 0,
            result.load(as: UInt32.self) & birthMask != 0
        {
            return result.load(fromByteOffset: secondsOffset, as: UInt64.self) &* 1_000_000_000
                &+ UInt64(result.load(fromByteOffset: nanosecondsOffset, as: UInt32.self))
        }
        var status = stat()
        return stat(path, &status) == 0 ? UInt64(status.st_ino) : nil
    }
}
