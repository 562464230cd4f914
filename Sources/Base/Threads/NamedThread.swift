import CKhoPlatform
import Core
import Glibc
import Synchronization

/// A thread of its own for work that blocks; never an event loop, never the cooperative pool.
package final class NamedThread: Sendable {
    private let thread: pthread_t
    private let isJoinable: Atomic<Bool> = Atomic(true)

    private final class Body: Sendable {
        let name: String
        let run: @Sendable () -> Void
        init(_ name: String, _ run: @escaping @Sendable () -> Void) {
            self.name = name
            self.run = run
        }
    }

    /// Starts it. `name`: at most 15 bytes are shown by the system's tools.
    package init(_ name: String, _ run: @escaping @Sendable () -> Void) {
        var thread = pthread_t()
        let body = Unmanaged.passRetained(Body(name, run))
        let code = pthread_create(
            &thread, nil,
            { argument in
                guard let argument else { return nil }
                let body = Unmanaged<Body>.fromOpaque(argument).takeRetainedValue()
                kho_name_thread(body.name)
                body.run()
                return nil
            }, body.toOpaque())
        invariant(code == 0, "no thread for \(name): errno \(code)")
        self.thread = thread
    }

    /// Has the calling thread run soon after each wake-up, for one that does little at a time while clients wait.
    package static func preferLatency() { kho_prefer_latency() }

    /// A thread that nobody has joined would keep its stack for good.
    deinit { detach() }

    /// Waits for its end. Once.
    package func join() { if isJoinable.exchange(false, ordering: .relaxed) { pthread_join(thread, nil) } }

    /// Lets the thread end without a `join`, which must not be called then.
    package func detach() { if isJoinable.exchange(false, ordering: .relaxed) { pthread_detach(thread) } }
}
