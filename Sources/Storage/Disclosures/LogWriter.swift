import Core
import Cryptography
import Glibc

/// The open file of a log, with its running hash and sums. Owned by one thread; blocks for the disk.
///
/// A batch is `add` for its lines, `commit` and `digest`. After an error the batch stays, takes more lines, and is
/// committed again. The writer never continues a file of an earlier process.
final class LogWriter {
    private let options: DisclosureLog.Options
    private var disk: any Disk { options.disk }
    /// The locked folder; nil while there is none.
    private var folder: (handle: any OpenFolder, identity: FileStamp.Identity?)?

    /// The open file, or the one that the next line begins. All files before it are closed.
    private(set) var name: LogFile
    /// Whether the log's number was drawn here, and no file has it yet.
    private var isUnused = true
    /// The first file that this writer makes in its log.
    private(set) var first: LogFile
    private var file: OpenLogFile?
    /// Bytes of the open file that `hash` has taken.
    private(set) var size = 0
    private var hash = SHA256()

    /// Where the last mark was cut, and the sums since.
    private var previous = DisclosureMark.Position(file: 1, bytes: 0)
    private var sums = MarkSums()
    /// Marks that were cut. The owner takes them.
    var marks: [DisclosureMark] = []

    private var renderer: LineRenderer
    private var batch: [UInt8] = []
    /// The lines of the batch, each with the offset of its end.
    private var lines: [(head: LineHead, charge: UInt64, end: Int)] = []
    /// The time of the batch's last line. All its lines are of that day.
    private var time: Int64 = 0

    init(_ options: DisclosureLog.Options) {
        self.options = options
        renderer = LineRenderer(node: options.node)
        name = LogFile(log: SystemRandom.uint64() >> 1 | 1, number: 1)
        first = name
    }

    var hasFolder: Bool { folder != nil }
    var hasFile: Bool { file != nil }
    var hasBatch: Bool { !lines.isEmpty }
    /// Whether the open file has lines after the last mark.
    var hasUncutLines: Bool { size > 0 && position > previous }
    private var position: DisclosureMark.Position { .init(file: name.number, bytes: UInt64(size)) }
    private var path: String { options.folder + "/" + name.name }

    // MARK: The folder

    /// Locks the folder, which must exist, and continues the log with the highest number in it. Returns its files.
    func attach() throws(DiskError) -> [LogFile] {
        let identity: FileStamp.Identity? = try disk.stamp(of: options.folder, isFolder: true)?.identity
        let opened = try disk.openFolder(options.folder)
        try opened.lock()
        let files = try LogFile.all(in: options.folder, on: disk)
        // A killed process may have left names and lines unsynced, which a mark must not cover.
        try disk.syncName(of: options.folder)
        try opened.sync()
        for name in try disk.names(in: options.folder).compactMap(LineJournal.file) {
            do throws(DiskError) { try JournalLines.complete(options.folder + "/" + name, on: disk) } catch {
                // A copy that was put back read-only. Its readers still find the journal.
                guard error.errno == EACCES else { throw error }
            }
        }
        if let last = files.last {
            if !last.isCompressed { try disk.open(options.folder + "/" + last.name, .read).syncData() }
            if isUnused || (last.log, last.number) >= (name.log, name.number) {
                go(to: LogFile(log: last.log, number: last.number &+ 1))
            }
        }
        folder = (opened, identity)
        return files
    }

    /// Closes the open file if another program has taken it, since no search would find further lines in it.
    func closeDisplacedFile() throws(DiskError) -> (file: LogFile, how: OpenLogFile.Displacement)? {
        guard let how = try file?.displacement() else { return nil }
        file?.retract()
        defer { closeFile() }
        return (name, how)
    }

    /// Gives up the folder if its path names another by now, or if a copy has brought a file with the next name. There
    /// must be no open file.
    func detachIfStale() throws(DiskError) {
        guard let held = folder else { return }
        if try disk.stamp(of: options.folder, isFolder: true)?.identity != held.identity {
            folder = nil
        } else if try disk.exists(path + ".gz") {
            folder = nil
        } else if hasBatch, try disk.exists(path), try disk.open(path, .readWrite).size() > 0 {
            folder = nil
        }
    }

