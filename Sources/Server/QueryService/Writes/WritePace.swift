/// Throttles large writes by event-loop lag. A pure value; its times are nanoseconds.
///
/// The lag is what a read would have waited for a processor. A late sample while reads are active adds a quarter to the throttle, and
/// every other sample takes a part away. So it follows the share of late samples: a quarter for one in 400, all for one in 100.
struct WritePace: Equatable, Sendable {
    /// From one sample to the next.
    static let interval: UInt64 = 5_000_000
    /// A sample with more lag is late.
    static let lagMax: UInt64 = 500_000
    /// What a write waits where as many come as are begun. The last of 500 that come at once waits some 5 s.
    static let waitMax: UInt64 = 1_000_000_000
    /// What a loop begins at full throttle.
    static let bytesPerSecondMin = 1 << 20

    /// From 0, where writes begin as they come, to 1.
    var throttle = 0.0

    /// - Parameter hasReaders: whether anything was read since the last sample. The throttle halves within 1.4 s then, else within 55 ms.
    mutating func sample(lag: UInt64, hasReaders: Bool) {
        if hasReaders, lag > Self.lagMax { throttle = min(1, throttle + 0.25) } else { throttle -= throttle / (hasReaders ? 400 : 16) }
    }

    /// From the beginning of a write of so many bytes to that of the next, of so many that wait.
    func gap(after bytes: Int, waiting: Int) -> UInt64 {
        min(UInt64(throttle * 1e9 * Double(bytes) / Double(Self.bytesPerSecondMin)), Self.waitMax / UInt64(max(1, waiting)))
    }
}
