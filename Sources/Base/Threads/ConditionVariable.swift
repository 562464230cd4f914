import Core
import Glibc

/// A mutex with a condition on which threads sleep. Timeouts follow the monotonic clock.
///
/// `@unchecked Sendable` because its pointers never change, and only pthread calls use them.
package struct ConditionVariable: ~Copyable, @unchecked Sendable {
    private let mutex: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
    private let condition: UnsafeMutablePointer<pthread_cond_t> = .allocate(capacity: 1)

    /// Creates it unlocked.
    package init() {
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        invariant(pthread_mutex_init(mutex, nil) == 0, "no mutex")
        invariant(pthread_cond_init(condition, &attributes) == 0, "no condition variable")
        pthread_condattr_destroy(&attributes)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    /// Takes the mutex, which is not recursive.
    package func lock() { pthread_mutex_lock(mutex) }

    /// Releases the mutex.
    package func unlock() { pthread_mutex_unlock(mutex) }

    /// Wakes one sleeping thread.
    package func signal() { pthread_cond_signal(condition) }

    /// Wakes all sleeping threads.
    package func broadcast() { pthread_cond_broadcast(condition) }

    /// Sleeps until `isReady` returns true or the limit, if any, has passed. The caller holds the mutex, which is
    /// released during the sleep.
    package func wait(atMostNanoseconds limit: UInt64?, until isReady: () -> Bool) {
        guard let limit else {
            while !isReady() { pthread_cond_wait(condition, mutex) }
            return
        }
        var end = timespec()
        clock_gettime(CLOCK_MONOTONIC, &end)
        let nanoseconds: UInt64 = UInt64(end.tv_nsec) + limit
        end.tv_sec += Int(nanoseconds / 1_000_000_000)
        end.tv_nsec = Int(nanoseconds % 1_000_000_000)
        while !isReady(), pthread_cond_timedwait(condition, mutex, &end) == 0 {}
    }
}
