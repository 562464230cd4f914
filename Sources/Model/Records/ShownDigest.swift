import Core

/// A digest of values that a writer has read. It is the condition of a writer that may not know when a record changed.
/// Entries of the log have it, so the rule never changes.
package enum ShownDigest {
    /// The low half of XXH3-128 over `encoded`.
    package static func of(_ values: [(FieldID, Value)]) -> UInt64 {
        let bytes = encoded(values)
        return UInt64(truncatingIfNeeded: XXH3.hash(bytes.span.bytes, RawSpan()))
    }

    /// The fields as a write has them, by ascending number, and without those that are null or withheld.
    private static func encoded(_ values: [(FieldID, Value)]) -> [UInt8] {
        var out = ByteWriter(capacity: 256)
        for (id, value) in values.sorted(by: { $0.0 < $1.0 }) {
            guard let kind = value.kind else { continue }
            out.write(id.rawValue)
            out.write(kind.rawValue)
            out.write(value.encodedLength)
            value.encodeContent(into: &out)
        }
        return out.bytes
    }
}
