import CZlib

/// The CRC-32 of ZIP and gzip (RFC 1952 §8).
package enum CRC32 {
    /// Extends a checksum, which starts at 0, by more bytes.
    package static func update(_ checksum: inout UInt32, with bytes: UnsafeRawBufferPointer) {
        // zlib takes a null pointer as the request to start again.
        guard let start = bytes.baseAddress?.assumingMemoryBound(to: UInt8.self) else { return }
        checksum = UInt32(truncatingIfNeeded: crc32_z(uLong(checksum), start, bytes.count))
    }
}
