import Core
import LMDB

/// Keeps one event loop responsive while it reads from the disk: its views read ahead, and its long steps pause. A scan
/// of a dataset, which costs little to resume, also pauses for the sake of short requests.
///
/// A paused step returns as if it had examined all that it may. Its request must resume it with the rest of that
/// number before it answers. So an answer never ends after a few records, which would tell how many are hidden.
package final class StepPacer {
    /// How long a step runs on a cold loop before it pauses.
    private static let sliceMilliseconds: UInt64 = 5

    /// How long a scan runs beside short requests before it pauses. A logged read passes the loop three times.
    private static let sharedSliceNanoseconds: UInt64 = 500_000

    /// Whether the loop has short requests too.
    package var isShared: Bool = false
    let monitor: DiskMonitor
    private let clock: @Sendable () -> MonotonicTime
    private var isInStep: Bool = false
    /// Set at the step's first check, so that slow planning cannot use up every slice.
    private var sliceStart: MonotonicTime?
    private var rest: Int?

    /// - Parameter reads: a counter of the pages that the loop has read from the disk, such as `readsOfThread`.
    package convenience init(reads: @escaping @Sendable () -> Int, clock: @escaping @Sendable () -> MonotonicTime) {
        self.init(DiskMonitor(reads: reads), clock: clock)
    }

    init(_ monitor: DiskMonitor, clock: @escaping @Sendable () -> MonotonicTime) {
        (self.monitor, self.clock) = (monitor, clock)
    }

    /// The kernel's counter for the calling thread.
    package static func readsOfThread() -> Int { DiskMonitor.readsOfThread() }

    /// Since when the loop has been reading from the disk; nil if it is warm.
    package var coldSince: MonotonicTime? { monitor.coldSince }

    /// Finds out whether the loop is cold, with at most one system call in 100 ms.
    package func poll() { monitor.poll(at: clock()) }

    /// Lets reads pause until `endStep`.
    package func beginStep() { (isInStep, sliceStart, rest) = (true, nil, nil) }

    /// Returns what is left of the step's `examinedMax` if it has paused, otherwise nil.
    package func endStep() -> Int? {
        isInStep = false
        return rest.take()
    }

    fileprivate func pauses(leaving left: Int, isScan: Bool) -> Bool {
        guard isInStep, left > 0 else { return false }
        let now: MonotonicTime = clock()
        if let sliceStart, isScan, isShared {
            guard now.nanoseconds(since: sliceStart) >= Self.sharedSliceNanoseconds else { return false }
            rest = left
        } else if let sliceStart {
            guard now >= sliceStart.adding(milliseconds: Self.sliceMilliseconds) else { return false }
            // This step may be the first to meet the disk.
            monitor.sample(at: now)
            if monitor.isCold { rest = left }
        }
        sliceStart = now
        return rest != nil
    }
}

/// Asks a view's pacer at intervals whether the step is to pause.
struct PauseCheck {
    /// The work between two readings of the clock, in records of a scan.
    static let interval: Int = 128

    private let pacer: StepPacer?
    private let isScan: Bool
    private var untilNext: Int = PauseCheck.interval

    init(_ view: borrowing ReadView, isScan: Bool = false) {
        pacer = view.reader.pacer
        self.isScan = isScan
    }

    /// Whether the step must return now.
    ///
    /// - Parameters:
    ///   - work: since the last call, in records of a scan.
    ///   - left: of the step's `examinedMax`.
    @inline(__always)
    mutating func isDue(after work: Int, leaving left: Int) -> Bool {
        untilNext &-= work
        guard untilNext <= 0 else { return false }
        untilNext = Self.interval
        return pacer?.pauses(leaving: left, isScan: isScan) ?? false
    }
}

extension ReadView {
    /// Has this view read ahead and pause while the pacer's loop is cold.
    package func pace(by pacer: StepPacer?) { (reader.pacer, reader.transaction.monitor) = (pacer, pacer?.monitor) }

    /// Whether the view's loop reads from the disk.
    package var isCold: Bool { reader.transaction.monitor?.isCold ?? false }
}