    /// Leaves the log for a new one. Its number is higher, so that the next start continues it.
    func beginNewLog() {
        file?.retract()
        file?.close()
        (file, size, hash, sums) = (nil, 0, SHA256(), MarkSums())
        go(to: LogFile(log: name.log &+ 1 &+ SystemRandom.uint64() >> 16, number: 1))
    }

    private func go(to next: LogFile) {
        (name, first, isUnused, marks) = (next, next, false, [])
        previous = position
    }

    /// Gives up the file and the folder's lock.
    func end() {
        file?.close()
        (file, folder) = (nil, nil)
    }

    // MARK: A batch

    /// Adds lines to the batch.
    func add(_ more: LineBatch, at now: Int64) {
        guard !more.isEmpty else { return }
        // A batch that has failed may meet midnight, and a file has the lines of one day.
        if !hasBatch || LocalDay(at: now) == LocalDay(at: time) { time = now }
        for line in more.lines {
            renderer.write(line, of: more, at: time, into: &batch)
            lines.append((line.head, line.charge, batch.count))
        }
    }

    /// One write and one sync, into a new file if none is open. The folder must be attached.
    ///
    /// - Returns: the bytes, the records that the lines disclose, the dropped frames, and how long the sync took.
    func commit() throws(DiskError) -> (bytes: Int, records: Int, dropped: Int, nanoseconds: UInt64) {
        if file == nil {
            let made: OpenLogFile = try OpenLogFile(path, day: LocalDay(at: time), on: disk)
            try folder?.handle.sync()
            (file, isUnused) = (made, false)
        }
        guard let nanoseconds = try file?.write(batch) else { unreachable("a batch without a file") }
        var records: Int = 0
        for (head, charge, _) in lines where head.event == .read && !head.isNotFound {
            // A lookup's line is charged for its question too.
            records += Int(charge) - (head.isLookup ? 1 : 0)
        }
        return (batch.count, records, lines.count { $0.head.event == .dropped }, nanoseconds)
    }

    /// Hashes and sums the batch. Separate from `commit`, so that no answer waits for it.
    func digest() {
        file?.confirm()
        var start = 0
        func take(until end: Int) {
            batch.withUnsafeBytes { hash.update(UnsafeRawBufferPointer(rebasing: $0[start..<end])) }
            size += end - start
            start = end
        }
        let day: LocalDay = LocalDay(at: time)
        for (head, charge, end) in lines {
            sums.add(head.usage, charging: charge, to: head.agreements, on: day)
            guard sums.count >= options.markSumsMax else { continue }
            take(until: end)
            cut()
        }
        take(until: batch.count)
        if hasBatch { options.wrote(name, UInt64(size), time) }
        if hasBatch, let folder { file?.addJournalIfDue(in: folder.handle, options) }
        lines.removeAll(keepingCapacity: batch.capacity <= Limits.disclosureBufferBytes)
        batch.removeAll(keepingCapacity: batch.capacity <= Limits.disclosureBufferBytes)
        if size >= options.fileBytesMax { closeFile() }
    }

    // MARK: Marks

    /// Makes a mark of the lines since the last one, if there are any.
    func cut() {
        guard hasUncutLines else { return }
        marks.append(
            DisclosureMark(
                log: name.log, node: options.node, previous: previous, position: position,
                hash: hash.digestSoFar().bytes,
                usage: sums.usage, agreements: sums.agreements))
        (previous, sums) = (position, MarkSums())
    }

    func closeFile(unlessOf day: LocalDay) { if let file, file.day != day { closeFile() } }

    private func closeFile() {
        cut()
        file?.close()
        (file, size, hash) = (nil, 0, SHA256())
        name.number &+= 1
    }
}

extension SHA256 {
    func update(_ bytes: UnsafeRawBufferPointer) { update(RawSpan(_unsafeBytes: bytes)) }
}
