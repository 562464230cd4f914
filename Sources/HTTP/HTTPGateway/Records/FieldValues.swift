import Core
import Inference
import KhoClient
import Records

/// Values of fields as callers write them in JSON: as they are shown, or as .NET and Java write them where that has
/// one meaning.
enum FieldValues {
    /// The fields of an object by their names. Throws for a field that the caller does not see, and for a value of
    /// another kind.
    ///
    /// - Parameter digits: the same object in `JSONBody.digits`.
    static func fields(
        _ document: Document?, digits: @autoclosure () -> Document?, _ view: DatasetView
    ) throws(Problem) -> [WriteOperation.Field] {
        guard let members = document?.members else {
            throw .invalid(#"fields must be an object, such as {"name": "…"}"#)
        }
        var fields: [WriteOperation.Field] = []
        let schema = view.description.schemaWithPausedFields
        for member in members {
            guard let field = schema.field(named: member.name) else {
                var problem = Problem(.schemaViolation, detail: view.unknown(field: member.name))
                problem.rule = SchemaRule.unknownField.text
                throw problem.lacking(MissingRight(field: member.name), in: view)
            }
            var given: Document = member.value
            if field.kind == .decimal, case .double = given, let sent = digits()?[member.name]?.string,
                let plain = JSONNumber.plain(sent)
            {
                given = .string(plain)
            }
            guard let value = value(given, field) else {
                var problem = Problem(.schemaViolation, detail: "expected \(expected(field))")
                problem.field = field.name
                problem.rule = SchemaRule.wrongKind.text
                throw problem
            }
            fields.append(WriteOperation.Field(field.id, value))
        }
        return fields
    }

    /// The field's value; nil if the document is not of the field's kind.
    private static func value(_ document: Document, _ field: FieldDefinition) -> Value? {
        switch (field.kind, document) {
        case (_, .null): return .null
        case let (.bool, .bool(value)): return .bool(value)
        case (.int64, _): return document.whole.map { .int64($0) }
        case let (.double, .double(value)): return .double(value)
        case let (.double, .int(value)): return .double(Double(value))
        case let (.string, .string(text)): return .string(composed(text))
        case let (.list, .array(elements)):
            let texts = elements.compactMap(\.string)
            return texts.count == elements.count ? .list(texts.map(composed)) : nil
        case let (.timestamp, .string(text)): return instant(text).map { .timestamp($0) }
        case let (.date, .string(text)): return day(text).map { .date($0) }
        case let (.decimal, .int(number)): return try? Value(text: String(number), kind: .decimal, scale: field.scale)
        case let (.decimal, .string(text)), let (.bytes, .string(text)):
            return try? Value(text: text, kind: field.kind, scale: field.scale)
        default: return nil
        }
    }

    /// A time with its zone. Java leaves out seconds of zero, and may write an offset without a colon.
    private static func instant(_ text: String) -> Int64? {
        var bytes: [UInt8] = Array(text.utf8)
        guard bytes.count > 16 else { return nil }
        if "Z+-".utf8.contains(bytes[16]) { bytes.insert(contentsOf: ":00".utf8, at: 16) }
        if "+-".utf8.contains(bytes[bytes.count - 5]) { bytes.insert(UInt8(ascii: ":"), at: bytes.count - 2) }
        return TimestampText.parse(withOffset: String(decoding: bytes, as: UTF8.self))
    }

    /// The day of a date, or of midnight in any zone or in none. Another time may belong to either of two days.
    private static func day(_ text: String) -> CalendarDate? {
        if let day = CalendarDate(text: text) { return day }
        let rest: [UInt8] = Array(text.utf8.dropFirst(10))
        let time: [UInt8] = Array(rest.prefix { "T0:.".utf8.contains($0) })
        let zone = String(decoding: rest.dropFirst(time.count), as: UTF8.self)
        let date = String(decoding: text.utf8.prefix(10), as: UTF8.self)
        guard zone.utf8.first.map({ "Z+-".utf8.contains($0) }) ?? true,
            instant(zone.isEmpty ? text + "Z" : text) != nil
        else { return nil }
        return CalendarDate(text: date)
    }

    /// The text in normalisation form C. A long text with over 30 marks in a row (UAX 15, section 13) is left to the
    /// node, because putting marks in order takes quadratic time.
    static func composed(_ text: String) -> String {
        if text.utf8.count > Limits.recordKeyBytes {
            var marks = 0
            for scalar in text.unicodeScalars {
                let isMark: Bool =
                    scalar.value >= 0x300
                    && (scalar.properties.isGraphemeExtend || scalar.properties.generalCategory == .spacingMark)
                marks = isMark ? marks + 1 : 0
                if marks > 30 { return text }
            }
        }
        return TextRules.isNFC(text) ? text : TextRules.normalised(text)
    }

    private static func expected(_ field: FieldDefinition) -> String {
        switch field.kind {
        case .bool: "true or false"
        case .int64: "a whole number of 64 bits"
        case .double: "a number"
        case .decimal: "a number or text such as \"12.50\", with at most \(field.scale) places and 18 digits"
        case .date: "text such as \"2026-12-31\", with no time but 00:00:00"
        case .timestamp: "text such as \"2026-12-31T08:00:00Z\", with Z or an offset such as +07:00"
        case .string: "text"
        case .bytes: "text of hexadecimal digits"
        case .list: "a list of texts"
        }
    }
}
