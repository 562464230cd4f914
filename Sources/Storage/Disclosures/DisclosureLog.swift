import Core
import Synchronization
import Threads

/// A node's disclosure log: lines from any thread, written and synced together by a thread of its own.
package final class DisclosureLog: Sendable {
    /// What waits for the log's thread.
    struct Work {
        var appends: [(lines: [DisclosureLine], done: @Sendable (Bool) -> Void)] = []
        /// The completions that wait for `counts` and a mark.
        var cuts: [@Sendable (Bool) -> Void] = []
        /// A log whose files do not fit its marks, or that another member writes.
        var leftLog: UInt64?
        var isLast = false

        var isEmpty: Bool { appends.isEmpty && cuts.isEmpty && leftLog == nil && !isLast }
    }

    struct Inbox {
        var work = Work()
        /// The thread must be woken for new work.
        var isAsleep = false
        var isClosed = false
    }

    /// What the log's thread has done, for the others.
    struct Progress {
        var queue: MarkQueue
        var numbers: [UInt64]
        /// Files before this one are closed. Nil while this process does not hold the folder.
        var open: LogFile?
        var metrics = Metrics()
        /// The trouble that stays until the node starts again.
        var failure: Trouble?
        var brokenAt: Int64?
    }

    let options: Options
    let inbox = Mutex(Inbox())
    let progress: Mutex<Progress>
    /// Reads that are in no `counts` line yet.
    let reads = Mutex<[LocalDay: [UsageKey: ReadCounts]]>([:])
    let wake = Doorbell()
    let ended = Doorbell()
    /// The condition as the last check of the folder found it.
    let checkedCondition = Atomic(Condition.ready.rawValue)
    let hasFailed = Atomic(false)
    /// The time by `options.clock` after which the call of the disk that is in progress hangs; `.max` without one.
    let deadline = Atomic(UInt64.max)
    let isStopping = Atomic(false)
    let hasEnded = Atomic(false)
    /// What `tidy` has finished. Locked while it works.
    let tidied = Mutex<(open: LogFile, day: LocalDay)?>(nil)

    /// What this log's lines of the day of its opening had charged to each agreement by then.
    package let chargedAtOpening: [DisclosureMark.AgreementUsage]

    /// Opens the log and starts its thread. Makes no folder and no file before the first line. Blocks: it reads the
    /// file of the last mark, and today's lines after that.
    package init(_ options: Options) {
        self.options = options
        let writer = LogWriter(options)
        let opening = LogOpening(writer, options)
        chargedAtOpening = opening.charges
        progress = Mutex(
            Progress(
                queue: MarkQueue(first: writer.first, at: options.wallClock()), numbers: [writer.first.log],
                brokenAt: opening.brokenAt))
        // The thread is its only owner from its start on.
        nonisolated(unsafe) let thread = LogThread(self, writer)
        thread.checkFolder()
        thread.publish(at: options.wallClock())
        // It is never joined, since it may hang in a sync for good.
        NamedThread("kho-disclosures") { thread.run() }.detach()
    }

    /// Whether lines can be written. Costs a few atomic loads and a read of the clock.
    package var condition: Condition {
        // The clock first: a call that had not ended at that time has really taken so long.
        let now = options.clock().nanoseconds
        if now > deadline.load(ordering: .sequentiallyConsistent) { fail(.hangs) }
        if hasFailed.load(ordering: .relaxed) { return .failed }
        return Condition(rawValue: checkedCondition.load(ordering: .relaxed)) ?? .failed
    }

    /// The logs that `chargedAtOpening` and the lines since then belong to.
    package var numbers: [UInt64] { progress.withLock { $0.numbers } }

    package var metrics: Metrics {
        _ = condition
        let now = options.wallClock()
        return progress.withLock { progress in
            var metrics = progress.metrics
            metrics.trouble = progress.failure ?? metrics.trouble
            metrics.unmarkedSince = progress.queue.unmarkedSince
            metrics.wasBroken = progress.brokenAt.map { now - $0 < 86_400_000 } ?? false
            return metrics
        }
    }

    /// Sets time and node of the lines and writes them. From any thread; does not wait.
    ///
    /// - Parameter done: called once, in the order of the calls: true when the lines are durable, false if they may
    ///   never be. Not called while a write hangs.
    package func append(_ lines: [DisclosureLine], done: @escaping @Sendable (Bool) -> Void) {
        if !submit({ $0.appends.append((lines, done)) }) { done(false) }
    }

    /// Adds reads to the next `counts` lines. From any thread; does not wait.
    package func count(_ more: [(key: UsageKey, counts: ReadCounts)]) {
        let day = LocalDay(at: options.wallClock())
        reads.withLock { reads in
            for (key, counts) in more where !counts.isZero { reads[day, default: [:]][key, default: .init()] += counts }
        }
    }

    /// Writes the counts so far and cuts a mark, as otherwise every ten minutes. Does not wait.
    ///
    /// - Parameter done: as for `append`; true if `missingMarks` now covers everything.
    package func cut(done: @escaping @Sendable (Bool) -> Void) {
        if !submit({ $0.cuts.append(done) }) { done(false) }
    }

    /// Writes the counts so far, ends the thread and gives up the folder. Blocks, but not for a write that hangs.
    package func stop() {
        isStopping.store(true, ordering: .relaxed)
        submit { $0.isLast = true }
        while !hasEnded.load(ordering: .acquiring) {
            guard options.clock().nanoseconds <= deadline.load(ordering: .sequentiallyConsistent) else { return }
            ended.sleep(nanoseconds: 50_000_000)
        }
    }

    /// Hands work to the log's thread. Returns false after `stop`.
    @discardableResult
    func submit(_ add: (inout Work) -> Void) -> Bool {
        let (isTaken, wakes) = inbox.withLock { inbox in
            guard !inbox.isClosed else { return (false, false) }
            add(&inbox.work)
            defer { (inbox.isAsleep, inbox.isClosed) = (false, inbox.work.isLast) }
            return (true, inbox.isAsleep)
        }
        if wakes { wake.ring() }
        return isTaken
    }

    /// Marks the log as failed. The first reason is kept.
    func fail(_ trouble: Trouble) {
        progress.withLock { $0.failure = $0.failure ?? trouble }
        hasFailed.store(true, ordering: .relaxed)
    }

    func tellBroken(_ log: UInt64, _ what: String) {
        let now = options.wallClock()
        progress.withLock { $0.brokenAt = now }
        options.broken(log, what)
    }
}
