import CKhoPlatform
import Core
import Glibc

/// Wakes one sleeping thread. A ring while nobody sleeps ends the next sleep.
///
/// `@unchecked Sendable` because its own mutex guards `isRung`.
final class Doorbell: @unchecked Sendable {
    private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
    private var isRung = false

    init() {
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(condition, &attributes)
        pthread_condattr_destroy(&attributes)
        pthread_mutex_init(mutex, nil)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    func ring() {
        pthread_mutex_lock(mutex)
        isRung = true
        pthread_mutex_unlock(mutex)
        pthread_cond_signal(condition)
    }

    /// Returns at a ring, or when the time is over.
    func sleep(nanoseconds: UInt64) {
        var end = timespec()
        clock_gettime(CLOCK_MONOTONIC, &end)
        let (seconds, rest) = (end.tv_nsec + Int(nanoseconds)).quotientAndRemainder(dividingBy: 1_000_000_000)
        end = timespec(tv_sec: end.tv_sec + seconds, tv_nsec: rest)
        pthread_mutex_lock(mutex)
        while !isRung, pthread_cond_timedwait(condition, mutex, &end) == 0 {}
        isRung = false
        pthread_mutex_unlock(mutex)
    }
}

/// A thread that nobody joins, since it may hang in a sync for good.
enum DetachedThread {
    private final class Body {
        let run: () -> Void
        init(_ run: @escaping () -> Void) { self.run = run }
    }

    static func start(_ run: sending @escaping () -> Void) {
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { argument in
                kho_name_thread("kho-disclosures")
                if let argument { Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run() }
                return nil
            }, Unmanaged.passRetained(Body(run)).toOpaque())
        invariant(code == 0, "no thread for the disclosure log: errno \(code)")
        pthread_detach(thread)
    }
}
