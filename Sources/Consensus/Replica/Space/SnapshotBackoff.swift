import Core

/// Decides when a node whose last snapshot did not fit takes the next. Each attempt fills the disk for a moment, so it
/// waits until clearly more space is free. A quota does not show in the free space, so it also tries at growing
/// intervals. Owned by the receiving lane.
struct SnapshotBackoff {
    /// The first interval, which doubles up to 256 s.
    private static let firstMilliseconds: UInt64 = 2_000, doublingsMax: UInt64 = 7
    /// A node that is offered no snapshot for so long needs none any more.
    private static let expiryMilliseconds: UInt64 = 120_000

    /// The free bytes when the last attempt began.
    private(set) var freeBytes: Int = 0
    private var failures: UInt64 = 0
    private var notBefore = MonotonicTime(nanoseconds: 0)
    private var lastOffer = MonotonicTime(nanoseconds: 0)

    /// When the failures are forgotten; nil if there are none.
    var expiry: MonotonicTime? { failures == 0 ? nil : lastOffer.adding(milliseconds: Self.expiryMilliseconds) }

    /// Whether a snapshot that is offered now is taken.
    mutating func admits(at now: MonotonicTime, freeBytes free: Int) -> Bool {
        lastOffer = now
        guard now >= notBefore || free - freeBytes > max(1 << 20, freeBytes / 8) else { return false }
        freeBytes = free
        return true
    }

    mutating func fail(at now: MonotonicTime) {
        notBefore = now.adding(milliseconds: Self.firstMilliseconds << min(failures, Self.doublingsMax))
        (lastOffer, failures) = (now, failures + 1)
    }
}
