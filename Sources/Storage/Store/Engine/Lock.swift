import Core
import Glibc

/// A mutex for sections that span more than one scope.
///
/// `@unchecked Sendable` because that is what a mutex is for.
final class Lock: @unchecked Sendable {
    private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)

    init() { invariant(pthread_mutex_init(mutex, nil) == 0, "no mutex") }

    deinit {
        pthread_mutex_destroy(mutex)
        mutex.deallocate()
    }

    func lock() { invariant(pthread_mutex_lock(mutex) == 0, "a mutex cannot be locked") }
    func unlock() { invariant(pthread_mutex_unlock(mutex) == 0, "a mutex cannot be unlocked") }

    func withLock<T, E: Error>(_ body: () throws(E) -> T) throws(E) -> T {
        lock()
        defer { unlock() }
        return try body()
    }
}
