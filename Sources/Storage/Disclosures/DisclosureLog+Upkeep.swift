import Core
import Glibc

/// The work that reads whole files. It blocks its caller, and never the log's thread.
extension DisclosureLog {
    /// The log's number, while the cluster may lack some of its marks.
    package var logThatLacksMarks: UInt64? { progress.withLock { $0.queue.lacksMarks ? $0.queue.first.log : nil } }

    /// The next marks to propose, in order: from memory, or else from the files. To be called again once the cluster
    /// has them, until there are none. One call at a time.
    ///
    /// If the files do not fit `last`, `Options.broken` is told and a new log begins. One also begins if `last` is of
    /// another member.
    ///
    /// - Parameter last: the log's last mark in a state that is up to date.
    package func missingMarks(ofLog log: UInt64, after last: DisclosureMark?) throws(DiskError) -> [DisclosureMark] {
        let queue = progress.withLock { $0.queue }
        guard queue.first.log == log, queue.lacksMarks else { return [] }
        func update(_ body: (inout MarkQueue) -> Void) {
            progress.withLock { if $0.queue.first == queue.first { body(&$0.queue) } }
        }
        if let last, options.isOfOtherMember(last) {
            update { $0.abandon() }
            progress.withLock { ($0.numbers, $0.charges) = ($0.numbers.filter { $0 != log }, []) }
            submit { $0.leftLog = log }
            return []
        }
        var position = last?.position ?? .zero
        var (held, start) = queue.held(after: position)
        var marks: [DisclosureMark] = []
        do throws(FileMarks.Failure) {
            guard position <= queue.end else {
                throw .misfit("the cluster has a mark in file \(position.file), after the end of the files")
            }
            if queue.needsFiles(from: last, to: start) {
                let read = try fileMarks(of: log).marks(after: last, to: start)
                (marks, position) = (read.marks, read.marks.last?.position ?? position)
                if read.isComplete { update { $0.noteEmpty(from: position, to: start) } } else { held = [] }
            }
        } catch {
            switch error {
            case .disk(let error): throw error
            case .misfit(let what):
                update { $0.abandon() }
                submit { $0.leftLog = log }
                tellBroken(LogFile(log: log, number: max(1, position.file)), what)
                return []
            }
        }
        if !held.isEmpty { held[0].previous = position }
        marks += held
        update { $0.note(last: last, missing: marks, known: queue.end) }
        return marks
    }

    private func fileMarks(of log: UInt64) throws(FileMarks.Failure) -> FileMarks {
        var files: [LogFile] = []
        do throws(DiskError) { files = try LogFile.all(in: options.folder, on: options.disk) } catch {
            guard error.errno == ENOENT else { throw .disk(error) }
        }
        return FileMarks(options: options, log: log, files: files.filter { $0.log == log }) {
            self.isStopping.load(ordering: .relaxed)
        }
    }

    /// Compares the folder with the marks, by names and sizes. Sets `Metrics.missing`, and tells `Options.broken` of
    /// files that were not missing before.
    ///
    /// - Parameters:
    ///   - logs: those that this node has marked last.
    ///   - today: by a clock that is not behind.
    ///   - expiredBefore: files of earlier days were removed, perhaps under a lower `keepDays`.
    ///   - isLost: whether an administrator has recorded the loss of a file, which ends its alarm. A file that was
    ///     found changed comes with the time of that.
    package func checkFiles(
        ofLogs logs: [UInt64], on today: LocalDay, expiredBefore: LocalDay? = nil, marks: KeptMark.Source,
        isLost: (LogFile, _ foundAt: Int64?) -> Bool
    ) throws(DiskError) {
        let firstDay: LocalDay = max(keptFrom(today), expiredBefore ?? keptFrom(today))
        var missing: [LogFile] = []
        for log in logs {
            missing += try markedFiles.withLock { files throws(DiskError) in
                try files.missing(ofLog: log, keptFrom: firstDay, marks: marks, options)
            }
        }
        missing.removeAll { isLost($0, nil) }
        let (before, broken) = progress.withLock { (Set($0.metrics.missing), $0.breaks) }
        let settled: Set<LogFile> = before.subtracting(missing).union(broken.filter { isLost($0, $1) }.keys)
        progress.withLock { progress in
            progress.metrics.missing = missing
            for file in settled { progress.breaks[file] = nil }
        }
        for log in logs {
            let new: [LogFile] = missing.filter { $0.log == log && !before.contains($0) && broken[$0] == nil }
            guard let first = new.first else { continue }
            options.broken(log, "marked files are missing or cut short: \(new.count), the first is \(first.name)")
        }
    }

    /// Ends the alarm for files up to `last`, which a verification that began at this time has found whole. A log that
    /// was left keeps its alarm, since it may have lost lines that had no mark.
    package func noteVerified(through last: LogFile, began: Int64) {
        progress.withLock { progress in
            guard progress.queue.first.log == last.log else { return }
            progress.breaks = progress.breaks.filter { $0.log != last.log || $0.number > last.number || $1 > began }
        }
    }

    private func keptFrom(_ today: LocalDay) -> LocalDay {
        LocalDay(rawValue: Int32(clamping: Int(today.rawValue) - options.keepDays))
    }

    /// Removes the files that have expired, and compresses and summarises the other closed ones. Only lists the folder
    /// until its files or the day change. Throws the first error, after it has tried every file.
    ///
    /// - Parameters:
    ///   - today: by a clock that is not ahead.
    ///   - marks: the cluster's. They tell a file's age, and a file that lacks one stays.
    package func tidy(on today: LocalDay, marks: KeptMark.Source) throws(DiskError) {
        try tidied.withLock { tidied throws(DiskError) in
            let closed = ClosedFiles(options: options) { self.isStopping.load(ordering: .relaxed) }
            guard !closed.isCancelled(), let open = progress.withLock({ $0.open }) else { return }
            let names: [String] = try options.disk.names(in: options.folder)
            if let tidied, tidied == (names, open, today) { return }
            let files = try LogFile.all(in: options.folder, on: options.disk)
                .filter { ($0.log, $0.number) < (open.log, open.number) }
            var failure: DiskError?
            let kept = try closed.remove(files, before: keptFrom(today), marks: marks)
            for file in kept where !file.isCompressed && !closed.isCancelled() {
                // It stays as it is while somebody may put it back.
                if let found = progress.withLock({ $0.breaks[file] }), Self.isRecent(found, at: now) { continue }
                do throws(DiskError) {
                    if try closed.compress(file, marks: marks) { continue }
                    tellBroken(file, "\(file.name) differs from its compressed form")
                } catch { failure = failure ?? error }
            }
            if closed.isCancelled() { return }
            if let failure { throw failure }
            let (began, present) = (MonotonicTime.now(), Set(names))
            for file in kept.reversed() where file.isCompressed && !present.contains(FileSummary.name(of: file)) {
                guard MonotonicTime.now().milliseconds(since: began) < Limits.summaryRoundMilliseconds else { return }
                closed.summarise(file)
            }
            tidied = (names, open, today)
        }
    }
}
