import Core
import KhoClient

/// Values of fields as callers write them in JSON: as they are shown; times may have another zone too.
enum FieldValues {
    /// The fields of an object by their names. Throws for a field that the caller does not see, and for a value of
    /// another kind.
    static func fields(_ document: Document?, _ view: DatasetView) throws(Problem) -> [WriteOperation.Field] {
        guard let members = document?.members else {
            throw .invalid(#"fields must be an object, such as {"name": "…"}"#)
        }
        var fields: [WriteOperation.Field] = []
        let schema = view.description.schemaWithPausedFields
        for member in members {
            guard let field = schema.field(named: member.name) else {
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

    /// The field's value; nil if the document is not of the field's kind.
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
        case let (.timestamp, .string(text)): return TimestampText.parse(withOffset: text).map { .timestamp($0) }
        case let (.decimal, .string(text)), let (.date, .string(text)), let (.bytes, .string(text)):
            return try? Value(text: text, kind: field.kind, scale: field.scale)
        default: return nil
        }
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
