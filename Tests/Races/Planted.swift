// Two threads count together: under a contended lock with the argument `locked`, and otherwise in a race.
import Glibc
import Synchronization

enum Counter {
    static let lock: Mutex<Void> = Mutex(())
    nonisolated(unsafe) static var value: Int = 0

    static func count() {
        for _ in 0..<200 {
            if CommandLine.argc > 1 { lock.withLock { _ in add() } } else { add() }
        }
    }

    private static func add() {
        value += 1
        usleep(100)
    }
}

var thread = pthread_t()
pthread_create(
    &thread, nil,
    { _ in
        Counter.count()
        return nil
    }, nil)
Counter.count()
pthread_join(thread, nil)
