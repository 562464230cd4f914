import Core

/// The files that a node must have by the cluster's marks. Reads each mark once, and no line.
struct MarkedFiles {
    /// By log, the last mark of each file, ascending.
    private var lastMarks: [UInt64: [KeptMark]] = [:]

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
            if try !Self.isPresent(kept, options) { missing.append(kept.file) }
        }
        return missing
    }

    private static func isPresent(_ kept: KeptMark, _ options: DisclosureLog.Options) throws(DiskError) -> Bool {
        let (path, bytes): (String, UInt64) = (options.folder + "/" + kept.file.name, kept.mark.position.bytes)
        // The plain form first, since compression removes it last.
        if let plain = try options.disk.stamp(of: path), plain.bytes >= bytes { return true }
        if let lines = try JournalLines.of(path, on: options.disk), lines.end >= bytes { return true }
        guard let size = try options.disk.stamp(of: path + ".gz")?.bytes, size >= 4 else { return false }
        // ISIZE of RFC 1952: the uncompressed size, little-endian.
        let trailer: [UInt8] = try options.disk.open(path + ".gz", .read).read(4, at: size - 4)
        return trailer.reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) } >= bytes
    }
}
