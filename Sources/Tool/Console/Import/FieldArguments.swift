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
            guard let field = schema.field(named: name) else { throw Self.unknown(name, in: schema, keyName: keyName) }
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
        for (index, word) in words.enumerated() {
            guard let sign = word.unicodeScalars.firstIndex(of: "=") else { throw notAssignment(at: index, schema) }
            let field = try field(String(word[..<sign]))
            do throws(TypedValues.Failure) {
                take(try TypedValues.value(String(word.unicodeScalars[sign...].dropFirst()), for: field), field)
            } catch { mistakes.append("\(field.name): \(Message.relayed(error.message))") }
        }
        for name in nulls { take(.null, try field(name)) }
        let missing = schema.fields.filter { complete && $0.required && !seen.contains($0.name) }.map(\.name)
        for name in missing { mistakes.append("\(name): \(Message.relayed(SchemaRule.required.text))") }
        guard mistakes.isEmpty else {
            let added = missing.map { $0 + "=VALUE" }.joined(separator: " ")
            let remedy: Message = "add \(added) to the command; kho update changes single fields of a record"
            throw .badData(
                mistakes.count == 1 ? "1 value is invalid" : "\(mistakes.count) values are invalid", details: mistakes,
                remedy: missing.isEmpty ? nil : remedy)
        }
        return values
    }

    /// The field that a word such as `name=An` sets; nil if it has another form, or the schema has no such field.
    package static func field(assignedBy word: String, in schema: Schema) -> FieldDefinition? {
        word.unicodeScalars.firstIndex(of: "=").flatMap { schema.field(named: String(word[..<$0])) }
    }

    private static func listed(_ schema: Schema) -> Message {
        "fields: \(schema.fields.map(\.name).joined(separator: ", "))"
    }

    private static func unknown(_ name: String, in schema: Schema, keyName: String) -> CommandError {
        guard name != keyName else {
            return .badData(
                "\"\(name)\" is the key, not a field", details: [listed(schema)],
                remedy: "leave it out: the key is the argument after the dataset")
        }
        let names = schema.fields.map(\.name)
        let nearest: Message? = NearestName.of(name, among: names).map { "repeat the command with field \($0)" }
        let other: Message =
            "use one of these fields; a new field is added to the dataset's file, with kho apply -f FILE"
        return CommandError.badData(
            Message("unknown field \"\(name)\"").suggesting(name, among: names), details: [listed(schema)],
            remedy: nearest ?? other
        ).lacking(field: name)
    }

    /// The error for a word without `=`: a field's name, JSON, a value, or the rest of one that the shell split.
    private func notAssignment(at index: Int, _ schema: Schema) -> CommandError {
        let word = words[index]
        let message: Message = "\"\(word)\" is not FIELD=VALUE"
        if schema.field(named: word) != nil {
            return .usage(message, remedy: "\(word)=VALUE, or --null \(word) to set the field to null")
        }
        let rest = words[index...].prefix { !$0.unicodeScalars.contains("=") }.joined(separator: " ")
        if index > 0, let field = Self.field(assignedBy: words[index - 1], in: schema) {
            let start = String(words[index - 1].unicodeScalars.drop { $0 != "=" }.dropFirst())
            let quoted: Message = "\(field.name)=\(shell: start.isEmpty ? rest : start + " " + rest)"
            return .usage(
                "\(message); a value with spaces needs quotation marks", remedy: .verbatim(quoted.description))
        }
        let meant: Message = word.hasPrefix("{") ? "--json \(shell: rest)" : "FIELD=\(shell: rest)"
        var error = CommandError.usage(message, remedy: .verbatim(meant.description))
        error.details = [Self.listed(schema)]
        return error
    }
}
