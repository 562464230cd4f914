import CISAL
import Core

/// Compresses a text of any length into one member of gzip (RFC 1952), several times as fast as zlib. Takes about 1 MB.
package struct GzipDeflater: ~Copyable {
    private let stream: UnsafeMutablePointer<isal_zstream> = .allocate(capacity: 1)
    private let scratch: UnsafeMutablePointer<UInt8> = .allocate(capacity: Int(kho_isal_level_3_bytes))

    /// - Parameter level: from 1 (fastest) to 3 (smallest).
    package init(level: UInt32) {
        isal_deflate_init(stream)
        stream.pointee.level = level
        stream.pointee.gzip_flag = UInt16(IGZIP_GZIP)
        stream.pointee.level_buf = scratch
        stream.pointee.level_buf_size = kho_isal_level_3_bytes
    }

    deinit {
        stream.deallocate()
        scratch.deallocate()
    }

    /// Takes the next bytes, less than 4 GiB, and returns the output that is ready. After the last ones that is all.
    package mutating func write(_ bytes: [UInt8], isLast: Bool) -> [UInt8] {
        var (output, part) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
        bytes.withUnsafeBufferPointer { [stream] input in
            stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress)
            stream.pointee.avail_in = UInt32(input.count)
            stream.pointee.end_of_stream = isLast ? 1 : 0
            repeat {
                part.withUnsafeMutableBufferPointer { part in
                    stream.pointee.next_out = part.baseAddress
                    stream.pointee.avail_out = UInt32(part.count)
                    let code = isal_deflate(stream)
                    invariant(code == COMP_OK, "isal_deflate gives \(code)")
                    output += part.dropLast(Int(stream.pointee.avail_out))
                }
            } while stream.pointee.avail_in > 0
                || (isLast ? !kho_isal_has_ended(stream) : stream.pointee.avail_out == 0)
        }
        return output
    }
}
