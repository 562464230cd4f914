import Core
import Synchronization
import Threads

/// A node's disclosure log: lines from any thread, written and synced together by a thread of its own.
package final class DisclosureLog: Sendable {
    /// What waits for the log's thread.
    struct Work {
        var appends: [(lines: LineBatch, done: @Sendable (Bool) -> Void)] = []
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
        var syncedEnd: LogEnd?
        var metrics = Metrics()
        /// Why the last write has failed.
        var failure: Trouble?
        /// The files that were found changed, and when.
        var breaks: [LogFile: Int64] = [:]
        var charges: [DisclosureMark.AgreementUsage] = []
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
    /// By `options.clock`.
    let syncMeter: Mutex<SyncMeter> = Mutex(SyncMeter())
    let isStopping = Atomic(false)
    let hasEnded = Atomic(false)
    /// What `tidy` has finished. Locked while it works.
    let tidied = Mutex<(names: [String], open: LogFile, day: LocalDay)?>(nil)
    /// Locked while `checkFiles` works.
    let markedFiles: Mutex<MarkedFiles> = Mutex(MarkedFiles())

    /// Opens the log and starts its thread. Makes no folder and no file before the first line. Blocks: it reads the
    /// file of the last mark, and today's lines after that.
    package init(_ options: Options) {
        self.options = options
        let writer = LogWriter(options)
        progress = Mutex(Progress(queue: MarkQueue(first: writer.first, at: options.wallClock()), numbers: []))
        // The thread is its only owner from its start on.
        nonisolated(unsafe) let thread = LogThread(self, writer)
        thread.checkFolder()
        thread.publish(at: options.wallClock())
        progress.withLock { $0.numbers = [$0.queue.first.log] }
        // It is never joined, since it may hang in a sync for good.
        NamedThread("kho-disclosures") {
            NamedThread.preferLatency()
            thread.run()
        }.detach()
    }

    /// Whether lines can be written. Costs a few atomic loads and a read of the clock.
    package var condition: Condition {
        if hangs || hasFailed.load(ordering: .relaxed) { return .failed }
        return Condition(rawValue: checkedCondition.load(ordering: .relaxed)) ?? .failed
    }

    private var hangs: Bool {
        // The clock first: a call that had not ended at that time has really taken so long.
        let now = options.clock().nanoseconds
        return now > deadline.load(ordering: .sequentiallyConsistent)
    }

    /// How long lines take to become durable. They also wait for any other call of the disk that hangs.
    package var syncs: SyncMeter.Reading {
        let now = options.clock().wholeMilliseconds
        var meter = syncMeter.withLock { $0 }
        let end = MonotonicTime(nanoseconds: deadline.load(ordering: .sequentiallyConsistent))
        let began = end.wholeMilliseconds - Int64(Limits.disclosureHangMilliseconds)
        if now - began > Limits.stalledNodeMilliseconds / 3 { meter.begin(at: began) }
        return meter.reading(at: now)
    }

    /// Takes a call of the disk that has lasted so long as hung, ahead of its deadline. Returns whether one hangs.
    package func takeAsHung(afterMilliseconds milliseconds: Int64) -> Bool {
        let now = options.clock()
        let usual = deadline.load(ordering: .sequentiallyConsistent)
        let limit = now.adding(milliseconds: Limits.disclosureHangMilliseconds - UInt64(milliseconds))
        guard usual <= limit.nanoseconds else { return false }
        let passed = min(usual, now.nanoseconds - 1)
        return deadline.compareExchange(expected: usual, desired: passed, ordering: .sequentiallyConsistent).exchanged
    }

    /// The time that a line would get, in milliseconds since 1970.
    package var now: Int64 { options.wallClock() }

    /// What the log had charged to each agreement before this process opened it, on the days that could be today then.
    package var chargedAtOpening: [DisclosureMark.AgreementUsage] { progress.withLock { $0.charges } }

    /// The logs that `chargedAtOpening` and the lines since then belong to.
    package var numbers: [UInt64] { progress.withLock { $0.numbers } }

    /// The end of the durable lines; nil until this process has held the folder.
    package var syncedEnd: LogEnd? { progress.withLock { $0.syncedEnd } }

    package var metrics: Metrics {
        let (now, hangs) = (now, hangs)
        return progress.withLock { progress in
            var metrics = progress.metrics
            metrics.trouble = hangs ? .hangs : progress.failure ?? metrics.trouble
            metrics.unmarkedSince = progress.queue.unmarkedSince
            metrics.wasBroken =
                !metrics.missing.isEmpty || progress.breaks.values.contains { Self.isRecent($0, at: now) }
            return metrics
        }
    }

    /// Sets time and node of the lines and writes them. From any thread; does not wait. Lines that cannot be written
    /// stay in memory until they can, so callers append only while the condition is `ready`.
    ///
    /// - Parameter done: called once, in the order of the calls: true when these and all earlier lines are durable,
    ///   false if they may never be. Not called while a write hangs.
    package func append(_ lines: LineBatch, done: @escaping @Sendable (Bool) -> Void) {
        if !submit({ $0.appends.append((lines, done)) }) { done(false) }
    }

    /// The same for lines that share no heads.
    package func append(_ lines: [DisclosureLine], done: @escaping @Sendable (Bool) -> Void) {
        append(LineBatch(lines), done: done)
    }

    /// Writes one line, and returns whether it is durable.
    package func record(_ line: DisclosureLine) async -> Bool {
        guard condition == .ready else { return false }
        let (outcomes, sink) = AsyncStream.makeStream(of: Bool.self)
        append([line]) { sink.yield($0) }
        // A write that hangs never answers.
        let watch = Task {
            while condition != .failed { try await Task.sleep(for: .milliseconds(200)) }
            sink.yield(false)
        }
        defer { watch.cancel() }
        return await outcomes.first { _ in true } == true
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

    /// Whether the log has stopped with all counts on the disk. A disk that is nearly full gets none.
    package var hasWrittenLastCounts: Bool {
        hasEnded.load(ordering: .acquiring) && !hasFailed.load(ordering: .relaxed) && reads.withLock { $0.isEmpty }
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

    /// Whether a break that was found at that time still raises the alarm.
    static func isRecent(_ time: Int64, at now: Int64) -> Bool { (now &- time).magnitude < 86_400_000 }

    func tellBroken(_ file: LogFile, _ what: String) {
        let now = options.wallClock()
        progress.withLock { $0.breaks[file] = now }
        options.broken(file.log, what)
    }
}
