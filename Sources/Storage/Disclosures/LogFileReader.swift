import Compression
import Core
import Glibc

/// Reads the lines of one file of a log, plain or compressed, in memory that does not depend on the file's size.
/// Owned by one thread; blocks for the disk.
package final class LogFileReader {
    /// Where reading can begin: at a line of a plain file, or at a member of a compressed one that begins with a line.
    struct Start: Equatable {
        var inFile: Int = 0
        var inLines: UInt64 = 0
    }

    /// The last such member that was begun.
    private(set) var member: Start = Start()
    /// The end of the file, once `next` has returned nil.
    var end: Start { Start(inFile: fileOffset, inLines: offset) }
    /// Bytes of the whole lines that `next` has returned.
    package private(set) var offset: UInt64 = 0
    /// Bytes after the last line feed, once `next` has returned nil: a torn line, or one that is being written.
    package var restBytes: Int { buffer.count - start }

    private let file: any OpenFile
    /// For a copy, or the disk of a node that has not started since a power cut.
    private let journal: JournalLines?
    private var fileOffset = 0
    /// The inflater; nil for a plain file.
    private var stream: ZlibStream?
    private var compressed: ArraySlice<UInt8> = []
    private var isMemberComplete = false
    private var buffer: [UInt8] = []
    private var start = 0

    private static let pieceBytes = 256 << 10
    /// Far more than any line has, and a bound for a file that has no line feeds.
    private static let lineBytesMax = 16 << 20

    /// A plain file that was compressed since it was listed is read in that form.
    package init(_ name: LogFile, in folder: String, on disk: any Disk) throws(DiskError) {
        var name = name
        let opened: any OpenFile
        do throws(DiskError) { opened = try disk.open(folder + "/" + name.name, .read) } catch {
            guard error.errno == ENOENT, !name.isCompressed else { throw error }
            name.isCompressed = true
            opened = try disk.open(folder + "/" + name.name, .read)
        }
        file = opened
        journal = name.isCompressed ? nil : try JournalLines.of(folder + "/" + name.name, on: disk)
        if name.isCompressed { stream = ZlibStream(inflating: .gzip) }
    }

    /// Calls with the next line and its line feed; nil at the end. Damaged compression and a line without an end throw
    /// `EBADMSG`.
    package func next<T>(_ body: (UnsafeRawBufferPointer) -> T) throws(DiskError) -> T? {
        while true {
            let length = buffer.withUnsafeBytes { bytes -> Int? in
                guard let base = bytes.baseAddress, let end = memchr(base + start, 0x0A, bytes.count - start) else {
                    return nil
                }
                return UnsafeRawPointer(end) - (base + start) + 1
            }
            if let length {
                let line = start..<start + length
                start += length
                offset += UInt64(length)
                return buffer.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[line])) }
            }
            guard restBytes <= Self.lineBytesMax else { throw damage }
            buffer.removeSubrange(..<start)
            start = 0
            guard try stream == nil ? appendPlain() : inflate() else { return nil }
        }
    }

    /// Goes on from there.
    func seek(to place: Start) {
        member = place
        fileOffset = place.inFile
        offset = place.inLines
        compressed = []
        isMemberComplete = true
        buffer.removeAll(keepingCapacity: true)
        start = 0
    }

    /// Which file it reads; nil for a compressed one.
    func plainIdentity() throws(DiskError) -> FileStamp.Identity? {
        stream == nil ? try FileStamp(of: file).identity : nil
    }

    private var damage: DiskError { DiskError("read", file.path, EBADMSG) }

    /// Returns the file's next bytes; none at its end.
    private func readPiece() throws(DiskError) -> [UInt8] {
        var piece = try file.read(Self.pieceBytes, at: fileOffset)
        journal?.fill(&piece, at: fileOffset, count: Self.pieceBytes)
        fileOffset += piece.count
        return piece
    }

    /// Appends a piece of a plain file to the buffer. False at the end.
    private func appendPlain() throws(DiskError) -> Bool {
        let piece: [UInt8] = try readPiece()
        buffer += piece
        return !piece.isEmpty
    }

    /// Takes several gzip members as one file, as `zcat` does. False at the end.
    private func inflate() throws(DiskError) -> Bool {
        if compressed.isEmpty { compressed = try readPiece()[...] }
        if isMemberComplete {
            guard !compressed.isEmpty else { return false }
            stream?.reset()
            if restBytes == 0 { member = Start(inFile: fileOffset - compressed.count, inLines: offset) }
        }
        var piece: [UInt8] = []
        let outcome: ZlibStream.Outcome? = stream?.step(&compressed, appendingTo: &piece, bytesMax: Self.pieceBytes)
            .outcome
        // A stream that stalls without input was cut off.
        guard outcome == .progressed || outcome == .ended else { throw damage }
        isMemberComplete = outcome == .ended
        buffer += piece
        return true
    }
}
