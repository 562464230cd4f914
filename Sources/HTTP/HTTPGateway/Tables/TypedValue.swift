import Core
import Localization
import Records

/// Values that visitors type as a table shows them, and their literals in a filter.
package enum TypedValue {
    /// The value of a form's input: null if it is empty, and nil if it is no value of the field or may mean two.
    package static func value(_ typed: String, of field: FieldDefinition, in language: Language) -> Value? {
        guard !trimmed(typed).isEmpty else { return .null }
        guard let text = read(typed, of: field, in: language) else { return nil }
        guard field.kind == .timestamp else { return try? Value(text: text, kind: field.kind, scale: field.scale) }
        let minute = text.count > 10 ? text.dropFirst(11) : "00:00"
        return TimestampText.parse("\(text.prefix(10))T\(minute):00Z").map {
            .timestamp($0 - LocalDay.zoneMilliseconds)
        }
    }

    /// The value in Kho's own notation; a timestamp as a day or a minute in Vietnam, `2026-12-31 08:00`. Nil if the
    /// text is empty, is no value of the field, or may mean two.
    ///
    /// - Parameter language: that of the page; nil for a text that this function has returned.
    static func read(_ typed: String, of field: FieldDefinition, in language: Language?) -> String? {
        var text: String = trimmed(typed)
        guard !text.isEmpty else { return nil }
        if field.kind.isNumber, let language, let plain = Readable.ungrouped(text, in: language) {
            // Where the field has fractions, a single separator may be the other language's decimal point.
            let isWhole: Bool = field.kind != .double && field.scale == 0
            if isWhole || text.count(where: { $0 == "." || $0 == "," }) > 1 { text = plain }
        }
        switch field.kind {
        case .date: return day(text, in: language)
        case .timestamp:
            let parts: [Substring] = text.split(separator: " ")
            guard (1...2).contains(parts.count), let date = day(String(parts[0]), in: language) else { return nil }
            guard parts.count == 2 else { return date }
            let minute: String = (parts[1].utf8.count == 4 ? "0" : "") + String(parts[1])
            return TimestampText.parse("\(date)T\(minute):00Z") == nil ? nil : "\(date) \(minute)"
        case .decimal, .double:
            // The other language's decimal separator before three digits may group thousands.
            let groups: [Substring] = text.split(separator: language == .vietnamese ? "." as Character : ",")
            guard groups.count < 2 || groups[1].count != 3 else { return nil }
            text = String(text.map { $0 == "," ? "." : $0 })
        case .bool:
            let meanings: [String: String] = [
                "yes": "true", "co": "true", "1": "true", "no": "false", "khong": "false", "0": "false",
            ]
            text = meanings[SearchWords.split(text).joined()] ?? text.lowercased()
        case .int64, .string, .bytes, .list: break
        }
        return (try? Value(text: text, kind: field.kind, scale: field.scale))?.text
    }

    /// `2026-12-31`, or on a Vietnamese page also `31/12/2026`.
    private static func day(_ text: String, in language: Language?) -> String? {
        if let date = CalendarDate(text: text) { return date.text }
        let parts: [Substring] = text.split(separator: "/" as Character)
        let numbers: [Int] = parts.compactMap { Int($0) }
        guard language == .vietnamese, parts.count == 3, numbers.count == 3, parts[2].count == 4 else { return nil }
        return CalendarDate(year: numbers[2], month: numbers[1], day: numbers[0])?.text
    }

    /// What `read` has returned, as a table shows it.
    static func shown(_ text: String, of field: FieldDefinition, in language: Language) -> String {
        if field.kind == .timestamp, let date = CalendarDate(text: text.prefix(10)) {
            return Readable.date(date, in: language) + String(text.dropFirst(10))
        }
        return Readable.value(try? Value(text: text, kind: field.kind, scale: field.scale), of: field, in: language)
    }

    /// The literals of the lowest and the highest value that a result of `read` covers. They differ for timestamps.
    static func literals(_ text: String, of kind: ValueKind) -> (first: String, last: String) {
        switch kind {
        case .bool: return (text.uppercased(), text.uppercased())
        case .int64, .double: return (text, text)
        case .timestamp:
            let (date, minute) = (String(text.prefix(10)), String(text.dropFirst(11)))
            let (from, until): (String, String) = minute.isEmpty ? ("00:00", "23:59") : (minute, minute)
            return (quoted("\(date)T\(from):00+07:00"), quoted("\(date)T\(until):59.999+07:00"))
        case .decimal, .date, .string, .bytes, .list: return (quoted(text), quoted(text))
        }
    }

    /// Quotes a text for a filter. Works on bytes: a quotation mark with a combining mark after it is one `Character`,
    /// and still ends a literal.
    static func quoted(_ text: String) -> String {
        let quote = UInt8(ascii: "'")
        return String(decoding: [quote] + text.utf8.flatMap { $0 == quote ? [$0, $0] : [$0] } + [quote], as: UTF8.self)
    }

    /// The text without the spaces, line breaks and control characters at its ends, which a pasted cell brings along.
    static func trimmed(_ text: String) -> String {
        let scalars: [Unicode.Scalar] = text.unicodeScalars.drop(while: isBlank).reversed().drop(while: isBlank)
            .reversed()
        return String(String.UnicodeScalarView(scalars))
    }

    /// What is searched for when a visitor has typed or pasted this: one line in NFC, of fewer than
    /// `Limits.webQuestionBytes`. A longer text is cut before a word, since a part of a word would match nothing.
    static func searchText(_ typed: String) -> String {
        let scalars: [Unicode.Scalar] = TextRules.normalised(typed).unicodeScalars.map { scalar in
            // A node refuses a character that no record can have.
            let isStorable = TextRules.isStorable(String(scalar), at: .newest)
            return isStorable && !isBlank(scalar) && scalar != "\u{FFFD}" ? scalar : " "
        }
        let text = trimmed(String(String.UnicodeScalarView(scalars)))
        guard text.utf8.count >= Limits.webQuestionBytes else { return text }
        return withoutLastWord(text.shortened(toBytes: Limits.webQuestionBytes - 1))
    }

    /// The text up to its last space; all of it if it has none.
    static func withoutLastWord(_ text: String) -> String {
        trimmed(String(decoding: text.utf8[..<(text.utf8.lastIndex(of: 0x20) ?? text.endIndex)], as: UTF8.self))
    }

    private static func isBlank(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.isWhitespace || scalar.properties.generalCategory == .control
    }
}
