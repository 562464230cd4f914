import Core
import Cryptography
import Records

/// Compares the logs of a folder with their marks. Gives a row for each log, with its first stretch that does not fit.
/// A log of which no mark could be checked is not `ok` either, and its row names no file. Files that are missing at
/// a log's beginning may have expired under a lower `keep_days`, so they are reported apart. After a fault
/// the check goes on with the next file, so that a recorded loss hides no later one.
package final class LogVerification: LogWalk {
    private let folder: LogFolder
    private let keptFrom: LocalDay
    private let isCopy: Bool
    private let marks: KeptMark.Source
    private let sumsHash: (DisclosureMark) -> [UInt8]
    /// Whether the loss of a file from an offset on is recorded, and so is no fault. Set before the first step.
    package var isRecorded: (LogFile, _ offset: UInt64) -> Bool = { _, _ in false }
    /// Told the file of the last mark of each log in which nothing is wrong. Set before the first step.
    package var passed: (LogFile) -> Void = { _ in }
    private var logs: ArraySlice<UInt64>
    private var course: Course?

    /// How far one log is.
    private final class Course {
        let log: UInt64
        /// The files that were not opened yet.
        var files: ArraySlice<LogFile>
        var marks: ArraySlice<KeptMark> = []
        var hasAllMarks = false
        var hasOpened = false
        /// The position of the last mark that was handled.
        var position = DisclosureMark.Position.zero
        var open: (file: LogFile, lines: FileLines)?
        var hash = SHA256()
        var sums = MarkSums()
        var node: String?
        /// The time of the last line that was read.
        var time: Int64?
        /// The marks that lie beyond the end of a copy.
        var later: Int64 = 0
        /// The first file that is missing at the beginning without having expired, and the day after the last such.
        var lost: (file: LogFile, before: LocalDay)?
        /// The first file of a copy whose plain form is only the beginning of the compressed one.
        var partial: LogFile?
        /// The first fault that is not recorded, and all of them.
        var fault: Fault?
        var losses: [LogLoss] = []
        /// The last file that had a fault. Its remaining marks are passed over.
        var faultyFile: UInt32 = 0
        var (fitting, expired): (Int64, Int64) = (0, 0)
        var (markedBytes, unmarkedBytes): (UInt64, UInt64) = (0, 0)

        init(_ log: UInt64, files: [LogFile]) { (self.log, self.files) = (log, files.filter { $0.log == log }[...]) }
    }

    fileprivate struct Fault: Error {
        let file: LogFile
        var from: UInt64 = 0
        var to: UInt64?
        let problem: String
    }

    /// - Parameters:
    ///   - keptFrom: files that were marked on earlier days may have been removed.
    ///   - isCopy: the logs may have gone on since the files were copied.
    ///   - expiredLogs: those that were in the folder until all their files expired.
    ///   - sumsHash: of a whole mark, as the cluster computes it.
    package init(
        _ folder: LogFolder, keptFrom: LocalDay, isCopy: Bool, expiredLogs: [UInt64] = [],
        marks: @escaping KeptMark.Source, sumsHash: @escaping (DisclosureMark) -> [UInt8]
    ) {
        (self.folder, self.keptFrom, self.marks, self.sumsHash) = (folder, keptFrom, marks, sumsHash)
        self.isCopy = isCopy
        logs = Set(folder.logs + expiredLogs).sorted()[...]
    }

    package func step() -> WalkStep {
        var step = WalkStep()
        let start = MonotonicTime.now()
        while step.rows.count < WalkStep.rowsMax, MonotonicTime.now().milliseconds(since: start) < WalkStep.milliseconds
        {
            guard let current = course ?? logs.popFirst().map({ Course($0, files: folder.files) }) else {
                step.isLast = true
                break
            }
            course = nil
            guard loadMarks(current) else {
                step.gaps.append("the marks of the log \(Hex.encode(current.log)) cannot be read")
                continue
            }
            do throws(Fault) {
                if try advance(current) { course = current } else { finish(current, &step) }
            } catch {
                if leave(error.file, from: error.from, current) { current.fault = current.fault ?? error }
                course = current
            }
        }
        return step
    }

    /// Gives up the rest of a file. Returns false if that loss is recorded.
    private func leave(_ file: LogFile, from offset: UInt64, _ course: Course) -> Bool {
        (course.open, course.sums, course.faultyFile) = (nil, MarkSums(), file.number)
        guard !isRecorded(file, offset) else { return false }
        var loss = LogLoss(log: file.log, start: .init(file: file.number, bytes: offset), lastFile: file.number)
        if offset == 0, course.losses.last?.lastFile == file.number &- 1 { loss = course.losses.removeLast() }
        loss.lastFile = file.number
        if let day = folder.day(of: file) { loss.include(day...day) }
        course.losses.append(loss)
        return true
    }

    private func loadMarks(_ course: Course) -> Bool {
        guard course.marks.isEmpty, !course.hasAllMarks else { return true }
        guard let more = marks(course.log, course.position) else { return false }
        // A file that was made since the folder was listed is no part of this check, but one that is gone is.
        let last = folder.files.last { $0.log == course.log }?.number ?? 0
        course.marks = more.prefix { $0.file.number <= last || !folder.hasNow($0.file) }
        course.hasAllMarks = course.marks.isEmpty
        return true
    }

    /// Does a small part of the check. Returns false at the log's end.
    private func advance(_ course: Course) throws(Fault) -> Bool {
        guard let kept = course.marks.first else { return try countUnmarked(course) }
        course.node = kept.mark.node
        if kept.file.number == course.faultyFile {
            if course.losses.last?.lastFile == course.faultyFile {
                course.losses[course.losses.count - 1].include(kept.days)
                if !course.hasOpened, course.fault == nil {
                    let next = LocalDay(rawValue: kept.days.upperBound.rawValue &+ 1)
                    course.lost = (course.lost?.file ?? kept.file, max(next, course.lost?.before ?? next))
                }
            }
            course.position = course.marks.removeFirst().mark.position
        } else if isCopy, course.open == nil, course.files.isEmpty {
            course.later += 1
            course.position = course.marks.removeFirst().mark.position
        } else if let open = course.open, open.file.number == kept.file.number {
            try check(kept, open.file, open.lines, course)
        } else if let open = course.open.take() {
            // A later file has a mark, so this one is closed, and its last mark was at its end.
            let end = open.lines.offset
            guard try next(open.lines, of: open.file, course, { _ in true }) == nil, open.lines.restBytes == 0 else {
                throw Fault(file: open.file, from: end, problem: "lines were added after the last mark of the file")
            }
        } else if let file = course.files.first, file.number <= kept.file.number {
            course.files.removeFirst()
            (course.open, course.hash, course.hasOpened) = ((file, try lines(of: file)), SHA256(), true)
        } else if kept.hasExpired(keptFrom: keptFrom) {
            course.expired += 1
            course.position = course.marks.removeFirst().mark.position
        } else if course.hasOpened {
            throw Fault(missing: kept.file)
        } else {
            _ = leave(kept.file, from: 0, course)
        }
        return true
    }

    /// Reads on towards the mark, and compares when it is reached.
    private func check(_ kept: KeptMark, _ file: LogFile, _ lines: FileLines, _ course: Course) throws(Fault) {
        let from = course.position.file == file.number ? course.position.bytes : 0, to = kept.mark.position.bytes
        func fault(_ problem: String) -> Fault { Fault(file: file, from: from, to: to, problem: problem) }
        for _ in 0..<64 where lines.offset < to {
            guard let bytes = try next(lines, of: file, from: from, course, { [UInt8]($0) }) else {
                // Only a log's last file can have been open when it was copied, and an open one is plain.
                guard isCopy, course.files.isEmpty, !file.isCompressed else {
                    throw fault("the file ends before its mark")
                }
                course.unmarkedBytes += lines.offset - from + UInt64(lines.restBytes)
                course.open = nil
                return
            }
            course.hash.update(bytes)
            if let line = DisclosureLine(parsing: bytes) {
                course.sums.add(line)
                course.time = line.time
            }
        }
        guard lines.offset >= to else { return }
        guard lines.offset == to, course.hash.digestSoFar().bytes == kept.mark.hash else {
            throw fault("the hash differs from the mark")
        }
        var whole = kept.mark
        (whole.usage, whole.agreements) = (course.sums.usage, course.sums.agreements)
        guard sumsHash(whole) == kept.sumsHash else { throw fault("the sums differ from the mark") }
        course.fitting += 1
        course.markedBytes += to - from
        (course.sums, course.position) = (MarkSums(), course.marks.removeFirst().mark.position)
    }

    private func countUnmarked(_ course: Course) throws(Fault) -> Bool {
        guard let open = course.open else {
            guard let file = course.files.popFirst() else { return false }
            course.open = (file, try lines(of: file))
            return true
        }
        if let count = try next(open.lines, of: open.file, course, { $0.count }) {
            course.unmarkedBytes += UInt64(count)
        } else {
            course.unmarkedBytes += UInt64(open.lines.restBytes)
            course.open = nil
        }
        return true
    }

    private func lines(of file: LogFile) throws(Fault) -> FileLines {
        do throws(DiskError) { return try folder.lines(of: file) } catch {
            throw Fault(file: file, problem: "the file cannot be read: \(error.reason)")
        }
    }

    private func next<T>(
        _ lines: FileLines, of file: LogFile, from: UInt64? = nil, _ course: Course,
        _ body: (UnsafeRawBufferPointer) -> T
    ) throws(Fault) -> T? {
        let from = from ?? lines.offset
        let line: T?
        do throws(DiskError) { line = try lines.next(body) } catch {
            throw Fault(file: file, from: from, problem: "the file cannot be read: \(error.reason)")
        }
        // A node compresses only closed files. A copy may still have the file as it was while open.
        guard !lines.formsDiffer, isCopy || !lines.isPlainShort else {
            throw Fault(file: file, from: from, problem: "the plain and the compressed form differ")
        }
        if lines.isPlainShort { course.partial = course.partial ?? file }
        return line
    }

    /// Adds the log's row. It has `missingBefore` if nothing else is wrong than that the first files are missing.
    private func finish(_ course: Course, _ step: inout WalkStep) {
        let found: Fault? = course.fault
        func number(_ value: UInt64?) -> Document { value.map { .int(Int64(clamping: $0)) } ?? .null }
        func text(_ value: String?) -> Document { value.map(Document.string) ?? .null }
        let firstDay = course.expired > 0 ? CalendarDate(day: keptFrom.rawValue).text : nil
        let end = course.later > 0 ? course.time.map { TimestampText.write($0, alwaysInMilliseconds: true) } : nil
        // A node's log may be empty, or have expired wholly. A copy of such a log proves nothing.
        var isUnchecked: Bool = course.fitting == 0 && (isCopy || course.unmarkedBytes > 0)
        if isUnchecked, !isCopy {
            let unmarked: [LogFile] = folder.files.filter { $0.log == course.log && $0.number > course.faultyFile }
            isUnchecked = unmarked.count { leave($0, from: 0, course) } > 0
        }
        step.losses += course.losses
        let lost = found == nil && !isUnchecked ? course.lost : nil
        if lost == nil, let file = course.lost?.file { step.gaps.append("the file \(file.name) is missing") }
        let fault = found ?? lost.map { Fault(missing: $0.file) }
        let problem = fault?.problem ?? (isUnchecked ? "no mark covers its lines, so nothing was checked" : nil)
        if problem == nil { passed(LogFile(log: course.log, number: course.position.file)) }
        let members: [Document.Member] = [
            .init("log", text(Hex.encode(course.log))), .init("node", text(course.node)),
            .init("ok", .bool(problem == nil)), .init("marks", .int(course.fitting)),
            .init("expiredMarks", .int(course.expired)), .init("markedBytes", number(course.markedBytes)),
            .init("unmarkedBytes", number(found == nil ? course.unmarkedBytes : nil)),
            .init("file", text(fault?.file.name)), .init("from", number(fault?.from)), .init("to", number(fault?.to)),
            .init("problem", text(problem)), .init("keptFrom", text(firstDay)),
            .init("laterMarks", .int(course.later)), .init("copyEnds", text(end)),
            .init("missingBefore", text(lost.map { CalendarDate(day: $0.before.rawValue).text })),
            .init("partialFile", text(course.partial?.name)),
        ]
        step.rows.append(.object(members))
    }
}

extension LogVerification.Fault {
    fileprivate init(missing file: LogFile) { self.init(file: file, problem: "the file is missing") }
}
