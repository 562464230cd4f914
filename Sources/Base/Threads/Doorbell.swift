/// Wakes one sleeping thread. A ring while no thread sleeps ends the next sleep.
///
/// `@unchecked Sendable` because `condition` guards `isRung`.
package final class Doorbell: @unchecked Sendable {
    private let condition = ConditionVariable()
    private var isRung: Bool = false

    /// Creates a bell that has not rung.
    package init() {}

    /// Ends the current or the next sleep. Any thread may call it.
    package func ring() {
        condition.lock()
        isRung = true
        condition.unlock()
        condition.signal()
    }

    /// Returns at a ring, or when the time is over.
    package func sleep(nanoseconds: UInt64) {
        condition.lock()
        condition.wait(atMostNanoseconds: nanoseconds) { isRung }
        isRung = false
        condition.unlock()
    }
}
