import Replica
import Synchronization

extension Replica {
    /// Returns the status from the replica's loop.
    package func currentStatus() async -> ReplicaStatus {
        await withCheckedContinuation { continuation in status { continuation.resume(returning: $0) } }
    }

    /// Returns whether a read barrier passes within the limit.
    package func passesBarrier(within limit: Duration) async -> Bool {
        await withCheckedContinuation { continuation in
            let first = FirstAnswer(continuation)
            readBarrier { first.resume($0 == .passed) }
            Task {
                try? await Task.sleep(for: limit)
                first.resume(false)
            }
        }
    }
}

/// Resumes a continuation with the first of several answers.
private final class FirstAnswer: Sendable {
    private let continuation: Mutex<CheckedContinuation<Bool, Never>?>

    init(_ continuation: CheckedContinuation<Bool, Never>) { self.continuation = Mutex(continuation) }

    func resume(_ answer: Bool) { continuation.withLock { $0.take() }?.resume(returning: answer) }
}
