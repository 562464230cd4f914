import Core
import Inference
import Localization
import Records
import Tabular

/// Fields of one record as somebody types them: `name=value` words, a JSON object, names that are to be null.
package struct FieldArguments: Sendable, Equatable {
    /// `name=value`; the value as Kho prints it or as people write it, and an empty one is an empty text.
    package var words: [String]
    /// An object with fields as members; nil if none was given.
    package var json: String?
    /// Fields to set to null.
    package var nulls: [String]

    package init(words: [String] = [], json: String? = nil, nulls: [String] = []) {
        self.words = words
        self.json = json
        self.nulls = nulls
    }

    /// The values by field. `complete`: they are a whole record, so that what is required must be among them. An unknown field is an error that names the
    /// nearest of the schema; every value that breaks a rule is said, and no value is repeated.
    package func values(_ schema: Schema, keyName: String, complete: Bool) throws(CommandError) -> [(FieldID, Value)] {
        var values: [(FieldID, Value)] = []
        var mistakes: [Message] = []
        var seen: [String] = []
        func field(_ name: String) throws(CommandError) -> FieldDefinition {
            guard let field = schema.field(named: name) else {
                throw .badData(
                    Message("unknown field \"\(name)\"").suggesting(name, among: schema.fields.map(\.name)),
                    details: ["fields: \(schema.fields.map(\.name).joined(separator: ", "))"])
            }
            guard !seen.contains(field.name) else { throw .badData("field \(field.name) is given twice") }
            seen.append(field.name)
            return field
        }
        func take(_ value: Value, _ field: FieldDefinition) {
            do throws(SchemaViolation) {
                try schema.check([(field.id, value)], complete: false)
                values.append((field.id, value))
            } catch { mistakes.append("\(field.name): \(Message.relayed(error.rule.text))") }
        }
        if let json {
            do {
                for (field, value) in try TypedValues.object(json, field: field) {
                    switch value {
                    case let .success(value): take(value, field)
                    case let .failure(failure): mistakes.append("\(field.name): \(Message.relayed(failure.message))")
                    }
                }
            } catch let error as CommandError {
                throw error
            } catch let error as FileRefusal {
                let isObject = error.message != "expected an object with members"
                throw .badData(isObject ? "--json: \(Message.relayed(error.message))" : "--json must be an object such as {\"name\":\"An\"}")
            } catch { throw .bug("\(error)") }
        }
        for word in words {
            guard let sign = word.unicodeScalars.firstIndex(of: "=") else {
                throw .usage("\"\(word)\" is not FIELD=VALUE", remedy: "\(word)=VALUE, or --null \(word) to set the field to null")
            }
            let field = try field(String(word[..<sign]))
            do throws(TypedValues.Failure) {
                take(try TypedValues.value(String(word.unicodeScalars[sign...].dropFirst()), for: field), field)
            } catch { mistakes.append("\(field.name): \(Message.relayed(error.message))") }
        }
        for name in nulls { take(.null, try field(name)) }
        if complete {
            for field in schema.fields where field.required && !seen.contains(field.name) {
                mistakes.append("\(field.name): \(Message.relayed(SchemaRule.required.text))")
            }
        }
        guard mistakes.isEmpty else {
            throw .badData(mistakes.count == 1 ? "1 value is invalid" : "\(mistakes.count) values are invalid", details: mistakes)
        }
        return values
    }
}
