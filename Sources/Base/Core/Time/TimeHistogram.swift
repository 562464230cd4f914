/// A histogram of durations. All histograms have the same buckets, from a read in memory to a disk that hangs.
package struct TimeHistogram: Sendable {
    /// The buckets' upper bounds, in microseconds. What took longer than the last is in one more.
    package static let bounds: [UInt64] = [
        100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
        5_000_000,
    ]

    /// The count of each bucket; not cumulative.
    @usableFromInline var buckets = InlineArray<15, UInt64>(repeating: 0)
    /// The sum of all durations.
    @usableFromInline package internal(set) var nanoseconds: UInt64 = 0

    @inlinable package init() {}

    /// Adds `count` durations of the same length.
    @inlinable package mutating func add(nanoseconds each: UInt64, count: Int = 1) {
        buckets[Self.bucket(of: each)] &+= UInt64(truncatingIfNeeded: count)
        nanoseconds &+= each &* UInt64(truncatingIfNeeded: count)
    }

    package mutating func add(_ other: TimeHistogram) {
        for index in buckets.indices { buckets[index] &+= other.buckets[index] }
        nanoseconds &+= other.nanoseconds
    }

    /// How many took no longer than each of `bounds`, and at the end how many there are.
    package var cumulative: [UInt64] {
        var sum: UInt64 = 0
        return buckets.indices.map { index in
            sum += buckets[index]
            return sum
        }
    }

    /// The duration's bucket, as a search in `bounds` would find it, but without a load.
    @inlinable static func bucket(of nanoseconds: UInt64) -> Int {
        switch nanoseconds {
        case ...100_000: 0
        case ...250_000: 1
        case ...500_000: 2
        case ...1_000_000: 3
        case ...2_500_000: 4
        case ...5_000_000: 5
        case ...10_000_000: 6
        case ...25_000_000: 7
        case ...50_000_000: 8
        case ...100_000_000: 9
        case ...250_000_000: 10
        case ...500_000_000: 11
        case ...1_000_000_000: 12
        case ...5_000_000_000: 13
        default: 14
        }
    }
}
