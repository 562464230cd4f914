import Core
import JSON
import Records
import Wire

/// The answers to WATCH as JSON lines, with rows as the HTTP route has them:
///
///     {"begins":true}
///     {"key":"2400000001","fields":{"name":"Quán Sen"},"withheld":["owner"]}
///     {"key":"2400000003","removed":true}
///     {"whole":true}
package struct ChangeLines: Sendable {
    /// Whether the last line was `whole`. An answer that tells nothing does not repeat it.
    package private(set) var endsWhole = false

    package init() {}

    /// The lines of one answer, each with its line feed. Throws if a record does not fit its checksum and its key.
    ///
    /// - Parameter skipped: the answer begins anew, and passes over the changes since the last one.
    package mutating func lines(
        of answer: Changes, fields: [FieldDefinition], skipped: Bool = false
    ) throws(RecordError) -> [UInt8] {
        let begins: String = skipped ? #"{"begins":true,"skipped":true}"# : #"{"begins":true}"#
        var out: [UInt8] = answer.begins ? Array((begins + "\n").utf8) : []
        for row in answer.rows {
            var text = JSONText(.terminal, capacity: 64 + 2 * (row.record?.count ?? 0))
            text.begin()
            text.member("key", RecordRows.text(of: row.key))
            if let record = row.record {
                try Self.write(record.span.bytes, key: row.key.span.bytes, fields, into: &text)
            } else {
                text.member("removed", true)
            }
            text.end()
            out += text.bytes
            out.append(UInt8(ascii: "\n"))
        }
        if answer.isWhole, !endsWhole || !out.isEmpty { out += (#"{"whole":true}"# + "\n").utf8 }
        if !out.isEmpty { endsWhole = answer.isWhole }
        return out
    }

    private static func write(
        _ record: RawSpan, key: RawSpan, _ fields: [FieldDefinition], into text: inout JSONText
    ) throws(RecordError) {
        let view = try RecordView(record)
        try view.verify(key: key)
        var (offset, withheld) = (view.start, [String]())
        text.name("fields")
        text.begin()
        for field in fields {
            guard let slot = view.slot(of: field.id, from: &offset), !slot.isNull else {
                text.name(field.name)
                text.null()
                continue
            }
            guard slot.length >= 0, let kind = slot.kind else {
                withheld.append(field.name)
                continue
            }
            text.name(field.name)
            if kind == .string {
                view.content(slot).withUnsafeBytes { text.string(utf8: $0) }
            } else {
                text.document(RecordRows.document(of: try Value(kind: kind, content: view.content(slot))))
            }
        }
        text.end()
        text.name("withheld")
        text.beginArray()
        for name in withheld { text.string(name) }
        text.endArray()
    }
}
