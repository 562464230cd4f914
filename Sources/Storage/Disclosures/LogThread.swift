import Core
import Glibc

/// The turns of the log's thread. Each takes all lines that wait, and costs one write and one sync.
final class LogThread {
    private let log: DisclosureLog
    private let writer: LogWriter
    private let options: DisclosureLog.Options

    /// The ten minutes of the clock that the last turn was in.
    private var period: Int64
    private var nextLook = MonotonicTime.now()
    private var bytesSinceLook = 0
    /// Whether a `counts` line can be written without the risk of failing the log.
    private var hasSpaceForCounts = false
    /// The last file whose first lines have got a mark at once.
    private var announced: LogFile?

    init(_ log: DisclosureLog, _ writer: LogWriter) {
        (self.log, self.writer, options) = (log, writer, log.options)
        period = options.wallClock() / Limits.disclosureCountsMilliseconds
    }

    func run() {
        // Swapped with the inbox's, so that neither side allocates for a turn.
        var work = DisclosureLog.Work()
        while !work.isLast {
            let untilLook = nextLook.nanoseconds(since: .now())
            let isIdle = log.inbox.withLock { inbox in
                swap(&inbox.work, &work)
                inbox.isAsleep = work.isEmpty && untilLook > 0
                return inbox.isAsleep
            }
            if isIdle {
                log.wake.sleep(nanoseconds: untilLook)
                continue
            }
            turn(work, looks: untilLook == 0 || !work.cuts.isEmpty || bytesSinceLook >= Limits.disclosureCheckBytes)
            work.appends.removeAll(keepingCapacity: true)
            (work.cuts, work.leftLog) = ([], nil)
        }
        // The folder stays locked until `tidy` has left it.
        watched { log.tidied.withLock { _ in writer.end() } }
        log.progress.withLock { $0.open = nil }
        log.hasEnded.store(true, ordering: .releasing)
        log.ended.ring()
    }

    /// Calls the disk, with a deadline that other threads see.
    private func watched<T>(_ body: () -> T) -> T {
        let deadline = options.clock().adding(milliseconds: Limits.disclosureHangMilliseconds)
        log.deadline.store(deadline.nanoseconds, ordering: .sequentiallyConsistent)
        defer { log.deadline.store(.max, ordering: .sequentiallyConsistent) }
        return body()
    }

    private func turn(_ work: DisclosureLog.Work, looks: Bool) {
        if work.leftLog == writer.name.log { watched { writer.beginNewLog() } }
        if looks { checkFolder() }
        let time = options.wallClock()
        let isDue = period != time / Limits.disclosureCountsMilliseconds || !work.cuts.isEmpty || work.isLast
        period = time / Limits.disclosureCountsMilliseconds

        // A batch that has failed comes first. Until it is durable, later lines join it.
        var isDurable = true
        if writer.hasBatch {
            isDurable = write()
            if isDurable {
                watched { writer.digest() }
                writer.cut()
            }
        }
        for append in work.appends { writer.add(append.lines, at: time) }
        if isDurable {
            watched { writer.closeFile(unlessOf: LocalDay(at: time)) }
            if isDue, hasSpaceForCounts { writer.add(LineBatch(takeCounts()), at: time) }
            if writer.hasBatch { isDurable = write() }
        }
        for append in work.appends { append.done(isDurable) }
        if isDurable {
            // Only by a mark does the cluster know that it must ask for this file, should the node be lost.
            let isFirst = !work.appends.isEmpty && announced != writer.name
            if isFirst { announced = writer.name }
            // `Options.wrote` may hang on another disk.
            watched { writer.digest() }
            if isFirst { writer.cut() }
        }
        if isDue { writer.cut() }
        publish(at: time)
        for done in work.cuts { done(isDurable && (hasSpaceForCounts || log.reads.withLock { $0.isEmpty })) }
    }

    /// Returns whether the batch is durable, and sets the log's condition by that.
    private func write() -> Bool {
        var failure: DisclosureLog.Trouble?
        log.syncMeter.withLock { $0.begin(at: options.clock().wholeMilliseconds) }
        defer { log.syncMeter.withLock { $0.end(at: options.clock().wholeMilliseconds) } }
        do throws(DiskError) { try watched { Result { () throws(DiskError) in try commit() } }.get() } catch {
            failure = Self.isLockedByOther(error) ? .inUse : .failed(error)
        }
        log.progress.withLock { $0.failure = failure }
        log.hasFailed.store(failure != nil, ordering: .relaxed)
        return failure == nil
    }

