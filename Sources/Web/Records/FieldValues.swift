import Core
import KhoClient

/// Values of fields as callers write them in JSON: as they are shown; times may have another zone too.
enum FieldValues {
    /// The fields of an object by their names. Throws for a field that the caller does not see, and for a value of another kind.
    static func fields(_ document: Document?, _ view: DatasetView) throws(Problem) -> [WriteOperation.Field] {
        guard let members = document?.members else {
            throw .invalid(#"fields must be an object, such as {"name": "…"}"#)
        }
        var fields: [WriteOperation.Field] = []
        for member in members {
            guard let field = view.description.schema.field(named: member.name) else {
                var problem = Problem(.schemaViolation, detail: view.unknown(field: member.name))
                problem.rule = SchemaRule.unknownField.text
                throw problem
            }
            guard let value = value(member.value, field) else {
                var problem = Problem(.schemaViolation, detail: "expected \(expected(field))")
                problem.field = field.name
                problem.rule = SchemaRule.wrongKind.text
                throw problem
            }
            fields.append(WriteOperation.Field(field.id, value))
        }
        return fields
    }

    /// Nil if it is none of the field's kind.
    private static func value(_ document: Document, _ field: FieldDefinition) -> Value? {
        switch (field.kind, document) {
        case (_, .null): return .null
        case let (.bool, .bool(value)): return .bool(value)
        case (.int64, _): return document.whole.map { .int64($0) }
        case let (.double, .double(value)): return .double(value)
        case let (.double, .int(value)): return .double(Double(value))
        case let (.string, .string(text)): return .string(text)
        case let (.list, .array(elements)):
            let texts = elements.compactMap(\.string)
            return texts.count == elements.count ? .list(texts) : nil
        case let (.timestamp, .string(text)): return time(text).map { .timestamp($0) }
        case let (.decimal, .string(text)), let (.date, .string(text)), let (.bytes, .string(text)):
            return try? Value(text: text, kind: field.kind, scale: field.scale)
        default: return nil
        }
    }

    /// A time as RFC 3339 has it: `2026-12-31T08:00:00Z`, or the same moment as `2026-12-31T15:00:00.000000+07:00`. What is
    /// finer than a millisecond is left out: .NET and Python write it unasked.
    static func time(_ text: String) -> Int64? {
        if let time = TimestampText.parse(text) { return time }
        let bytes = Array(text.utf8)
        let places = bytes.dropFirst(20).prefix { (0x30...0x39).contains($0) }.count
        let hasPlaces = bytes.dropFirst(19).first == UInt8(ascii: ".") && places > 0
        let kept = bytes.prefix(hasPlaces ? 20 + min(3, places) : 19)
        guard let local = TimestampText.parse(String(decoding: kept, as: UTF8.self) + "Z") else { return nil }
        let zone = Array(bytes.dropFirst(hasPlaces ? 20 + places : 19))
        if zone == [UInt8(ascii: "Z")] { return local }
        guard zone.count == 6, zone[3] == UInt8(ascii: ":"),
            let sign = [UInt8(ascii: "-"): Int64(1), UInt8(ascii: "+"): -1][zone[0]]
        else { return nil }
        let digits = [zone[1], zone[2], zone[4], zone[5]].map { Int64($0) - 0x30 }
        let hours = 10 * digits[0] + digits[1], minutes = 10 * digits[2] + digits[3]
        guard digits.allSatisfy({ (0...9).contains($0) }), hours < 24, minutes < 60 else { return nil }
        return local + sign * (hours * 60 + minutes) * 60_000
    }

    private static func expected(_ field: FieldDefinition) -> String {
        switch field.kind {
        case .bool: "true or false"
        case .int64: "a whole number of 64 bits"
        case .double: "a number"
        case .decimal: "text such as \"12.50\", with at most \(field.scale) places"
        case .date: "text such as \"2026-12-31\""
        case .timestamp: "text such as \"2026-12-31T08:00:00Z\""
        case .string: "text"
        case .bytes: "text of hexadecimal digits"
        case .list: "a list of texts"
        }
    }
}
