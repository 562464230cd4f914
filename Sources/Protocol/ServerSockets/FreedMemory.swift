import CKhoPlatform
import Dispatch
import Synchronization

/// Returns to the system what connections have freed, which the C library would keep for later use.
///
/// A thread that allocates meanwhile may have to wait. So it is done off the event loops, only if there is enough to
/// return, and once for all that was freed within some seconds. Shared by all event loops, as the heap is.
package enum FreedMemory {
    /// The fewest freed bytes that are worth returning.
    private static let bytesMin = 1 << 20
    /// Seconds from then until they are returned.
    private static let delaySeconds = 5
    /// The fewest seconds between two returns, unless `bytesUrgent` were freed: busy clients free a little all the
    /// time.
    private static let pauseSeconds = 45
    private static let bytesUrgent = 16 << 20

    /// Bytes freed since the last time.
    private static let freed = Atomic(0)
    private static let pauseEnd = Mutex(ContinuousClock.now)

    /// Notes that a connection has freed up to so many bytes, or is about to. Does not block.
    package static func add(bytes: Int) {
        let (before, after) = freed.add(bytes, ordering: .relaxed)
        guard before < bytesMin, after >= bytesMin else { return }
        giveBackSoon()
    }

    private static func giveBackSoon() {
        DispatchQueue.global(qos: .utility).asyncAfter(deadline: .now() + .seconds(delaySeconds)) {
            guard freed.load(ordering: .relaxed) >= bytesUrgent || pauseEnd.withLock({ $0 <= .now }) else {
                return giveBackSoon()
            }
            pauseEnd.withLock { $0 = .now + .seconds(pauseSeconds) }
            freed.store(0, ordering: .relaxed)
            kho_give_memory_back()
        }
    }
}
