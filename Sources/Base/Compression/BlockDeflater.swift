import CISAL

/// Compresses a whole block into zlib's format (RFC 1950), four times as fast as zlib's lowest level and as well.
package enum BlockDeflater {
    /// Nil if the result would not be smaller. The block has less than 4 GiB.
    package static func compressed(_ bytes: [UInt8]) -> [UInt8]? {
        guard !bytes.isEmpty else { return nil }
        let stream: UnsafeMutablePointer<isal_zstream> = .allocate(capacity: 1)
        let scratch: UnsafeMutablePointer<UInt8> = .allocate(capacity: Int(kho_isal_level_1_bytes))
        defer {
            stream.deallocate()
            scratch.deallocate()
        }
        isal_deflate_stateless_init(stream)
        (stream.pointee.level, stream.pointee.gzip_flag, stream.pointee.end_of_stream) = (1, UInt16(IGZIP_ZLIB), 1)
        (stream.pointee.level_buf, stream.pointee.level_buf_size) = (scratch, kho_isal_level_1_bytes)
        let output = [UInt8](unsafeUninitializedCapacity: bytes.count) { output, count in
            bytes.withUnsafeBufferPointer { input in
                stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress)
                stream.pointee.next_out = output.baseAddress
                (stream.pointee.avail_in, stream.pointee.avail_out) = (UInt32(input.count), UInt32(input.count - 1))
                count = isal_deflate_stateless(stream) == COMP_OK ? Int(stream.pointee.total_out) : 0
            }
        }
        return output.isEmpty ? nil : output
    }
}
