import Core
import KhoClient
import Synchronization
import Wire

/// Lets a few steps of costly queries run at a time. Others wait in the order of their arrival, up to a bound.
///
/// A step is one request to a node. Each step waits anew, so a long query does not keep short ones waiting.
final class QueryLimiter: Sendable {
    private struct State {
        var running = 0
        var waiting: [CheckedContinuation<Bool, Never>] = []
    }

    private let runningMax: Int
    private let waitingMax: Int
    private let waitMillisecondsMax: Double
    private let state = Mutex(State())

    /// With steps of 250 ms, the last of 32 waits for 4 s.
    init(running: Int = 2, waiting: Int = 32, waitMilliseconds: Double = 5_000) {
        (runningMax, waitingMax, waitMillisecondsMax) = (running, waiting, waitMilliseconds)
    }

    /// The steps that wait for their turn.
    var waiting: Int { state.withLock { $0.waiting.count } }

    /// Makes a step when its turn has come. Throws without making it if too many wait, or if its turn comes too late:
    /// while no node answers, each step would add its whole deadline to the wait of all later ones.
    ///
    /// - Parameter hasBegun: an earlier step of the same answer has passed. This one is then never refused, because
    ///   that would waste the earlier ones, or cut a file short.
    func pass<Answer>(hasBegun: Bool, _ step: () async throws(KhoError) -> Answer) async throws(KhoError) -> Answer {
        let arrival = MonotonicTime.now()
        guard await enter(hasBegun: hasBegun) else { throw .node(.tooManyQueries) }
        defer { leave() }
        guard hasBegun || MonotonicTime.now().milliseconds(since: arrival) < waitMillisecondsMax else {
            throw .timedOut
        }
        return try await step()
    }

    private func enter(hasBegun: Bool) async -> Bool {
        await withCheckedContinuation { turn in
            state.withLock { state in
                if state.running < runningMax {
                    state.running += 1
                    turn.resume(returning: true)
                } else if hasBegun || state.waiting.count < waitingMax {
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

extension WireError {
    /// The gate's refusal.
    static let tooManyQueries = WireError(
        .throttled, detail: "too many searches and counts at a time; send the request again after Retry-After")
}
