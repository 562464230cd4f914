import Core

/// Records that a build indexes ahead of its cursor, in logs of the levels 6 and 7. Applying reads their current values.
///
///     index u32 | (key length u8 | key)…
package struct IndexHint: Equatable, Sendable {
    /// The number of the index.
    package let index: UInt32
    private(set) var bytes: [UInt8] = []
    /// Where the keys are in `bytes`; at most `Limits.indexStepRecords`.
    private(set) var keys: [Range<Int>] = []

    /// A hint without keys. From a build's first hint on, writes maintain their entries beyond its cursor too.
    package init(index: UInt32) { self.index = index }

    /// Adds a key of 1 to `Limits.indexedKeyBytes` bytes.
    package mutating func append(_ key: RawSpan) {
        bytes.append(UInt8(key.byteCount))
        keys.append(bytes.count..<bytes.count + key.byteCount)
        key.withUnsafeBytes { bytes.append(contentsOf: $0) }
    }

    func encode(into out: inout ByteWriter) {
        out.write(index)
        out.write(raw: bytes)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        index = try reader.readUInt32()
        let start = reader.position
        bytes = try reader.copiedRest()
        var offset = 0
        while offset < bytes.count {
            let key = offset + 1..<offset + 1 + Int(bytes[offset])
            guard (1...Limits.indexedKeyBytes).contains(key.count), key.upperBound <= bytes.count,
                keys.count < Limits.indexStepRecords
            else { throw .invalid(at: start + offset, "no key of a hint") }
            keys.append(key)
            offset = key.upperBound
        }
    }
}
