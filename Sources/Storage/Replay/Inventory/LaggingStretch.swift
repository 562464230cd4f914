import Core

/// Finds the entries that were written while the log's time caught up with the clocks, and so have too early times.
///
/// The log's time then moves in steps of exactly `Limits.logTimeStepMilliseconds`, and stands still between them. An
/// outage leaves that very gap once in 600,000 times.
enum LaggingStretch {
    /// Returns the last entry before the stretch and the last one in it; nil if `entry` is in none. Calls `lastEntry`
    /// once, and for a stretch about twice the logarithm of its steps on either side.
    ///
    /// - Parameter lastEntry: the last entry that is not later than a time of the period; nil if it cannot be read.
    static func around(
        _ entry: ArchivePoint, in period: ArchivePeriod, lastEntry: (LogTime) -> ArchivePoint?
    ) -> ArchivePeriod? {
        let step = Limits.logTimeStepMilliseconds
        let time = entry.time.milliseconds
        guard time - step >= period.start.time.milliseconds,
            lastEntry(LogTime(milliseconds: time - 1))?.time.milliseconds == time - step
        else { return nil }

        /// The furthest entry in one direction that whole steps lead to.
        func furthest(by step: Int64) -> ArchivePoint {
            var found = entry
            var stride = step
            var isWidening = true
            while abs(stride) >= abs(step) {
                let next = LogTime(milliseconds: found.time.milliseconds + stride)
                if period.contains(.time(next)), let point = lastEntry(next), point.time == next {
                    found = point
                } else {
                    isWidening = false
                }
                stride = isWidening ? stride * 2 : stride / 2
            }
            return found
        }
        return ArchivePeriod(start: furthest(by: -step), end: furthest(by: step))
    }
}
