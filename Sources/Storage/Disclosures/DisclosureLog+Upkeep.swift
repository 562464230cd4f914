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
            progress.withLock { $0.numbers.removeAll { $0 == log } }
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
                tellBroken(log, what)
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

    /// Removes the files that have expired, and compresses the other closed ones. Costs nothing until another file
    /// closes or the day changes. Throws the first error, after it has tried every file.
    ///
    /// - Parameters:
    ///   - today: by a clock that is not ahead.
    ///   - marks: the cluster's. They tell a file's age, and a file that lacks one stays.
    package func tidy(on today: LocalDay, marks: KeptMark.Source) throws(DiskError) {
        try tidied.withLock { tidied throws(DiskError) in
            let closed = ClosedFiles(options: options) { self.isStopping.load(ordering: .relaxed) }
            guard !closed.isCancelled(), let open = progress.withLock({ $0.open }) else { return }
            if let tidied, tidied == (open, today) { return }
            let files = try LogFile.all(in: options.folder, on: options.disk)
                .filter { ($0.log, $0.number) < (open.log, open.number) }
            let keptFrom = LocalDay(rawValue: Int32(clamping: Int(today.rawValue) - options.keepDays))
            var failure: DiskError?
            let kept = try closed.remove(files, before: keptFrom, marks: marks)
            for file in kept where !file.isCompressed && !closed.isCancelled() {
                do throws(DiskError) { try closed.compress(file) } catch { failure = failure ?? error }
            }
            if closed.isCancelled() { return }
            if let failure { throw failure }
            tidied = (open, today)
        }
    }
}
