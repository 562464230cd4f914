import Core
import JSON
import KhoClient
import Records

/// Writes records as JSON, from their bytes and without a value for each field:
///
///     {"key": "…", "fields": {"name": …}, "withheld": ["capital"]}
struct RecordText {
    let view: DatasetView
    /// The fields that were asked for; nil for all.
    let fields: FieldMask?

    init(_ view: DatasetView, fields: [FieldID]? = nil) {
        self.view = view
        self.fields = fields.map { FieldMask($0) }
    }

    /// Appends a record. Throws if the bytes are none of this key.
    func write(key: RawSpan, record: RawSpan, into out: inout JSONText) throws(RecordError) {
        let record = try RecordView(record)
        try record.verify(key: key)
        out.begin()
        out.name(written: Self.keyName)
        key.withUnsafeBytes { out.string(utf8: $0) }
        out.name(written: Self.fieldsName)
        out.begin()
        var withheld = FieldMask()
        var next = 0
        try record.forEachSlot { slot throws(RecordError) in
            writeNulls(&next, before: slot.id, &out)
            // A field that the caller's rights at the time of the description do not have is none.
            guard next < view.columns.count, view.columns[next].id == slot.id else { return }
            let column = view.columns[next]
            next += 1
            guard isAsked(column.id) else { return }
            guard slot.isNull || slot.length >= 0 else { return withheld.insert(column.id) }
            out.name(written: column.name)
            guard !slot.isNull, let kind = slot.kind else { return out.null() }
            try Self.write(kind, record.content(slot), into: &out)
        }
        writeNulls(&next, before: nil, &out)
        out.end()
        out.name(written: Self.withheldName)
        out.beginArray()
        if !withheld.isEmpty {
            for column in view.columns where withheld.contains(column.id) { out.raw(written: column.text) }
        }
        out.endArray()
        out.end()
    }

    private static let keyName = Array(#""key":"#.utf8)
    private static let fieldsName = Array(#""fields":"#.utf8)
    private static let withheldName = Array(#""withheld":"#.utf8)

    private func isAsked(_ field: FieldID) -> Bool { fields.map { $0.contains(field) } ?? true }

    /// Fields that the record has no entry for have no value.
    private func writeNulls(_ next: inout Int, before field: FieldID?, _ out: inout JSONText) {
        while next < view.columns.count, field.map({ view.columns[next].id < $0 }) ?? true {
            if isAsked(view.columns[next].id) {
                out.name(written: view.columns[next].name)
                out.null()
            }
            next += 1
        }
    }

    private static func write(_ kind: ValueKind, _ content: RawSpan, into out: inout JSONText) throws(RecordError) {
        switch kind {
        case .string:
            content.withUnsafeBytes { out.string(utf8: $0) }
        case .int64: out.int(content.int64())
        case .bool: content.byteCount == 1 && content.byte() != 0 ? out.bool(true) : out.bool(false)
        case .date:
            let (year, month, day) = CalendarDate(day: content.int32()).components
            out.date(year: year, month: month, day: day)
        case .timestamp: out.string(TimestampText.write(content.int64()))
        case .double, .decimal, .bytes, .list:
            switch try Value(kind: kind, content: content) {
            case let .double(value): out.double(value)
            case let .list(texts):
                out.beginArray()
                for text in texts { out.string(text) }
                out.endArray()
            case let value: out.string(value.text ?? "")
            }
        }
    }
}

extension RawSpan {
    // A record's structure was checked: a value of a kind has that kind's number of bytes.
    fileprivate func byte() -> UInt8 { unsafe unsafeLoadUnaligned(fromByteOffset: 0, as: UInt8.self) }
    fileprivate func int32() -> Int32 {
        Int32(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: 0, as: Int32.self))
    }
    fileprivate func int64() -> Int64 {
        Int64(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: 0, as: Int64.self))
    }
}
