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

    private var hasFailed: Bool { log.hasFailed.load(ordering: .relaxed) }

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
        if work.leftLog == writer.name.log { writer.beginNewLog() }
        if looks || writer.isUnlinked { checkFolder() }
        let time = options.wallClock()
        let isDue = period != time / Limits.disclosureCountsMilliseconds || !work.cuts.isEmpty || work.isLast
        period = time / Limits.disclosureCountsMilliseconds

        var isDurable = false
        if !hasFailed {
            writer.closeFile(unlessOf: LocalDay(at: time))
            let counts = isDue && hasSpaceForCounts ? takeCounts() : []
            isDurable = work.appends.isEmpty && counts.isEmpty || write(work, counts, at: time)
        }
        for append in work.appends { append.done(isDurable) }
        if isDurable {
            // Only by a mark does the cluster know that it must ask for this file, should the node be lost.
            let isFirst = !work.appends.isEmpty && announced != writer.name
            if isFirst { announced = writer.name }
            writer.digest()
            if isDue || isFirst { writer.cut() }
        }
        publish(at: time)
        for done in work.cuts { done(isDurable && (hasSpaceForCounts || log.reads.withLock { $0.isEmpty })) }
    }

    private func write(_ work: DisclosureLog.Work, _ counts: [DisclosureLine], at time: Int64) -> Bool {
        do throws(DiskError) {
            var records = 0
            let done = try watched {
                Result { () throws(DiskError) in
                    try writer.begin(on: LocalDay(at: time))
                    for append in work.appends { records += writer.add(append.lines, at: time) }
                    records += writer.add(counts, at: time)
                    return try writer.commit()
                }
            }.get()
            bytesSinceLook += done.bytes
            log.progress.withLock { progress in
                progress.metrics.records &+= UInt64(records)
                progress.metrics.syncs.add(nanoseconds: done.nanoseconds)
            }
        } catch { log.fail(Self.isLockedByOther(error) ? .inUse : .failed(error)) }
        return !hasFailed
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
                if !hasFailed { try keepFolder() }
                let free = try options.disk.freeBytes(forLogIn: options.folder)
                return (free, free < options.freeBytesMin ? .lowSpace : nil)
            } catch {
                if Self.isLockedByOther(error) { log.fail(.inUse) }
                return (nil, .unwritable(error))
            }
        }
        hasSpaceForCounts = trouble == nil || free ?? 0 >= Limits.disclosureCountsFreeBytes
        log.progress.withLock { ($0.metrics.freeBytes, $0.metrics.trouble) = (free, trouble) }
        let condition: DisclosureLog.Condition = trouble == nil ? .ready : trouble == .lowSpace ? .lowSpace : .failed
        log.checkedCondition.store(condition.rawValue, ordering: .relaxed)
    }

    private func keepFolder() throws(DiskError) {
        if let file = try writer.closeRemovedFile() { log.tellBroken(file.log, "\(file.name) was removed while open") }
        if !writer.hasFolder, try options.disk.exists(options.folder) { try writer.attach() }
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
        }
        if !writer.marks.isEmpty { writer.marks = [] }
    }
}