    /// Commits the batch, once more if its file is taken away meanwhile.
    private func commit() throws(DiskError) {
        for _ in 0..<2 {
            try keepFolder()
            let done = try writer.commit()
            guard try !leaveDisplacedFile() else { continue }
            bytesSinceLook += done.bytes
            return log.progress.withLock { progress in
                progress.metrics.records &+= UInt64(done.records)
                progress.metrics.dropped &+= UInt64(done.dropped)
                progress.metrics.syncs.add(nanoseconds: done.nanoseconds)
            }
        }
        throw DiskError("write", options.folder, ESTALE)
    }

    private static func isLockedByOther(_ error: DiskError) -> Bool {
        error.operation == "lock" && error.errno == EWOULDBLOCK
    }

    private func takeCounts() -> [DisclosureLine] {
        let reads = log.reads.withLock { reads in
            defer { reads = [:] }
            return reads
        }
        return reads.sorted { $0.key < $1.key }.flatMap { day, sums in
            sums.sorted { $0.key < $1.key }.map { key, counts in
                var line = DisclosureLine(.counts, principal: key.principal)
                (line.owner, line.dataset, line.day, line.counts) = (key.owner, key.dataset, day, counts)
                return line
            }
        }
    }

    /// Finds out whether the folder can be written, and how much free space it has.
    func checkFolder() {
        (nextLook, bytesSinceLook) = (MonotonicTime.now().adding(milliseconds: Limits.disclosureCheckMilliseconds), 0)
        let (free, trouble) = watched { () -> (Int?, DisclosureLog.Trouble?) in
            do throws(DiskError) {
                try keepFolder()
                let free = try options.disk.freeBytes(forLogIn: options.folder)
                return (free, free < options.freeBytesMin ? .lowSpace : nil)
            } catch {
                return (nil, Self.isLockedByOther(error) ? .inUse : .unwritable(error))
            }
        }
        hasSpaceForCounts = trouble == nil || free ?? 0 >= Limits.disclosureCountsFreeBytes
        log.progress.withLock { ($0.metrics.freeBytes, $0.metrics.trouble) = (free, trouble) }
        let condition: DisclosureLog.Condition = trouble == nil ? .ready : trouble == .lowSpace ? .lowSpace : .failed
        log.checkedCondition.store(condition.rawValue, ordering: .relaxed)
    }

    /// Returns whether the open file had to be closed.
    private func leaveDisplacedFile() throws(DiskError) -> Bool {
        guard let (file, how) = try writer.closeDisplacedFile() else { return false }
        log.tellBroken(file, "\(file.name) was \(how.rawValue) while open")
        return true
    }

    /// Gives the writer the folder that the path names now. Creates it only for a batch.
    private func keepFolder() throws(DiskError) {
        _ = try leaveDisplacedFile()
        guard !writer.hasFile else { return }
        try writer.detachIfStale()
        guard !writer.hasFolder else { return }
        if try !options.disk.exists(options.folder) {
            guard writer.hasBatch else { return }
            try options.disk.makePrivateFolder(options.folder)
        }
        let before: UInt64 = writer.name.log
        let files: [LogFile] = try writer.attach()
        guard writer.name.log != before else { return }
        let opening: LogOpening = LogOpening(files, writer, options)
        log.progress.withLock { progress in
            if !progress.numbers.contains(writer.name.log) { progress.charges += opening.charges }
            progress.breaks.merge(opening.breaks) { $1 }
        }
    }

    /// Shows other threads the writer's marks and its open file.
    func publish(at time: Int64) {
        log.progress.withLock { progress in
            if progress.queue.first != writer.first {
                progress.queue = MarkQueue(first: writer.first, at: time)
                progress.numbers.append(writer.first.log)
            }
            progress.queue.add(writer.marks, hasUncutLines: writer.hasUncutLines, at: time)
            progress.open = writer.hasFolder ? writer.name : nil
            if writer.hasFolder { progress.syncedEnd = LogEnd(writer.name, bytes: UInt64(writer.size)) }
        }
        if !writer.marks.isEmpty { writer.marks = [] }
    }
}
