import Compression
import Core
import Glibc

/// Compresses and summarises closed files, and removes expired ones. Blocks. Killed at any point, it loses no line that
/// is to be kept.
struct ClosedFiles {
    let options: DisclosureLog.Options
    var isCancelled: () -> Bool = { false }

    private var disk: any Disk { options.disk }
    private static let pieceBytes = 256 << 10
    /// The node serves clients meanwhile.
    private static let level: UInt32 = 2

    private func path(_ file: LogFile, compressed: Bool) -> String {
        options.folder + "/" + LogFile(log: file.log, number: file.number, isCompressed: compressed).name
    }

    private func summaryPath(_ file: LogFile) -> String { options.folder + "/" + FileSummary.name(of: file) }

    /// Removes the oldest files of each log whose marks the cluster took before a day, and returns the others.
    func remove(_ files: [LogFile], before day: LocalDay, marks: KeptMark.Source) throws(DiskError) -> [LogFile] {
        var kept: [LogFile] = []
        for log in Set(files.map(\.log)).sorted() {
            var rest = files.filter { $0.log == log }[...]
            while let file = rest.first, hasExpired(file, keptFrom: day, marks: marks) {
                // A copy that was put back may have brought one.
                try disk.remove(LineJournal.path(of: path(file, compressed: false)))
                try disk.remove(summaryPath(file))
                try disk.remove(path(file, compressed: true))
                try disk.remove(path(file, compressed: false))
                // One by one, so that a power cut leaves no gap.
                try disk.openFolder(options.folder).sync()
                rest.removeFirst()
            }
            kept += rest
        }
        return kept
    }

    /// Whether every line of the file has a mark, and all of these have expired.
    private func hasExpired(_ file: LogFile, keptFrom: LocalDay, marks: KeptMark.Source) -> Bool {
        var position = DisclosureMark.Position(file: file.number, bytes: 0)
        while true {
            guard let page = marks(file.log, position) else { return false }
            if page.isEmpty { break }
            for kept in page {
                // Marks leave nothing out, so this file has all of its own. One without any goes with the next.
                if kept.file.number > file.number { return position.bytes > 0 || kept.hasExpired(keptFrom: keptFrom) }
                guard kept.hasExpired(keptFrom: keptFrom) else { return false }
                position = kept.mark.position
            }
        }
        guard position.bytes > 0 else { return false }
        // The log's last mark is in this file, perhaps not at its end.
        do throws(DiskError) {
            let lines = try LogFileReader.longerForm(of: file, in: options.folder, on: disk)
            while !isCancelled(), try lines.next({ _ in true }) != nil {}
            return !isCancelled() && lines.offset == position.bytes
        } catch { return false }
    }

    /// Whether a plain file ends within a line.
    func isTorn(_ file: LogFile) throws(DiskError) -> Bool {
        let opened = try disk.open(path(file, compressed: false), .read)
        let size = try opened.size()
        guard size > 0 else { return false }
        return try opened.read(1, at: size - 1) != [0x0A]
    }

    /// Replaces a plain file by its whole lines, compressed, or by a compressed form that has more. Does not begin if
    /// the disk may lack the space. Returns false, and keeps both, if the two forms differ.
    func compress(_ file: LogFile, marks: KeptMark.Source = { _, _ in [] }) throws(DiskError) -> Bool {
        let (plain, compressed) = (path(file, compressed: false), path(file, compressed: true))
        try JournalLines.complete(plain, on: disk)
        guard let stamp = try disk.stamp(of: plain) else { return true }
        let folder = try disk.openFolder(options.folder)
        switch try FileForms(file, in: options.folder, on: disk) {
        case .differ: return false
        case .compressedHasMore:
            try disk.open(compressed, .read).syncData()
            try folder.sync()
        case .plainHasAll:
            // A file that was cut short stays plain, or its compressed form would replace the whole one in a copy.
            let end = DisclosureMark.Position(file: file.number, bytes: UInt64(stamp.bytes))
            guard let later = marks(file.log, end), later.first?.file != file else { return true }
            guard try folder.freeBytes() > stamp.bytes / 2 else { throw DiskError("make", compressed, ENOSPC) }
            try write(file, to: compressed, in: folder)
        }
        // Somebody may be putting a copy back.
        guard try disk.stamp(of: plain) == stamp else { throw DiskError("remove", plain, EBUSY) }
        try disk.remove(plain)
        try folder.sync()
        return true
    }

    private func write(_ file: LogFile, to compressed: String, in folder: any OpenFolder) throws(DiskError) {
        let lines = try LogFileReader(file, in: options.folder, on: disk)
        do throws(DiskError) {
            // Not in place: a copy may be a hard link of it, or still be written into it.
            try disk.remove(compressed)
            let out = try disk.makePrivateFile(compressed)
            var summary = SummaryBuilder()
            let end = try deflate(lines, into: out, &summary)
            if end.inFile > Self.pieceBytes {
                // The log's own syncs would wait for all of it at once.
                try out.writeOut { isCancelled() ? .great : .some }
            }
            try out.syncData()
            try folder.sync()
            summary.finish(at: end, seal: try FileSummary.seal(of: out))
            save(summary, of: file)
        } catch {
            try? disk.remove(compressed)
            throw error
        }
    }

    /// Writes one member of gzip for each block of lines, and returns their end.
    private func deflate(_ lines: LogFileReader, into out: any OpenFile, _ summary: inout SummaryBuilder)
        throws(DiskError) -> LogFileReader.Start
    {
        let blockBytes = UInt64(options.blockBytes())
        var end = LogFileReader.Start()
        // It has the first line of a block already, so that no block is empty.
        var input: [UInt8] = []
        var hasMore = true
        while hasMore {
            var stream = GzipDeflater(level: Self.level)
            let block = end
            var next: [UInt8]?
            if !input.isEmpty { input.withUnsafeBytes { summary.add($0, inBlockAt: block) } }
            while hasMore, next == nil {
                guard !isCancelled() else { throw DiskError("write", out.path, ECANCELED) }
                while hasMore, next == nil, input.count < Self.pieceBytes {
                    let isFull = lines.offset - block.inLines >= blockBytes
                    hasMore =
                        try lines.next { line in
                            if isFull { return next = Array(line) }
                            summary.add(line, inBlockAt: block)
                            input += line
                        } != nil
                }
                let piece = stream.write(input, isLast: !hasMore || next != nil)
                try out.write(piece, at: end.inFile)
                end = LogFileReader.Start(inFile: end.inFile + piece.count, inLines: end.inLines + UInt64(input.count))
                input.removeAll(keepingCapacity: true)
            }
            input += next ?? []
        }
        return end
    }

    /// Makes the summary of a compressed file, if that can be done.
    func summarise(_ file: LogFile) {
        guard let made = try? SummaryBuilder(reading: file, in: options.folder, on: disk, isCancelled: isCancelled)
        else { return }
        save(made, of: file)
    }

    /// A summary only saves time, so it takes no space that lines need, and its failure is none.
    private func save(_ summary: SummaryBuilder, of file: LogFile) {
        let bytes = FileSummary.encoded(summary.contents, stripes: summary.stripes, summary.sums)
        do throws(DiskError) {
            try disk.remove(summaryPath(file))
            guard try disk.openFolder(options.folder).freeBytes() > options.freeBytesMin + bytes.count else { return }
            let out = try disk.makePrivateFile(summaryPath(file))
            try out.write(bytes, at: 0)
            if bytes.count > Self.pieceBytes { try out.writeOut { isCancelled() ? .great : .some } }
        } catch { try? disk.remove(summaryPath(file)) }
    }
}
