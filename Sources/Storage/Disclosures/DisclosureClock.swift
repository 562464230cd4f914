import Core
import Synchronization

/// The time of lines, counts and daily limits: the node's wall clock while that is trusted, and otherwise the trusted
/// time, carried on by the monotonic clock. So a jump has no effect until `compare` accepts it.
///
/// The log time alone would not do: it lags after an outage, and stands still without a quorum. All times are
/// milliseconds since 1970, and an *offset* is such a time minus the monotonic clock.
package final class DisclosureClock: Sendable {
    private struct History {
        /// The offset that the cluster has confirmed. A clock that returns to it is trusted at once.
        var confirmed: Int64?
        /// The monotonic time since which the only voter has shared a jump of this node's clock.
        var sharedSince: Int64?
    }

    private let wall: @Sendable () -> Int64
    private let monotonic: @Sendable () -> Int64
    private let offset: Atomic<Int64>
    private let history: Mutex<History> = Mutex(History())

    /// Begins by trusting the wall clock.
    package init(
        wall: @escaping @Sendable () -> Int64 = { WallClock.now() },
        monotonic: @escaping @Sendable () -> Int64 = { Int64(MonotonicTime.now().nanoseconds / 1_000_000) }
    ) {
        (self.wall, self.monotonic) = (wall, monotonic)
        offset = Atomic(wall() - monotonic())
    }

    /// The time. Costs a read of both clocks and an atomic load.
    package var now: Int64 {
        let (own, trusted): (Int64, Int64) = (wall(), monotonic() + offset.load(ordering: .relaxed))
        return Self.agree(own, trusted) ? own : trusted
    }

    /// Decides which time to trust. Call it about once a second.
    ///
    /// - Parameters:
    ///   - votersTime: the time on which a majority of the voters agrees; nil if none is known.
    ///   - logTime: that of this node's state.
    /// - Returns: whether the cluster has confirmed the trusted time.
    @discardableResult
    package func compare(votersTime: Int64?, voters: Int, logTime: Int64?) -> Bool {
        let (own, elapsed): (Int64, Int64) = (wall(), monotonic())
        func trust(_ time: Int64) { offset.store(time - elapsed, ordering: .relaxed) }
        return history.withLock { history in
            let sharedSince: Int64 = history.sharedSince.take() ?? elapsed
            if let votersTime, voters > 1 {
                trust(votersTime)
                history.confirmed = votersTime - elapsed
            } else if Self.agree(own, logTime) || Self.agree(own - elapsed, history.confirmed) {
                trust(own)
                history.confirmed = history.confirmed ?? own - elapsed
            } else if let votersTime, history.confirmed == nil {
                // One clock against another: the log time decides.
                trust(Self.agree(votersTime, logTime) ? votersTime : own)
            } else if Self.agree(own, votersTime) {
                // Both may be the clock of one machine. A jump that lasts is a correction.
                history.sharedSince = sharedSince
                if elapsed - sharedSince >= Limits.disclosureClockHoldMilliseconds { trust(own) }
            }
            return history.confirmed != nil || Self.agree(elapsed + offset.load(ordering: .relaxed), votersTime)
        }
    }

    private static func agree(_ time: Int64, _ other: Int64?) -> Bool {
        other.map { (time &- $0).magnitude <= Limits.disclosureClockToleranceMilliseconds } ?? false
    }
}
