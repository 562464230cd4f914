import Core
import Synchronization

/// What this process has charged to each agreement, by day, marked or not. Shared by the event loops.
package final class DailyCharges: Sendable {
    /// The days that are kept, so that a clock that comes back finds the charges of its day.
    private static let daysMax: Int = 16

    /// The day that was used last is at the end.
    private let days: Mutex<[(day: LocalDay, records: [String: UInt64])]> = Mutex([])

    /// Begins without charges.
    package init() {}

    /// Calls `body` with the day's records by agreement, under the lock.
    func update(on day: LocalDay, _ body: (inout [String: UInt64]) -> Bool) -> Bool {
        days.withLock { days in
            if days.last?.day != day {
                let records: [String: UInt64] = days.first { $0.day == day }?.records ?? [:]
                days = Array(days.filter { $0.day != day }.suffix(Self.daysMax - 1))
                days.append((day, records))
            }
            return body(&days[days.count - 1].records)
        }
    }
}
