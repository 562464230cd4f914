import Compression
import Core
import Glibc

/// Compresses closed files and removes expired ones. Blocks. Killed at any point, it loses no line that is to be kept.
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

    /// Removes the oldest files of each log whose marks the cluster took before a day, and returns the others.
    func remove(_ files: [LogFile], before day: LocalDay, marks: KeptMark.Source) throws(DiskError) -> [LogFile] {
        var kept: [LogFile] = []
        for log in Set(files.map(\.log)).sorted() {
            var rest = files.filter { $0.log == log }[...]
            while let file = rest.first, hasExpired(file, keptFrom: day, marks: marks) {
                // A copy that was put back may have brought one.
                try disk.remove(LineJournal.path(of: path(file, compressed: false)))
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
            if try deflate(lines, into: out) > Self.pieceBytes {
                // The log's own syncs would wait for all of it at once.
                try out.writeOut { isCancelled() ? .great : .some }
            }
            try out.syncData()
            try folder.sync()
        } catch {
            try? disk.remove(compressed)
            throw error
        }
    }

    /// Returns the bytes written.
    private func deflate(_ lines: LogFileReader, into out: any OpenFile) throws(DiskError) -> Int {
        var stream = GzipDeflater(level: Self.level)
        var (input, hasMore, written): ([UInt8], Bool, Int) = ([], true, 0)
        while hasMore {
            guard !isCancelled() else { throw DiskError("write", out.path, ECANCELED) }
            input.removeAll(keepingCapacity: true)
            while hasMore, input.count < Self.pieceBytes { hasMore = try lines.next { input += $0 } != nil }
            let piece = stream.write(input, isLast: !hasMore)
            try out.write(piece, at: written)
            written += piece.count
        }
        return written
    }
}
