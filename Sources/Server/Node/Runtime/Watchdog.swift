import Dispatch
import NIOCore
import Synchronization

/// Tells the service manager that the process lives, as long as every event loop answers. A process that hangs is ended
/// and started again.
///
/// It never asks the disk: a process that waits for a sync cannot be ended, and another node leads meanwhile.
final class Watchdog: Sendable {
    private let loops: [any EventLoop]
    private let isAlive: @Sendable () -> Void
    /// Event loops that were asked and have not answered.
    private let silent = Atomic(0)
    private let queue = DispatchQueue(label: "kho-watchdog")

    /// - Parameter isAlive: called on a queue of the watchdog's own.
    init(_ loops: [any EventLoop], isAlive: @escaping @Sendable () -> Void) {
        self.loops = loops
        self.isAlive = isAlive
    }

    /// Polls now, and then at each third of the timeout, for as long as the watchdog exists.
    func start(microseconds: UInt64) {
        poll()
        queue.asyncAfter(deadline: .now() + .microseconds(Int(clamping: microseconds / 3))) { [weak self] in
            self?.start(microseconds: microseconds)
        }
    }

    /// Calls `isAlive` if all event loops have answered since the last poll, and asks them again.
    func poll() {
        guard silent.load(ordering: .acquiring) == 0 else { return }
        isAlive()
        silent.store(loops.count, ordering: .releasing)
        for loop in loops {
            loop.execute { [self] in silent.wrappingSubtract(1, ordering: .acquiringAndReleasing) }
        }
    }
}
