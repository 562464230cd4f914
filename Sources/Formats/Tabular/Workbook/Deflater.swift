import CZlib
import Core

/// Compresses one part of a container after the other (raw deflate, RFC 1951). Takes some 270 KB.
struct Deflater: ~Copyable {
    /// What a container says of a part.
    struct Summary: Equatable {
        /// CRC-32 of the bytes before they were compressed.
        var checksum: UInt32 = 0
        var bytes = 0
        var compressedBytes = 0
    }

    /// On the heap, since zlib's state points back to it.
    private let stream: UnsafeMutablePointer<z_stream>
    /// Of the part so far.
    private(set) var summary = Summary()

    /// Of 60,000 households level 2 makes 7 % less than level 1, in the same time.
    private static let level: Int32 = 2
    private static let stepBytes = 1 << 15

    init() {
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        let code = deflateInit2_(
            stream, Self.level, Z_DEFLATED, -MAX_WBITS, MAX_MEM_LEVEL - 1, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
            Int32(MemoryLayout<z_stream>.size))
        invariant(code == Z_OK, "deflateInit2 gives \(code)")
    }

    deinit {
        deflateEnd(stream)
        stream.deallocate()
    }

    /// Appends what can be said of these bytes compressed; the rest comes later.
    mutating func write(_ bytes: [UInt8], into out: inout [UInt8]) {
        guard !bytes.isEmpty else { return }
        bytes.withUnsafeBufferPointer { bytes in
            summary.checksum = UInt32(
                truncatingIfNeeded: crc32_z(uLong(summary.checksum), bytes.baseAddress, bytes.count))
            summary.bytes += bytes.count
            stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress)
            stream.pointee.avail_in = UInt32(bytes.count)
            repeat { step(Z_NO_FLUSH, into: &out) } while stream.pointee.avail_out == 0
        }
    }

    /// Appends the end of the part, and is ready for another.
    mutating func finish(into out: inout [UInt8]) -> Summary {
        while step(Z_FINISH, into: &out) != Z_STREAM_END {}
        deflateReset(stream)
        defer { summary = Summary() }
        return summary
    }

    @discardableResult
    private mutating func step(_ flush: Int32, into out: inout [UInt8]) -> Int32 {
        var code = Z_OK
        let stream = stream
        var written = 0
        out.append(addingCapacity: Self.stepBytes) { (output: inout OutputSpan<UInt8>) in
            output.withUnsafeMutableBufferPointer { room, count in
                stream.pointee.next_out = room.baseAddress
                stream.pointee.avail_out = UInt32(Self.stepBytes)
                code = deflate(stream, flush)
                written = Self.stepBytes - Int(stream.pointee.avail_out)
                count = written
            }
        }
        summary.compressedBytes += written
        return code
    }
}
