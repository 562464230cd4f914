import Core
import Cryptography
import Glibc

/// The open file of a log, with its running hash and sums. Owned by one thread; blocks for the disk.
///
/// A batch is `begin`, `add` for its lines, `commit` and `digest`. After an error the writer must not be used again.
/// It never continues a file of an earlier process, so bytes whose sync has failed get no lines after them.
final class LogWriter {
    private let options: DisclosureLog.Options
    private var disk: any Disk { options.disk }
    /// The locked folder; nil while there is none.
    private var folder: (any OpenFolder)?

    /// The open file, or the one that the next line begins. All files before it are closed.
    private(set) var name: LogFile
    /// Whether the log's number was drawn here, and no file has it yet.
    private var isUnused = true
    /// The first file that this writer makes in its log.
    private(set) var first: LogFile
    private var file: (handle: any OpenFile, day: LocalDay)?
    /// Bytes of the open file that `hash` has taken.
    private var size = 0
    private var hash = SHA256()

    /// Where the last mark was cut, and the sums since.
    private var previous = DisclosureMark.Position(file: 1, bytes: 0)
    private var sums = MarkSums()
    /// Marks that were cut. The owner takes them.
    var marks: [DisclosureMark] = []

    private var batch: [UInt8] = []
    /// Where in the batch the sums reached their limit.
    private var fullSums: [(end: Int, sums: MarkSums)] = []

    init(_ options: DisclosureLog.Options) {
        self.options = options
        name = LogFile(log: SystemRandom.uint64() >> 1 | 1, number: 1)
        first = name
    }

    var hasFolder: Bool { folder != nil }
    /// Whether the open file has lines after the last mark.
    var hasUncutLines: Bool { size > 0 && position > previous }
    private var position: DisclosureMark.Position { .init(file: name.number, bytes: UInt64(size)) }
    private var path: String { options.folder + "/" + name.name }

    // MARK: The folder

    /// Locks the folder, which must exist, and continues the log with the highest number in it. Returns its files.
    @discardableResult
    func attach() throws(DiskError) -> [LogFile] {
        let opened = try disk.openFolder(options.folder)
        try opened.lock()
        let files = try LogFile.all(in: options.folder, on: disk)
        // A killed process may have left names and lines unsynced, which a mark must not cover.
        try disk.syncName(of: options.folder)
        try opened.sync()
        if let last = files.last {
            if !last.isCompressed { try disk.open(options.folder + "/" + last.name, .read).syncData() }
            if isUnused || (last.log, last.number) >= (name.log, name.number) {
                go(to: LogFile(log: last.log, number: last.number &+ 1))
            }
        }
        folder = opened
        return files
    }

    /// Whether the open file has lost its name, as by `rm` or `sed -i`. One call of the system.
    var isUnlinked: Bool {
        guard let descriptor = (file?.handle as? SystemFile)?.descriptor else { return false }
        var status = stat()
        return fstat(descriptor, &status) == 0 && status.st_nlink == 0
    }

    /// Closes the open file if it was removed or replaced, since its lines would be lost. Returns its name then.
    func closeRemovedFile() throws(DiskError) -> LogFile? {
        var removed: LogFile?
        if file != nil, try !disk.exists(path) || isUnlinked {
            removed = name
            closeFile()
        }
        if file == nil, folder != nil, try !disk.exists(options.folder) { folder = nil }
        return removed
    }

    /// Leaves the log for a new one. Its number is higher, so that the next start continues it.
    func beginNewLog() {
        (file, size, hash, sums, marks) = (nil, 0, SHA256(), MarkSums(), [])
        go(to: LogFile(log: name.log &+ 1 &+ SystemRandom.uint64() >> 16, number: 1))
    }

    private func go(to next: LogFile) {
        (name, first, isUnused) = (next, next, false)
        previous = position
    }

    /// Gives up the file and the folder's lock.
    func end() { (file, folder) = (nil, nil) }

    // MARK: A batch

    /// Makes the folder and the file if there are none.
    func begin(on day: LocalDay) throws(DiskError) {
        guard file == nil else { return }
        if folder == nil {
            try disk.makePrivateFolder(options.folder)
            try attach()
        }
        let handle = try disk.makePrivateFile(path)
        try folder?.sync()
        (file, isUnused) = ((handle, day), false)
    }

    /// Returns the number of records that the lines disclose.
    func add(_ lines: [DisclosureLine], at time: Int64) -> Int {
        var records = 0
        for var line in lines {
            (line.time, line.node) = (time, options.node)
            line.write(into: &batch)
            sums.add(line)
            if line.event == .read, !line.isNotFound { records += line.keys.count }
            guard sums.count >= options.markSumsMax else { continue }
            fullSums.append((batch.count, sums))
            sums = MarkSums()
        }
        return records
    }

    /// One write and one sync. Returns the bytes, and how long the sync took.
    func commit() throws(DiskError) -> (bytes: Int, nanoseconds: UInt64) {
        guard let file else { unreachable("a batch without a file") }
        try file.handle.write(batch, at: size)
        let start = MonotonicTime.now()
        try file.handle.syncData()
        guard !isUnlinked else { throw DiskError("write", path, ENOENT) }
        return (batch.count, MonotonicTime.now().nanoseconds(since: start))
    }

    /// Hashes the batch. Separate from `commit`, so that no answer waits for it.
    func digest() {
        var start = 0
        func take(until end: Int) {
            batch.withUnsafeBytes { hash.update(UnsafeRawBufferPointer(rebasing: $0[start..<end])) }
            size += end - start
            start = end
        }
        for full in fullSums {
            take(until: full.end)
            cut(full.sums)
        }
        take(until: batch.count)
        fullSums.removeAll()
        batch.removeAll(keepingCapacity: batch.capacity <= Limits.disclosureBufferBytes)
        if size >= options.fileBytesMax { closeFile() }
    }

    // MARK: Marks

    /// Makes a mark of the lines since the last one, if there are any.
    func cut() {
        guard hasUncutLines else { return }
        cut(sums)
        sums = MarkSums()
    }

    private func cut(_ sums: MarkSums) {
        marks.append(
            DisclosureMark(
                log: name.log, node: options.node, previous: previous, position: position,
                hash: hash.digestSoFar().bytes,
                usage: sums.usage, agreements: sums.agreements))
        previous = position
    }

    func closeFile(unlessOf day: LocalDay) { if let file, file.day != day { closeFile() } }

    private func closeFile() {
        cut()
        (file, size, hash) = (nil, 0, SHA256())
        name.number &+= 1
    }
}

extension SHA256 {
    func update(_ bytes: UnsafeRawBufferPointer) { update(RawSpan(_unsafeBytes: bytes)) }
}
