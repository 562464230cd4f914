import Dispatch

/// Runs what blocks on a thread that may.
package enum Blocking {
    /// Runs `body` on Dispatch's global queue, and suspends the caller until it returns.
    package static func run<T: Sendable>(_ body: @escaping @Sendable () -> T) async -> T {
        await withCheckedContinuation { continuation in
            DispatchQueue.global().async { continuation.resume(returning: body()) }
        }
    }
}
