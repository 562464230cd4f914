import CZlib
import Core
import Glibc

/// Reads the lines of one file of a log, plain or compressed, in memory that does not depend on the file's size.
/// Owned by one thread; blocks for the disk.
package final class LogFileReader {
    /// Bytes of the whole lines that `next` has returned.
    package private(set) var offset: UInt64 = 0
    /// Bytes after the last line feed, once `next` has returned nil: a torn line, or one that is being written.
    package var restBytes: Int { buffer.count - start }

    private let file: any OpenFile
    private var fileOffset = 0
    private let stream: UnsafeMutablePointer<z_stream>?
    private var compressed: [UInt8] = []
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
        stream = name.isCompressed ? .allocate(capacity: 1) : nil
        guard let stream else { return }
        stream.initialize(to: z_stream())
        let code = inflateInit2_(stream, 16 + MAX_WBITS, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        invariant(code == Z_OK, "inflateInit2 gives \(code)")
    }

    deinit {
        guard let stream else { return }
        inflateEnd(stream)
        stream.deallocate()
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
            guard try stream == nil ? read(into: &buffer) : inflate() else { return nil }
        }
    }

    private var damage: DiskError { DiskError("read", file.path, EBADMSG) }

    /// False at the end of the file.
    private func read(into bytes: inout [UInt8]) throws(DiskError) -> Bool {
        let piece = try file.read(Self.pieceBytes, at: fileOffset)
        fileOffset += piece.count
        bytes += piece
        return !piece.isEmpty
    }

    /// Takes several gzip members as one file, as `zcat` does. False at the end.
    private func inflate() throws(DiskError) -> Bool {
        guard let stream else { return false }
        if compressed.isEmpty { _ = try read(into: &compressed) }
        if isMemberComplete {
            guard !compressed.isEmpty else { return false }
            inflateReset(stream)
        }
        var code = Z_OK
        let piece = [UInt8](unsafeUninitializedCapacity: Self.pieceBytes) { room, filled in
            compressed.withUnsafeMutableBufferPointer { input in
                (stream.pointee.next_in, stream.pointee.avail_in) = (input.baseAddress, uInt(input.count))
                (stream.pointee.next_out, stream.pointee.avail_out) = (room.baseAddress, uInt(Self.pieceBytes))
                code = CZlib.inflate(stream, Z_NO_FLUSH)
            }
            filled = Self.pieceBytes - Int(stream.pointee.avail_out)
        }
        compressed.removeFirst(compressed.count - Int(stream.pointee.avail_in))
        // Without input and without progress the file was cut off.
        guard code == Z_OK || code == Z_STREAM_END else { throw damage }
        isMemberComplete = code == Z_STREAM_END
        buffer += piece
        return true
    }
}
