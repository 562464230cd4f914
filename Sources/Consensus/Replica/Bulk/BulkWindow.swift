import Core

/// The bytes of bulk work that may be in flight for the sake of one query node's clients. A pure value.
///
/// Entries are applied in order, so a small request that needs one waits for all bulk entries before it. The window
/// shrinks in proportion while that wait is too long, and grows again otherwise. So it does while many reads wait for a
/// processor. Only that takes it below one step, where large writes leave gaps.
package struct BulkWindow {
    /// What a step of a long job counts as: about a batch of as many records.
    package static let stepBytes: Int = 64 << 10
    /// With this window, an event loop begins 1 MiB of large writes a second.
    package static let narrowestBytes: Int = 8 << 10
    /// The reads of a period that may wait for a processor: 150 a second.
    static let delayedReadsMax: Int = 30
    /// The widest window of a node with clients, and that of one without.
    static let sharedBytes: Int = 2 << 20, wideBytes: Int = Limits.requestBytesInFlight
    /// The mean waits that are tolerated, in microseconds.
    static let readMicroseconds: Int = 4_000, writeMicroseconds: Int = 30_000
    /// Periods without a small request after which the node has no clients.
    static let quietPeriodsMin: Int = 10

    /// The waits of one kind of request in one period.
    struct Waits {
        private(set) var count: Int = 0
        private var microseconds: Int = 0

        var meanMicroseconds: Int { microseconds / max(1, count) }

        mutating func add(microseconds: Int) {
            count += 1
            self.microseconds += microseconds
        }
    }

    var reads: Waits = Waits(), writes: Waits = Waits()
    var delayedReads: Int = 0
    private(set) var bytes: Int = BulkWindow.sharedBytes
    private var quietPeriods: Int = 0

    /// Ends a period, and returns its mean waits.
    ///
    /// - Parameter quorumMicroseconds: what a commit takes anyway. A narrower window would not shorten that.
    mutating func adjust(hasReaders: Bool, quorumMicroseconds: Int) -> (read: Int, write: Int) {
        quietPeriods = hasReaders || reads.count + writes.count > 0 ? 0 : quietPeriods + 1
        let read = exchange(&reads, with: Waits()).meanMicroseconds
        let write = exchange(&writes, with: Waits()).meanMicroseconds
        let load = max(
            Double(read) / Double(Self.readMicroseconds + quorumMicroseconds),
            Double(write) / Double(Self.writeMicroseconds + 3 * quorumMicroseconds))
        let crowding = Double(exchange(&delayedReads, with: 0)) / Double(Self.delayedReadsMax)
        let next = min(max(scaled(by: load), Self.stepBytes), max(scaled(by: crowding), Self.narrowestBytes))
        bytes = quietPeriods >= Self.quietPeriodsMin ? Self.wideBytes : min(next, Self.sharedBytes)
        return (read, write)
    }

    private func scaled(by load: Double) -> Int { Int(Double(min(bytes, Self.sharedBytes)) / min(max(load, 0.7), 4)) }
}
