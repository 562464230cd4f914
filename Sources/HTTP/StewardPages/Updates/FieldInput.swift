import Core
import HTTPGateway
import Imports
import Inference
import Records
import Reports

/// One field in a record's form: the control that fits its kind, and the way between its value and that control's text.
struct FieldInput {
    /// A longer code list is typed, by code or by name.
    private static let optionsMax: Int = 5_000
    /// Stands for a line break, which an input of one line cannot hold.
    private static let lineBreak: String = "↵"

    let field: FieldDefinition
    /// Whether it must not be left empty.
    let isRequired: Bool
    let words: HTTPGateway.Words
    /// The retired codes of its code list.
    var successors: CodeSuccessors = CodeSuccessors()

    var name: String { TypedRecord.input(field.id.rawValue) }

    /// The control's text for a stored value.
    func text(of value: Value?) -> String {
        if value == .withheld { return words.say("‹withheld›") }
        let isPlain = field.kind == .list || field.kind == .bool
        let text = isPlain ? value?.text ?? "" : Readable.value(value, in: words.language)
        let lines = text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
        return lines.map { FormData.plain(String(decoding: $0, as: UTF8.self)) }.joined(separator: Self.lineBreak)
    }

    /// Nil if the text is no value of the field, or may mean two.
    func value(of text: String) -> Value? {
        let text = text.replacing(Self.lineBreak, with: "\n")
        if let value = TypedValue.value(text, of: field, in: words.language) { return value }
        if field.kind == .date || field.kind == .timestamp { return try? TypedValues.value(text, for: field) }
        return TypedValues.number(text, for: field, hasDecimalComma: words.language != .english)
    }

    func html(_ controls: Controls, _ codes: CodeTable) -> HTML {
        let label = isRequired ? words.required(field.label) : field.label
        if field.kind == .bool {
            var choices = [("true", words.say("yes")), ("false", words.say("no"))]
            if !isRequired { choices.append(("", words.say("(empty)"))) }
            // An empty text is a choice too.
            var data = controls.data
            data[all: name] = [data[name]]
            let buttons = Controls(data: data, faults: [], words: words)
            return controls.group(name, label, buttons.choices(name, offering(choices, controls), type: "radio"))
        }
        guard field.kind == .string, let all = codes.codes(of: field.id, limit: Self.optionsMax) else {
            let hasLines = controls.data[name].contains(Self.lineBreak)
            return controls.privateLine(name, label, hint: hasLines ? words.say("↵ stands for a line break") : hint)
        }
        var options = all.filter { successors.current(of: $0) == $0 }.map { ($0, self.label(of: $0, codes)) }
        // A record may keep the retired code that it has.
        let stored = controls.data[TypedRecord.original(of: name)]
        if let successor = successor(of: stored, codes) {
            options.insert((stored, words.say("\(successor), under the retired code \(stored)")), at: 0)
        }
        return controls.select(name, label, offering([("", words.say("(empty)"))] + options, controls))
    }

    /// The name and code of a retired code's successor; nil for any other text.
    func successor(of code: String, _ codes: CodeTable) -> String? {
        let current = successors.current(of: code)
        return current == code ? nil : label(of: current, codes)
    }

    private func label(of code: String, _ codes: CodeTable) -> String {
        codes.label(of: code, in: field.id, inEnglish: words.language == .english)
    }

    /// The choices, and the present text if it is none of them: a browser must be able to send it again.
    private func offering(_ choices: [(value: String, label: String)], _ controls: Controls) -> [Controls.Choice] {
        let text = controls.data[name]
        let isOther = !text.isEmpty && !choices.contains { $0.value == text }
        return (choices + (isOther ? [(text, text)] : [])).map { Controls.Choice(value: $0.0, label: "\($0.1)") }
    }

    private var hint: String {
        guard field.codeList == nil else { return words.say("A code, or its name") }
        let day = Readable.date(
            CalendarDate(year: 2027, month: 12, day: 31) ?? CalendarDate(day: 0), in: words.language)
        let example: String
        switch field.kind {
        case .string, .bytes, .bool: return ""
        case .int64: example = words.number(1_250_000)
        case .double, .decimal: example = Readable.value(.double(1250.5), in: words.language)
        case .date: example = day
        case .timestamp: example = day + " 08:30"
        case .list: example = "a|b|c"
        }
        return words.say("Such as \(example)")
    }
}

extension HTTPGateway.Words {
    /// The label of an input that must be filled in.
    func required(_ label: String) -> String { say("\(label) (required)") }
}
