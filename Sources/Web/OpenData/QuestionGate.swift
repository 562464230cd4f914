import Synchronization

/// Lets a few costly questions run at a time. Others wait in the order of their arrival, up to a bound.
final class QuestionGate: Sendable {
    private struct State {
        var running = 0
        var waiting: [CheckedContinuation<Bool, Never>] = []
    }

    private let runningMax: Int
    private let waitingMax: Int
    private let state = Mutex(State())

    init(running: Int, waiting: Int) { (runningMax, waitingMax) = (running, waiting) }

    /// The questions that wait for their turn.
    var waiting: Int { state.withLock { $0.waiting.count } }

    /// Asks when its turn has come. Throws `THROTTLED` without asking if too many wait.
    func pass<Answer>(_ question: () async throws(Problem) -> Answer) async throws(Problem) -> Answer {
        guard await enter() else { throw .tooMany("too many searches and counts at a time") }
        defer { leave() }
        return try await question()
    }

    private func enter() async -> Bool {
        await withCheckedContinuation { turn in
            state.withLock { state in
                if state.running < runningMax {
                    state.running += 1
                    turn.resume(returning: true)
                } else if state.waiting.count < waitingMax {
                    state.waiting.append(turn)
                } else {
                    turn.resume(returning: false)
                }
            }
        }
    }

    private func leave() {
        state.withLock { state in
            if state.waiting.isEmpty { state.running -= 1 } else { state.waiting.removeFirst().resume(returning: true) }
        }
    }
}
