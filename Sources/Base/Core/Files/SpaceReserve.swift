import Glibc
import Synchronization

/// Shortens a reserve file for writes that find the disk full. It frees little at a time, since the program that has
/// filled the disk may take whatever is left over. The file's owner makes it and restores it. For any thread.
package final class SpaceReserve: Sendable {
    /// The bytes that a write's first failure frees. Each further one frees twice as many, up to 512 MiB.
    private static let firstBytes: Int = 64 << 10, attemptsMax: Int = 14

    private let path: String
    private let wasUsed = Atomic<Bool>(false)
    private let shortening = Mutex<Void>(())

    package init(path: String) { self.path = path }

    /// Frees space after a failed write, whose attempts count from 0. Blocks for the disk.
    ///
    /// - Returns: Whether another attempt is worthwhile.
    package func release(for shortage: SpaceShortage, attempt: Int) -> Bool {
        guard shortage != .map, attempt < Self.attemptsMax else { return false }
        return shortening.withLock { _ in
            guard let file = try? SystemFile(path, O_RDWR), let size = try? file.size(), size > 0,
                ftruncate(file.descriptor, max(0, size - Self.firstBytes << attempt)) == 0
            else { return false }
            wasUsed.store(true, ordering: .relaxed)
            // A journalling file system hands the blocks out only after its next commit.
            fsync(file.descriptor)
            return true
        }
    }

    /// Whether the file was shortened since the last call. For its owner.
    package func takeUse() -> Bool { wasUsed.exchange(false, ordering: .relaxed) }

    /// Whether the reserve is on the file system of this open file.
    package func isOnDisk(of descriptor: Int32) -> Bool {
        var (own, other) = (stat(), stat())
        return stat(path, &own) == 0 && fstat(descriptor, &other) == 0 && own.st_dev == other.st_dev
    }
}

/// Does the work, and does it again while it fails for lack of space and the reserve frees some.
package func drawing<Value, Failure: WriteError>(
    on reserve: SpaceReserve?, _ work: () throws(Failure) -> Value
) throws(Failure) -> Value {
    var attempt: Int = 0
    while true {
        do throws(Failure) { return try work() } catch {
            guard let shortage = error.shortage, reserve?.release(for: shortage, attempt: attempt) == true else {
                throw error
            }
            attempt += 1
        }
    }
}
