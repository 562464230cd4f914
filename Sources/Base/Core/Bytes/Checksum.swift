import CKhoPlatform

/// CRC-32C (Castagnoli; RFC 3720 appendix B.4), about 20 ns for 400 bytes where the processor has the instruction.
/// Detects damage; no defence against intent.
@usableFromInline package struct CRC32C: Equatable, Sendable {
    package private(set) var value: UInt32 = 0

    package init() {}

    /// Goes on with these bytes.
    package mutating func update(_ bytes: borrowing RawSpan) {
        value = bytes.withUnsafeBytes { kho_crc32c(value, $0.baseAddress, $0.count) }
    }

    /// Goes on with the number's eight bytes, big-endian.
    package mutating func update(_ number: UInt64) {
        var bytes = number.bigEndian
        value = withUnsafeBytes(of: &bytes) { kho_crc32c(value, $0.baseAddress, $0.count) }
    }

    /// Goes on with the number's four bytes, big-endian.
    package mutating func update(_ number: UInt32) {
        var bytes = number.bigEndian
        value = withUnsafeBytes(of: &bytes) { kho_crc32c(value, $0.baseAddress, $0.count) }
    }

    /// Goes on with these bytes.
    package mutating func update(_ bytes: [UInt8]) {
        value = bytes.withUnsafeBytes { kho_crc32c(value, $0.baseAddress, $0.count) }
    }

    package static func of(_ bytes: [UInt8]) -> UInt32 {
        var crc = CRC32C()
        crc.update(bytes)
        return crc.value
    }

    @inlinable package static func of(_ bytes: borrowing RawSpan) -> UInt32 {
        bytes.withUnsafeBytes { kho_crc32c(0, $0.baseAddress, $0.count) }
    }

    /// Of these bytes as if the four at `hole`, which must be among them, were zeros: the checksum's own place. And of others ahead of them.
    @inlinable @inline(__always) package static func of(_ bytes: borrowing RawSpan, after first: borrowing RawSpan = RawSpan(), around hole: Int) -> UInt32 {
        invariant(hole >= 0 && hole + 4 <= bytes.byteCount, "a checksum's place at \(hole) of \(bytes.byteCount) bytes")
        return bytes.withUnsafeBytes { bytes in
            first.withUnsafeBytes { kho_crc32c_around($0.baseAddress, $0.count, bytes.baseAddress, bytes.count, hole) }
        }
    }

    /// The same without the processor's instruction, for tests that compare the two.
    static func portable(_ bytes: [UInt8]) -> UInt32 {
        bytes.withUnsafeBytes { kho_crc32c_portable(0, $0.baseAddress, $0.count) }
    }
}
