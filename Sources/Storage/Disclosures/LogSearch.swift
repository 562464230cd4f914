import Core
import Glibc
import Records

/// Finds the lines of a query in the files of a folder. Of a file with a summary it reads only the blocks that may match.
package final class LogSearch: LogWalk {
    private let folder: LogFolder
    private let matcher: LineMatcher
    private let days: ClosedRange<LocalDay>
    private let began: Int64
    private let marked: [LogFile: UInt64]
    private let copied: (logs: Set<UInt64>, node: String)
    private var waiting: ArraySlice<LogFile>
    private var open: OpenLines?
    private var found = WalkStep()
    private var foundBytes = 0
    private var dropped: DroppedLines = DroppedLines()
    /// A line that was found, and the files that may withdraw it.
    private var candidate: (rows: [Document], id: UInt64, time: Int64, bytes: Int, files: [LogFile])?
    /// The number of the person whose record a read has shown, if that is known although the line does not name it.
    package var person: (_ key: String, _ line: DisclosureLine) -> String? = { _, _ in nil }
    /// Whether `person` can know any person of a dataset.
    package var namesPersons: (_ dataset: String) -> Bool = { _ in true }
    /// The lines that were looked at.
    package private(set) var linesRead: Int = 0
    private let isForPerson: Bool
    private let dataset: String?
    private var hasUnnamedReads: Bool = false

    private struct OpenLines {
        let file: LogFile
        let lines: FileLines
        var count = 0
        var unreadable = 0
        var firstUnreadable = 0
        /// Nil without a summary.
        var contents: FileSummary.Contents?
        /// By block, whether it has the query's terms.
        var mayMatch: [Bool] = []
        /// The blocks after the one that is being read, and the end of that.
        var blocks: Range<Int> = 0..<0
        var blockEnd: UInt64 = 0
    }

    /// - Parameters:
    ///   - showsAll: false hides every key, number and filter value but those of the query.
    ///   - marked: the files that must exist, by their plain names, with the bytes that have a mark. Nil if the marks
    ///     are unknown: then only files before the last one are missed.
    ///   - began: searches from this time on are not found, so that this one does not find itself.
    ///   - keptFrom: the first day that is kept, if files of the period have expired.
    ///   - copied: logs that other members write and answer for. Only this node's lines of them are found.
    package init(
        _ query: LogQuery, in folder: LogFolder, showsAll: Bool, marked: [LogFile: UInt64]?, began: Int64 = .max,
        keptFrom: LocalDay? = nil, copied: (logs: Set<UInt64>, node: String) = ([], "")
    ) {
        (self.folder, self.began, self.marked, self.copied) = (folder, began, marked ?? [:], copied)
        (matcher, days, waiting) = (LineMatcher(query, showsAll: showsAll), query.days, folder.files[...])
        isForPerson = query.person != nil
        dataset = query.dataset
        found.gaps = folder.missingFiles(on: days, marked: marked)
        guard let day = keptFrom.map({ CalendarDate(day: $0.rawValue).text }) else { return }
        found.gaps.append("the log is kept from \(day) on: add --since \(day), or search an older copy with --files")
    }

    package func step() -> WalkStep {
        let start = MonotonicTime.now()
        repeat {
            if let candidate {
                if !dropped.readSome(of: candidate.files, in: folder) { settleCandidate() }
                continue
            }
            guard let file = open?.file ?? waiting.popFirst() else {
                found.isLast = true
                break
            }
            do throws(DiskError) { try readSome(of: file) } catch {
                // The node may have removed an old file since the folder was listed.
                if error.errno != ENOENT || marked[file.plain] != nil {
                    found.gaps.append("the file \(file.name) cannot be read: \(error.reason)")
                }
                open = nil
            }
        } while !isFull && MonotonicTime.now().milliseconds(since: start) < WalkStep.milliseconds
        defer { (found, foundBytes) = (WalkStep(), 0) }
        return found
    }

    /// The next line may give two rows.
    private var isFull: Bool { found.rows.count + 2 > WalkStep.rowsMax || foundBytes >= WalkStep.foundBytesMax }

    private func readSome(of file: LogFile) throws(DiskError) {
        var current: OpenLines
        if let known = open.take() {
            current = known
        } else {
            guard try folder.mayHaveLines(of: days, in: file) else { return }
            current = OpenLines(file: file, lines: try folder.lines(of: file))
            if let summary = folder.summary(of: file), let mayMatch = matcher.blocks(in: summary) {
                current.contents = summary.contents
                current.mayMatch = mayMatch
                current.blocks = mayMatch.indices
            }
        }
        for _ in 0..<256 where !isFull && candidate == nil {
            if current.lines.offset >= current.blockEnd, let contents = current.contents, !skip(in: &current, contents)
            {
                return close(current)
            }
            // Later lines are newer than this search, and it is not known whether they were dropped.
            let isPast = current.lines.offset >= dropped.ends[file] ?? .max
            guard let isReadable = try current.lines.next({ isPast || take($0, of: file) }) else {
                return close(current)
            }
            current.count += 1
            linesRead += 1
            guard !isReadable else { continue }
            if current.unreadable == 0 { current.firstUnreadable = current.count }
            current.unreadable += 1
        }
        open = current
    }

    /// Goes to the next block that may have a line to be found. Returns false, and goes to the end, without one.
    private func skip(in current: inout OpenLines, _ contents: FileSummary.Contents) -> Bool {
        while let index = current.blocks.popFirst() {
            guard current.mayMatch[index] || contents.blocks[index].unnamed.contains(where: needsUnnamedReads) else {
                continue
            }
            current.lines.seek(to: contents.blocks[index].start)
            current.blockEnd = (contents.blocks.dropFirst(index + 1).first?.start ?? contents.end).inLines
            return true
        }
        current.lines.seek(to: contents.end)
        return false
    }

    /// Whether a read of the dataset that names no person can still change the result.
    private func needsUnnamedReads(of dataset: String) -> Bool {
        isForPerson && (self.dataset ?? dataset) == dataset && (!hasUnnamedReads || namesPersons(dataset))
    }

    /// False for bytes that are no line of the log.
    private func take(_ bytes: UnsafeRawBufferPointer, of file: LogFile) -> Bool {
        guard RawLine.isFramed(bytes) else { return false }
        let mayBeUnnamed: Bool = isForPerson && matcher.mayBeUnnamedRead(bytes)
        if !matcher.mayMatch(bytes) {
            guard mayBeUnnamed else { return true }
            if let raw = RawLine(bytes), !needsUnnamedReads(of: String(decoding: raw.dataset, as: UTF8.self)) {
                return true
            }
        }
        guard let line = DisclosureLine(parsing: [UInt8](bytes)) else { return false }
        guard !copied.logs.contains(file.log) || line.node == copied.node else { return true }
        guard line.event != .searched || line.time < began else { return true }
        var rows: [Document] = []
        for var part in line.parts {
            if mayBeUnnamed, matcher.isUnnamedRead(part) { name(&part) }
            if let row = matcher.row(of: part) { rows.append(row) }
        }
        guard !rows.isEmpty else { return true }
        candidate = (rows, line.id, line.time, bytes.count, [file] + waiting.prefix(1).filter { $0.log == file.log })
        return true
    }

    /// Gives a read the persons of its records. One that stays unknown may be the person who is sought.
    private func name(_ line: inout DisclosureLine) {
        let keys: [String?] = line.keys.texts
        let persons: [String?] = keys.map { $0.flatMap { person($0, line) } }
        // The keys of a dataset that names no person may be people's numbers all the same.
        line.persons = TextList(zip(persons, keys).map { $0 ?? $1 })
        guard persons.contains(nil), !hasUnnamedReads else { return }
        hasUnnamedReads = true
        found.gaps.append("some reads name no person, since their dataset had no member person: search them by --key")
    }

    private func settleCandidate() {
        guard let (rows, id, time, bytes, _) = candidate.take(), !dropped.contains(id, at: time) else { return }
        found.rows += rows
        foundBytes += bytes
    }

    private func close(_ done: OpenLines) {
        let (name, first) = (done.file.name, done.firstUnreadable)
        if done.unreadable > 0 {
            found.gaps.append("the file \(name) has unreadable lines: \(done.unreadable), the first is line \(first)")
        }
        if done.lines.formsDiffer { found.gaps.append("the file \(name) differs from its compressed form") }
        // Only a log's last file can end in a line that is being written.
        let isTorn = done.lines.restBytes > 0 && waiting.first?.log == done.file.log
        if isTorn || done.lines.offset < marked[done.file.plain] ?? 0 {
            found.gaps.append("the file \(name) is cut off")
        }
    }
}

extension LogFile {
    var plain: LogFile { LogFile(log: log, number: number) }
}
