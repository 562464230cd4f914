import Synchronization

/// The status with which the loop ended, for callers that the loop no longer takes. For any thread.
final class FinalStatus: Sendable {
    private struct State {
        var status: ReplicaStatus?
        /// Callers that came after the loop's mailbox was closed and before the loop had ended.
        var waiting: [@Sendable (ReplicaStatus) -> Void] = []
    }

    private let state: Mutex<State> = Mutex(State())

    /// Answers as soon as the loop has ended.
    func ask(_ completion: @escaping @Sendable (ReplicaStatus) -> Void) {
        let status: ReplicaStatus? = state.withLock { state in
            if state.status == nil { state.waiting.append(completion) }
            return state.status
        }
        if let status { completion(status) }
    }

    /// Keeps the status, and answers all who wait for it.
    func set(_ status: ReplicaStatus) {
        let before: State = state.withLock { exchange(&$0, with: State(status: status)) }
        for completion in before.waiting { completion(status) }
    }
}
