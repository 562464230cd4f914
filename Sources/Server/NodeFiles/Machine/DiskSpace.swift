import Glibc

/// How much room the disk has that a path lies on, as far as this user may fill it.
package struct DiskSpace: Sendable {
    package let bytes: Int
    package let freeBytes: Int

    /// Nil if nobody can tell.
    package init?(at path: String) {
        var disk = statvfs()
        guard statvfs(path, &disk) == 0 else { return nil }
        func size(_ blocks: fsblkcnt_t) -> Int { Int(clamping: UInt64(blocks) * UInt64(disk.f_frsize)) }
        freeBytes = size(disk.f_bavail)
        // What is kept for root counts neither as free nor as used, as in df.
        bytes = size(disk.f_blocks - disk.f_bfree) + freeBytes
    }
}
