import Synchronization

/// The calls that wait for a change, so that a stop of the service can end them. Shared by all requests.
final class Waits: Sendable {
    private struct State {
        var cancels: [UInt64: @Sendable () -> Void] = [:]
        var next: UInt64 = 0
        var hasEnded = false
    }

    private let state = Mutex(State())

    /// Runs `body` in a task that is cancelled with the caller's, and by `end`, even an earlier one.
    func run<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) async -> Value {
        let task = Task { await body() }
        let (id, hasEnded) = state.withLock { state in
            state.next += 1
            state.cancels[state.next] = { task.cancel() }
            return (state.next, state.hasEnded)
        }
        defer { state.withLock { $0.cancels[id] = nil } }
        if hasEnded { task.cancel() }
        return await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
    }

    /// Cancels the calls that wait, and all later ones.
    func end() {
        let cancels = state.withLock { state in
            state.hasEnded = true
            return Array(state.cancels.values)
        }
        for cancel in cancels { cancel() }
    }
}
