/// The times of one file's syncs: of the one in progress, and of the last two. A pure value.
package struct SyncMeter: Sendable {
    /// What a meter shows at one moment, in milliseconds.
    package struct Reading: Equatable, Sendable {
        /// The age of the sync in progress.
        package var pending: Int64 = 0
        /// The shorter of the last two syncs, so that one outlier does not count; at least `pending`.
        package var lasting: Int64 = 0
        /// The last sync; at least `pending`.
        package var latest: Int64 = 0
        /// How long ago `lasting` was observed.
        package var age: Int64 = 0

        /// That of a file that is not being synced.
        package init() {}
    }

    /// Finished syncs count for longer than the pause between two entries of an idle log.
    private static let memoryMilliseconds: Int64 = 8_000

    private var began: Int64?
    private var last: Int64 = 0
    private var beforeLast: Int64 = 0
    /// When the last finished sync began.
    package private(set) var lastBegan: Int64?

    /// A meter that has seen no sync. All its times are milliseconds of one monotonic clock.
    package init() {}

    /// Notes the start of a sync, unless one is in progress.
    package mutating func begin(at now: Int64) { began = began ?? now }

    /// Notes the end of the sync in progress.
    package mutating func end(at now: Int64) {
        guard let start = began.take() else { return }
        beforeLast = last
        last = now - start
        lastBegan = start
    }

    /// What the meter shows now.
    package func reading(at now: Int64) -> Reading {
        var reading = Reading()
        reading.pending = began.map { max(0, now - $0) } ?? 0
        let age = lastBegan.map { now - $0 - last } ?? .max
        let isRecent = age < Self.memoryMilliseconds
        reading.lasting = max(reading.pending, isRecent ? min(last, beforeLast) : 0)
        reading.latest = max(reading.pending, isRecent ? last : 0)
        reading.age = reading.lasting > reading.pending ? age : 0
        return reading
    }
}
