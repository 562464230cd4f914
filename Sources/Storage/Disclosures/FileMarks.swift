import Core
import Cryptography
import Glibc

/// Checks the cluster's last mark of a log against the files, and makes the marks after it from them. Blocks.
struct FileMarks {
    typealias Position = DisclosureMark.Position

    enum Failure: Error {
        /// The files are not those that were marked. A sentence for the audit file.
        case misfit(String)
        /// A disk error, after which a retry may succeed.
        case disk(DiskError)
    }

    let options: DisclosureLog.Options
    let log: UInt64
    /// The log's files, ascending.
    let files: [LogFile]
    var isCancelled: () -> Bool = { false }

    /// A reader positioned at the mark, with the hash so far. Nil if the mark's file has expired: no older one is left.
    func reader(at mark: DisclosureMark) throws(Failure) -> (lines: LogFileReader, hash: SHA256)? {
        let name = LogFile(log: log, number: mark.position.file)
        guard let file = files.first(where: { $0.number == name.number }) else {
            guard files.contains(where: { $0.number < name.number }) else { return nil }
            throw .misfit("\(name.name) has a mark and is missing")
        }
        let (lines, hash) = (try open(file), SHA256())
        while lines.offset < mark.position.bytes, try next(lines, { hash.update($0) }) {}
        guard lines.offset == mark.position.bytes, hash.digestSoFar().bytes == mark.hash else {
            throw .misfit("the first \(mark.position.bytes) bytes of \(name.name) differ from their mark")
        }
        return (lines, hash)
    }

    /// The marks from `last` to `end`: at the end of each file, and where the sums reach their limit.
    ///
    /// - Returns: at most `Limits.disclosureHeldMarks`, and whether they reach `end`.
    func marks(
        after last: DisclosureMark?, to end: Position
    ) throws(Failure) -> (marks: [DisclosureMark], isComplete: Bool) {
        var begun: (lines: LogFileReader, hash: SHA256)?
        if let last { begun = try reader(at: last) }
        var previous = last?.position ?? .zero
        var marks: [DisclosureMark] = []
        for file in files where file.number >= previous.file && Position(file: file.number, bytes: 0) < end {
            if begun == nil { begun = (try open(file), SHA256()) }
            guard let (lines, hash) = begun.take() else { break }
            let stop = file.number == end.file ? end.bytes : .max
            var hasMore = true
            while hasMore {
                guard marks.count < Limits.disclosureHeldMarks else { return (marks, false) }
                var sums = MarkSums()
                while hasMore, sums.count < options.markSumsMax {
                    hasMore = lines.offset < stop
                    guard hasMore else { break }
                    hasMore = try next(lines) { bytes in
                        hash.update(bytes)
                        if let line = DisclosureLine(parsing: [UInt8](bytes)) { sums.add(line) }
                    }
                }
                let position = Position(file: file.number, bytes: lines.offset)
                guard position > previous else { continue }
                marks.append(
                    DisclosureMark(
                        log: log, node: options.node, previous: previous, position: position,
                        hash: hash.digestSoFar().bytes,
                        usage: sums.usage, agreements: sums.agreements))
                previous = position
            }
            guard stop == .max || lines.offset == stop else { throw .misfit("\(file.name) was changed while open") }
        }
        return (marks, true)
    }

    func open(_ file: LogFile) throws(Failure) -> LogFileReader {
        do throws(DiskError) { return try .longerForm(of: file, in: options.folder, on: options.disk) } catch {
            throw .disk(error)
        }
    }

    /// Calls with the next line. Returns false at the end of the file.
    func next(_ lines: LogFileReader, _ body: (UnsafeRawBufferPointer) -> Void) throws(Failure) -> Bool {
        guard !isCancelled() else { throw .disk(DiskError("read", options.folder, ECANCELED)) }
        do throws(DiskError) { return try lines.next(body) != nil } catch {
            throw error.errno == EBADMSG ? .misfit("\(error.path) is damaged") : .disk(error)
        }
    }
}
