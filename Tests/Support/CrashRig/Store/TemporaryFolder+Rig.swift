import Core
import Glibc
import SimulatedDisk

extension TemporaryFolder {
    /// A folder below `TMPDIR`, `/dev/shm` or `/tmp`. The rig cannot go on without one.
    static func forRig() -> TemporaryFolder {
        let isInMemory = getenv("TMPDIR") == nil && access("/dev/shm", W_OK) == 0
        do throws(FileError) {
            return try TemporaryFolder(prefix: "kho-crash", in: isInMemory ? "/dev/shm" : nil)
        } catch {
            unreachable("no folder can be made in \(error.path)")
        }
    }

    /// Makes the files of a simulated disk real.
    func fill(from disk: SimulatedDisk, _ folder: String = "") throws(DiskError) {
        for name in disk.list(folder.isEmpty ? "/" : folder) {
            let inside = folder + "/" + name
            if let bytes = disk.contents(inside) {
                try SystemDisk.shared.open(path + inside, .replace).write(bytes, at: 0)
            } else {
                _ = try SystemDisk.shared.makeFolder(path + inside)
                try fill(from: disk, inside)
            }
        }
    }
}
