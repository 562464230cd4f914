import CKhoPlatform
import Dispatch
import Synchronization

/// Returns to the system what connections have freed, which the C library would keep for later use.
///
/// A thread that allocates meanwhile may have to wait. So it is done off the event loops, only if there is enough to
/// return, and once for all that was freed within some seconds. Shared by all event loops, as the heap is.
enum FreedMemory {
    /// Bytes from which on it is worth while.
    private static let bytesMin = 1 << 20
    /// Seconds from then until they are returned, and so the least between two times.
    private static let delaySeconds = 5

    /// Bytes freed since the last time.
    private static let freed = Atomic(0)

    /// A connection has freed up to so many bytes, or is about to. Does not block.
    static func add(bytes: Int) {
        let (before, after) = freed.add(bytes, ordering: .relaxed)
        guard before < bytesMin, after >= bytesMin else { return }
        DispatchQueue.global(qos: .utility).asyncAfter(deadline: .now() + .seconds(delaySeconds)) {
            freed.store(0, ordering: .relaxed)
            kho_give_memory_back()
        }
    }
}
