import Core

/// Whether the log's disk is slow: of the syncs of the last 30 s, 20 at least, one in a hundred took more than 50 ms.
/// Counted by second.
package struct RecentSyncs: Sendable {
    private struct Second {
        var number: UInt64 = 0
        var syncs = 0
        var slow = 0
    }

    private static let seconds: UInt64 = 30
    /// The fewest syncs that are judged. With fewer, one slow sync would raise the alarm.
    private static let syncsMin = 20
    package static let slowNanoseconds: UInt64 = 50_000_000

    private var ring = [Second](repeating: Second(), count: Int(seconds))

    package init() {}

    /// - Parameter time: when the sync ended.
    package mutating func add(nanoseconds: UInt64, at time: MonotonicTime) {
        let number = time.nanoseconds / 1_000_000_000
        let index = Int(number % Self.seconds)
        if ring[index].number != number { ring[index] = Second(number: number) }
        ring[index].syncs += 1
        if nanoseconds > Self.slowNanoseconds { ring[index].slow += 1 }
    }

    package func areSlow(at time: MonotonicTime) -> Bool {
        let now = time.nanoseconds / 1_000_000_000
        let recent = ring.filter { $0.number + Self.seconds > now }
        let syncs = recent.reduce(0) { $0 + $1.syncs }, slow = recent.reduce(0) { $0 + $1.slow }
        return syncs >= Self.syncsMin && slow * 100 >= syncs
    }
}
