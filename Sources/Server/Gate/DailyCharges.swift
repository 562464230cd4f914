import Core
import Synchronization

/// What this node's own log has charged to each agreement today, marked or not. Shared by the event loops.
package final class DailyCharges: Sendable {
    private struct State {
        var day: LocalDay
        var records: [String: UInt64] = [:]
    }

    private let state: Mutex<State>

    /// - Parameter earlier: what was charged before the node started.
    package init(earlier: [DisclosureMark.AgreementUsage]) {
        var state = State(day: earlier.map(\.day).max() ?? LocalDay(rawValue: .min))
        for row in earlier where row.day == state.day { state.records[row.agreement, default: 0] &+= row.records }
        self.state = Mutex(state)
    }

    /// Calls `body` with the records by agreement, under the lock. A clock that is set back does not begin a new day.
    func update(on day: LocalDay, _ body: (inout [String: UInt64]) -> Bool) -> Bool {
        state.withLock { state in
            if day > state.day { state = State(day: day) }
            return body(&state.records)
        }
    }
}
