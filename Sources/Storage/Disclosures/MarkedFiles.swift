import Core
import Glibc

/// The files that a node must have by the cluster's marks. Reads each mark once, and lines only for a missing summary.
struct MarkedFiles {
    /// By log, the last mark of each file, ascending.
    private var lastMarks: [UInt64: [KeptMark]] = [:]
    /// The bytes of lines in the compressed files that were measured.
    private var lengths: [LogFile: (stamp: FileStamp, bytes: UInt64)] = [:]

    /// The unexpired files of a log that are absent or shorter than their marks, by their plain names. Blocks.
    mutating func missing(
        ofLog log: UInt64, keptFrom: LocalDay, marks: KeptMark.Source, _ options: DisclosureLog.Options
    ) throws(DiskError) -> [LogFile] {
        var known: [KeptMark] = lastMarks[log] ?? []
        while let page = marks(log, known.last?.mark.position ?? .zero), !page.isEmpty {
            for kept in page {
                if known.last?.file == kept.file { known.removeLast() }
                known.append(kept)
            }
        }
        lastMarks[log] = known
        var missing: [LogFile] = []
        for kept in known where !kept.hasExpired(keptFrom: keptFrom) {
            if try !isPresent(kept, options) { missing.append(kept.file) }
        }
        return missing
    }

    private mutating func isPresent(_ kept: KeptMark, _ options: DisclosureLog.Options) throws(DiskError) -> Bool {
        let (path, bytes): (String, UInt64) = (options.folder + "/" + kept.file.name, kept.mark.position.bytes)
        // The plain form first, since compression removes it last.
        if let plain = try options.disk.stamp(of: path), plain.bytes >= bytes { return true }
        if let lines = try JournalLines.of(path, on: options.disk), lines.end >= bytes { return true }
        guard let stamp = try options.disk.stamp(of: path + ".gz"), stamp.bytes >= 4 else { return false }
        if let known = lengths[kept.file], known.stamp == stamp { return known.bytes >= bytes }
        // ISIZE of RFC 1952: the uncompressed size of the last member, little-endian.
        let trailer: [UInt8] = try options.disk.open(path + ".gz", .read).read(4, at: stamp.bytes - 4)
        var length = trailer.reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        let file = kept.file.compressed
        if length < bytes, let summary = FileSummary(of: file, in: options.folder, on: options.disk) {
            length = summary.contents.end.inLines
        } else if length < bytes {
            let lines = try LogFileReader(file, in: options.folder, on: options.disk)
            do throws(DiskError) { while try lines.next({ _ in true }) != nil {} } catch {
                guard error.errno == EBADMSG else { throw error }
            }
            length = lines.offset
        }
        lengths[kept.file] = (stamp, length)
        return length >= bytes
    }
}
