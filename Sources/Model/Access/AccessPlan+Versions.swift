import Catalogue
import Core
import Cryptography
import Records

/// Opaque versions, for a writer that may not know when a record changed, but reads and writes all of its fields.
extension AccessPlan {
    /// The least opaque version. No log reaches this index, and all versions stay below the 10^14 of an entity tag.
    private static let firstVersion: UInt64 = 1 << 46

    /// Whether some record can have one.
    package var hasVersions: Bool { versionKey != nil }

    /// The record's version; nil unless the principal may get and write all of its fields. Some microseconds.
    ///
    /// It depends only on what the principal sees. It is keyed, since a condition on a version that anybody can compute
    /// would confirm a guess of values, without a line in the disclosure log. Entries of the log have it, so the rule
    /// never changes.
    package func version(of record: borrowing RecordView, key: RawSpan) -> UInt64? {
        guard let versionKey, mask(of: record, for: .get).map(existing.isSubset) == true,
            covers(existing, for: .write, copy record, nil), let values = try? record.values()
        else { return nil }
        var text = ByteWriter()
        text.write16("version")
        text.write(dataset.rawValue)
        text.write(ShownDigest.of(values.filter { existing.contains($0.0) }))
        text.write(raw: key)
        let code = HMACSHA256.authenticate(text.bytes, key: versionKey)
        return Self.firstVersion + (code.prefix(6).reduce(0) { $0 << 8 | UInt64($1) } >> 4)
    }
}
