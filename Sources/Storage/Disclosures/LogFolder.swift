import Core
import Glibc

/// The files of a node's folder, or of a copy, as they were when it was listed.
package struct LogFolder: Sendable {
    package let path: String
    /// The files, by log and number, each once.
    package private(set) var files: [LogFile]
    let disk: any Disk
    /// Only a node trusts the summaries, which it has made and verifies. A copy is read through.
    package var usesSummaries: Bool = false

    /// A folder that does not exist is empty: a node makes it for its first line.
    package init(_ path: String, on disk: any Disk = SystemDisk.shared) throws(DiskError) {
        (self.path, self.disk) = (path, disk)
        files = try disk.exists(path) ? LogFile.all(in: path, on: disk) : []
    }

    /// The logs' numbers, ascending.
    package var logs: [UInt64] { Set(files.map(\.log)).sorted() }

    /// The last file of each log, unless it is closed or has its `LineJournal` beside it.
    package var openFilesWithoutJournal: [LogFile] {
        logs.compactMap { log in files.last { $0.log == log } }.filter { file in
            let whole = path + "/" + file.name
            return !file.isCompressed
                && ![whole + ".gz", LineJournal.path(of: whole)].contains { (try? disk.exists($0)) == true }
        }
    }

    /// The folder as if it had no file of these logs.
    package func without(_ logs: Set<UInt64>) -> LogFolder {
        var rest = self
        rest.files.removeAll { logs.contains($0.log) }
        return rest
    }

    /// The day of the file's lines; nil if it has none that can be read.
    package func day(of file: LogFile) -> LocalDay? {
        (try? disk.firstTime(of: file, in: path)).map { LocalDay(at: $0) }
    }

    /// Whether the file exists by now, in either form.
    func hasNow(_ file: LogFile) -> Bool {
        [file.name, file.name + ".gz"].contains { (try? disk.exists(path + "/" + $0)) == true }
    }

    /// The summary by which a file can be read in part.
    func summary(of file: LogFile) -> FileSummary? {
        guard usesSummaries, let summary = FileSummary(of: file, in: path, on: disk) else { return nil }
        return summary.contents.isRegular ? summary : nil
    }

    func lines(of file: LogFile) throws(DiskError) -> FileLines {
        let reader = try LogFileReader(file, in: path, on: disk)
        let compressed = LogFile(log: file.log, number: file.number, isCompressed: true)
        return FileLines(reader, twin: file.isCompressed ? nil : try? LogFileReader(compressed, in: path, on: disk))
    }
}

/// The lines of a file that may exist in both forms. Either can be incomplete: the compressed one while the node writes
/// it, the plain one in a copy that was made while it was open. So the longer counts, and they must agree.
final class FileLines {
    private var reader: LogFileReader
    private var twin: LogFileReader?
    /// The forms have different lines, or the compressed one is finished and lacks some.
    private(set) var formsDiffer = false
    /// The plain form has ended before the compressed one.
    private(set) var isPlainShort = false

    init(_ reader: LogFileReader, twin: LogFileReader?) { (self.reader, self.twin) = (reader, twin) }

    var offset: UInt64 { reader.offset }
    var restBytes: Int { reader.restBytes }

    /// As `LogFileReader.seek`, for a file that has one form.
    func seek(to place: LogFileReader.Start) { reader.seek(to: place) }

    /// Which file it reads; nil unless that is only plain.
    func plainIdentity() throws(DiskError) -> FileStamp.Identity? { twin == nil ? try reader.plainIdentity() : nil }

    /// Calls with the next line, like `LogFileReader.next`.
    func next<T>(_ body: (UnsafeRawBufferPointer) -> T) throws(DiskError) -> T? {
        guard let twin else { return try reader.next(body) }
        let plain = try reader.next { [UInt8]($0) }
        var (other, isTwinSound): ([UInt8]?, Bool) = (nil, true)
        do throws(DiskError) { other = try twin.next { [UInt8]($0) } } catch { isTwinSound = false }
        if plain != nil, isTwinSound, plain != other { formsDiffer = true }
        if plain == nil || other == nil { self.twin = nil }
        isPlainShort = plain == nil && other != nil
        // Compression cuts off a torn line, which a copy of the plain form still has.
        let endsCleanly = isTwinSound && twin.restBytes == 0 && twin.offset == reader.offset
        if isPlainShort || plain == nil && endsCleanly { reader = twin }
        return (plain ?? other)?.withUnsafeBytes(body)
    }
}

extension DiskError {
    /// The error in words for people.
    package var reason: String { errno == EBADMSG ? "its content is damaged" : String(cString: strerror(errno)) }
}

/// A mark as the cluster keeps it.
package struct KeptMark: Equatable, Sendable {
    /// The mark without its sums.
    package var mark: DisclosureMark
    package var sumsHash: [UInt8]
    /// The days on which its lines were written.
    package var days: ClosedRange<LocalDay>
    /// When the cluster took it, by the time of the replicated log, in milliseconds since 1970.
    package var time: Int64

    /// Some of a log's marks after a position, ascending; none at the end; nil if they cannot be read.
    package typealias Source = (_ log: UInt64, _ after: DisclosureMark.Position) -> [KeptMark]?

    package init(_ mark: DisclosureMark, sumsHash: [UInt8], days: ClosedRange<LocalDay>, time: Int64) {
        (self.mark, self.sumsHash, self.days, self.time) = (mark, sumsHash, days, time)
    }

    /// A file may be removed once all its marks have expired. Its lines' times are of one clock, and do not count.
    package func hasExpired(keptFrom: LocalDay) -> Bool { LocalDay(at: time) < keptFrom }

    package var file: LogFile { LogFile(log: mark.log, number: mark.position.file) }
}

/// Reading of a folder that is done in steps, each in bounded time and memory. Owned by one thread at a time.
package protocol LogWalk: AnyObject {
    /// Blocks for the disk.
    func step() -> WalkStep
}

/// Consecutive files of a log that do not fit their marks.
package struct LogLoss: Equatable, Sendable {
    package var log: UInt64
    /// Everything before this position fits.
    package var start: DisclosureMark.Position
    package var lastFile: UInt32
    /// The days of the lines; nil if neither a mark nor a line tells them.
    package var days: ClosedRange<LocalDay>?

    package init(log: UInt64, start: DisclosureMark.Position, lastFile: UInt32) {
        (self.log, self.start, self.lastFile) = (log, start, lastFile)
    }

    /// Extends `days` to these.
    package mutating func include(_ more: ClosedRange<LocalDay>) {
        let old: ClosedRange<LocalDay> = days ?? more
        days = min(old.lowerBound, more.lowerBound)...max(old.upperBound, more.upperBound)
    }
}

/// What one step has found.
package struct WalkStep: Sendable {
    package var rows: [Document] = []
    /// What could not be read, as sentences.
    package var gaps: [String] = []
    /// What a verification has found lost or changed, unless it is recorded.
    package var losses: [LogLoss] = []
    package var isLast = false

    package init() {}

    /// The time of a step, well below any client's deadline.
    static let milliseconds = 200.0
    /// The most bytes and lines that a step finds: well below a frame.
    static let foundBytesMax = 128 << 10
    static let rowsMax = 200
}
