import Archive
import Backup
import Core
import Disclosures

/// One file of a disclosure log, or one audit file, as the pieces of an archive have it. Its methods block.
package struct ArchivedFile: Sendable {
    /// Why lines are missing.
    package enum Fault: Equatable, Sendable {
        case unreadable(PiecePath, PieceError)
        /// No piece has these bytes, which come before that piece.
        case missing(Range<UInt64>, before: PiecePath)
    }

    package let name: String
    /// Its pieces by offset: at least one. A log that has moved has pieces of several nodes or clusters.
    package private(set) var pieces: [PiecePath]

    /// Nil for an audit file.
    package var log: LogFile? { LogFile(name: name) }
    /// The node that has archived its last piece.
    package var node: String { pieces[pieces.count - 1].node }
    /// The day of an audit file's first line.
    package var firstDay: LocalDay? { ArchivedName.day(ofAudit: name) }

    /// The files of these series, by name.
    ///
    /// - Parameter skipped: folders of days that count as empty, relative to the archive's.
    package static func all(
        in series: [PieceSeries], skipping skipped: Set<String> = []
    ) throws(DiskError) -> [ArchivedFile] {
        var found: [String: [PiecePath]] = [:]
        for one in series {
            for day in try one.days() where !skipped.contains(one.dayPath(day)) {
                for piece in try one.pieces(on: day) {
                    let name: String = ArchivedName(piece).file
                    found[LogFile(name: name) == nil ? "\(one.node)/\(name)" : name, default: []].append(piece)
                }
            }
        }
        return found.sorted { $0.key < $1.key }.map { _, pieces in
            var list: [(name: ArchivedName, piece: PiecePath)] = pieces.map { (ArchivedName($0), $0) }
            list.sort { ($0.name.offset, $0.name.edition) < ($1.name.offset, $1.name.edition) }
            return ArchivedFile(name: list[0].name.file, pieces: list.map(\.piece))
        }
    }

    /// Passes on all lines that can be read, in order. A line that several pieces have at one offset comes once.
    package func read<Failure: Error>(
        from folder: ArchiveFolder, key: BackupKey, _ take: ([UInt8]) throws(Failure) -> Void
    ) throws(Failure) -> [Fault] {
        var faults: [Fault] = []
        var end: UInt64 = 0
        var overlapping: [(offset: UInt64, bytes: [UInt8])] = []
        var followsUnreadable: Bool = false
        for piece in pieces {
            let bytes: [UInt8]
            do throws(PieceError) { bytes = try folder.lines(of: piece, key: key) } catch {
                faults.append(.unreadable(piece, error))
                followsUnreadable = true
                continue
            }
            let offset: UInt64 = ArchivedName(piece).offset
            if offset > end, !followsUnreadable { faults.append(.missing(end..<offset, before: piece)) }
            overlapping.removeAll { $0.offset + UInt64($0.bytes.count) <= offset }
            let known: [ArraySlice<UInt8>] = overlapping.map { $0.bytes.dropFirst(Int(offset - $0.offset)) }
            try take(known.isEmpty ? bytes : Self.lines(of: bytes, notIn: known))
            overlapping.append((offset, bytes))
            (end, followsUnreadable) = (max(end, offset + UInt64(bytes.count)), false)
        }
        return faults
    }

    private static func lines(of bytes: [UInt8], notIn others: [ArraySlice<UInt8>]) -> [UInt8] {
        var (new, start): ([UInt8], Int) = ([], 0)
        while let last = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
            let line: ArraySlice<UInt8> = bytes[start...last]
            if !others.contains(where: { $0.dropFirst(start).starts(with: line) }) { new += line }
            start = last + 1
        }
        return new
    }
}

extension ArchiveFolder {
    /// All lines of a piece of `logs/`.
    func lines(of piece: PiecePath, key: BackupKey) throws(PieceError) -> [UInt8] {
        var reader: PieceReader = try PieceReader(piece, in: self, key: key)
        var bytes: [UInt8] = []
        while let more = try reader.nextLines() { bytes += more }
        return bytes
    }

    /// The series of all nodes of a cluster.
    package func allSeries(of cluster: ClusterID, in tree: PieceName.Tree) throws(DiskError) -> [PieceSeries] {
        try nodes(of: cluster, in: tree).map { series(of: $0, cluster: cluster, in: tree) }
    }
}
