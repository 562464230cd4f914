import Glibc

/// The size and free space of a path's disk, without the blocks reserved for root.
package struct DiskSpace: Sendable {
    package let bytes: Int
    package let freeBytes: Int

    /// Measures the disk; nil if `statvfs` fails.
    package init?(at path: String) {
        var disk = statvfs()
        guard statvfs(path, &disk) == 0 else { return nil }
        func size(_ blocks: fsblkcnt_t) -> Int { Int(clamping: UInt64(blocks) * UInt64(disk.f_frsize)) }
        freeBytes = size(disk.f_bavail)
        // What is kept for root counts neither as free nor as used, as in df.
        bytes = size(disk.f_blocks - disk.f_bfree) + freeBytes
    }
}
