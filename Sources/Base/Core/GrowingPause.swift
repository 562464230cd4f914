/// Spaces out a remedy that must not flap. The pause doubles while the remedy is needed again soon after it.
package struct GrowingPause: Sendable {
    private static let firstMilliseconds: Int64 = 2_000
    /// A remedy that was not needed for so long after its pause begins with the first pause again.
    private static let calmMilliseconds: Int64 = 10_000

    private let millisecondsMax: Int64
    private var milliseconds: Int64 = 0
    private var end: Int64 = .min

    /// The first use waits for nothing.
    package init(millisecondsMax: Int64) { self.millisecondsMax = millisecondsMax }

    /// Returns whether the pause is over, and begins the next one if so. `now`: milliseconds of a monotonic clock.
    package mutating func take(at now: Int64) -> Bool {
        guard now >= end else { return false }
        let isSoon = now < end + Self.calmMilliseconds
        milliseconds = isSoon ? min(2 * milliseconds, millisecondsMax) : Self.firstMilliseconds
        end = now + milliseconds
        return true
    }
}
