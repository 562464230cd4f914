import Core

/// The last four bytes of a value in a `CheckedDatabase`: CRC-32C of the row's key and the rest of the value.
enum RowChecksum {
    static let bytes: Int = 4

    /// Replaces the contents of `out` by the value and its checksum.
    static func write(_ value: [UInt8], key: [UInt8], over out: inout ByteWriter) {
        var checksum = CRC32C()
        checksum.update(key)
        checksum.update(value)
        out.bytes.removeAll(keepingCapacity: true)
        out.write(raw: value)
        out.write(checksum.value)
    }

    /// Returns the value and its checksum.
    static func appended(to value: [UInt8], key: [UInt8]) -> [UInt8] {
        var out = ByteWriter(capacity: value.count + bytes)
        write(value, key: key, over: &out)
        return out.bytes
    }

    /// Whether a stored value ends with its checksum. Allocates nothing.
    static func fits(_ stored: RawSpan, key: RawSpan) -> Bool {
        let end: Int = stored.byteCount - bytes
        guard end >= 0 else { return false }
        var checksum = CRC32C()
        checksum.update(key)
        checksum.update(stored.extracting(0..<end))
        return checksum.value == stored.number(at: end)
    }
}
