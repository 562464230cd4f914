import Archive
import Core
import Glibc

/// How far one file is archived. Owned by the archiving thread; its methods block.
final class LineCursor {
    /// The name of the next piece.
    private var next: ArchivedName
    /// The line before it, which shows whether the file is still the archived one.
    private var lastLine: [UInt8] = []
    /// A piece from which `next` must be read if it exists: an earlier process wrote it, or its write has failed.
    private var unread: PiecePath?
    /// Kept between the pieces of a long file, since a compressed one can only be read from its beginning.
    private var lines: LoggedFile.Lines?
    /// The file's last piece.
    private(set) var last: PiecePath?
    /// The file as it was when all its lines were in pieces.
    var finished: LoggedFile?

    /// A piece closes with the line that brings it to this size.
    private static let pieceBytes: Int = Limits.pieceBytes / 4

    /// A cursor after the file's last piece, or at its beginning.
    init(file: String, after last: PiecePath?, at now: Int64) {
        next = ArchivedName(file: file, after: last, at: now)
        unread = last
        self.last = last
    }

    /// Writes the file's next piece, if it has new lines, and sets `finished` at their end.
    func advance(in file: LoggedFile, to store: PieceStore, on day: LocalDay) throws(DiskError) {
        try resume(store)
        let source: LoggedFile.Lines
        if let kept = lines.take() { source = kept } else { source = try open(file) }
        var (bytes, last): ([UInt8], [UInt8]) = ([], [])
        while bytes.count < Self.pieceBytes, let line = source.next() {
            bytes += line
            last = line
        }
        if !bytes.isEmpty {
            try file.sync()
            let piece: PieceWriter = .init(
                lines: bytes, of: next.text, offset: next.offset, day: day, origin: store.origin)
            unread = piece.path
            try store.write(piece)
            (unread, lastLine, self.last) = (nil, last, piece.path)
            next.offset += UInt64(bytes.count)
        }
        guard !source.hasFailed else { throw DiskError("read", file.path, EIO) }
        if bytes.count < Self.pieceBytes { finished = file } else { lines = source }
    }

    private func resume(_ store: PieceStore) throws(DiskError) {
        guard let piece = unread, try store.folder.disk.exists(store.folder.path(of: piece)) else { return }
        (next.offset, unread, last) = (ArchivedName(piece).offset, nil, piece)
        // It may be damaged, or sealed with a former key.
        guard let bytes = try? store.folder.lines(of: piece, key: store.key) else { return beginAgain() }
        next.offset += UInt64(bytes.count)
        lastLine = Array(bytes[(bytes.dropLast().lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0)...])
    }

    private func open(_ file: LoggedFile) throws(DiskError) -> LoggedFile.Lines {
        let source: LoggedFile.Lines = try .init(file, from: next.offset - UInt64(lastLine.count))
        guard next.offset > 0, source.next() != lastLine, !source.hasFailed else { return source }
        beginAgain()
        return try LoggedFile.Lines(file, from: 0)
    }

    private func beginAgain() { (next.edition, next.offset, lastLine) = (next.edition + 1, 0, []) }
}
