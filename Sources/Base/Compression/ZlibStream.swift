import CZlib
import Core

/// Deflates or inflates data in steps. Takes about 270 KB to deflate and 40 KB to inflate. It keeps no buffer of its
/// caller between steps.
package struct ZlibStream: ~Copyable {
    /// The header and trailer around the compressed data. The raw value is zlib's `windowBits`, for a window of 32 KiB.
    package enum Format: Int32, Sendable {
        /// None (RFC 1951).
        case raw = -15
        /// RFC 1950.
        case zlib = 15
        /// One member of RFC 1952.
        case gzip = 31
    }

    /// How a step ended.
    package enum Outcome: Sendable {
        /// The step made progress, and the stream has not ended.
        case progressed
        /// The stream has ended, and all its output is written.
        case ended
        /// No progress is possible without more input or more space for output.
        case stalled
        /// The input cannot be inflated, or fails its checksum.
        case damaged
    }

    /// The bytes that a step read and wrote. Input that it did not read must be passed again.
    package typealias Step = (read: Int, written: Int, outcome: Outcome)

    /// The stream is on the heap because zlib's state points back to it.
    private let stream: UnsafeMutablePointer<z_stream>
    private let isDeflating: Bool

    /// Starts to deflate. `level` goes from 1 (fastest) to 9 (smallest).
    package init(deflating format: Format, level: Int32) {
        self.init(isDeflating: true)
        let code: Int32 = deflateInit2_(
            stream, level, Z_DEFLATED, format.rawValue, MAX_MEM_LEVEL - 1, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
            Int32(MemoryLayout<z_stream>.size))
        invariant(code == Z_OK, "deflateInit2 gives \(code)")
    }

    /// Starts to inflate.
    package init(inflating format: Format) {
        self.init(isDeflating: false)
        let code: Int32 = inflateInit2_(stream, format.rawValue, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        invariant(code == Z_OK, "inflateInit2 gives \(code)")
    }

    private init(isDeflating: Bool) {
        self.isDeflating = isDeflating
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
    }

    deinit {
        _ = isDeflating ? deflateEnd(stream) : inflateEnd(stream)
        stream.deallocate()
    }

    /// Starts another stream with the same settings and memory.
    package mutating func reset() { _ = isDeflating ? deflateReset(stream) : inflateReset(stream) }

    /// Works until the input is used up, the output is full or the stream ends. Each buffer has less than 4 GiB.
    ///
    /// - Parameter isLast: no further input follows, so a deflating stream writes its end. Inflating ignores it.
    package mutating func step(
        _ input: UnsafeRawBufferPointer, into output: UnsafeMutableRawBufferPointer, isLast: Bool = false
    ) -> Step {
        stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self))
        stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
        (stream.pointee.avail_in, stream.pointee.avail_out) = (uInt(input.count), uInt(output.count))
        let code: Int32 = isDeflating ? deflate(stream, isLast ? Z_FINISH : Z_NO_FLUSH) : inflate(stream, Z_NO_FLUSH)
        let outcome: Outcome =
            switch code {
            case Z_OK: .progressed
            case Z_STREAM_END: .ended
            case Z_BUF_ERROR: .stalled
            default: .damaged
            }
        invariant(!isDeflating || outcome != .damaged, "deflate gives \(code)")
        return (input.count - Int(stream.pointee.avail_in), output.count - Int(stream.pointee.avail_out), outcome)
    }

    /// Takes one step, which removes what it reads from `input` and appends at most `bytesMax` to `output`.
    package mutating func step(
        _ input: inout ArraySlice<UInt8>, appendingTo output: inout [UInt8], bytesMax: Int, isLast: Bool = false
    ) -> Step {
        var done: Step = (0, 0, .stalled)
        output.append(addingCapacity: bytesMax) { (span: inout OutputSpan<UInt8>) in
            span.withUnsafeMutableBufferPointer { buffer, count in
                let free: UnsafeMutableRawBufferPointer = .init(start: buffer.baseAddress, count: bytesMax)
                done = input.withUnsafeBytes { step($0, into: free, isLast: isLast) }
                count = done.written
            }
        }
        input = input.dropFirst(done.read)
        return done
    }
}
