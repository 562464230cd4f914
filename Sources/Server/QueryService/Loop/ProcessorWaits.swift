import Core

/// Estimates how many reads of one event loop came while its thread waited for a processor. Owned by that thread.
struct ProcessorWaits {
    /// A sample costs a few system calls, so it covers at least this time and this many reads.
    private static let millisecondsMin: UInt64 = 50
    private static let readsMin: Int = 16

    private var last: (at: MonotonicTime, reads: Int, waitedNanoseconds: Int)?
    private var applied: LogIndex?
    /// When the next sample is worth trying.
    private(set) var due: MonotonicTime = MonotonicTime(nanoseconds: 0)

    /// Returns the delayed reads since the last sample.
    ///
    /// - Parameters:
    ///   - reads: the loop's total.
    ///   - applied: while it stays, there is no bulk work to pace, and no sample is taken.
    mutating func sample(at now: MonotonicTime, reads: Int, applied: LogIndex, waitedNanoseconds: () -> Int?) -> Int {
        due = now.adding(milliseconds: Self.millisecondsMin)
        guard exchange(&self.applied, with: applied) != applied else { return 0 }
        guard reads - (last?.reads ?? 0) >= Self.readsMin, let waited = waitedNanoseconds(),
            let before = exchange(&last, with: (now, reads, waited)), before.at < now
        else { return 0 }
        let share = Double(waited - before.waitedNanoseconds) / Double(now.nanoseconds(since: before.at))
        return Int(Double(reads - before.reads) * min(share, 1))
    }

    /// The calling thread's total time in a run queue; nil if the kernel does not count it.
    static func ofThisThread() -> Int? {
        (try? FileAccess.text("/proc/thread-self/schedstat"))?.split(separator: " ").dropFirst().first
            .flatMap { Int($0) }
    }
}
