import Core
import Records

/// Days and numbers as people type them. A text means the same in both languages, since a form can change its language.
enum Typed {
    /// Reads `31/12/2027`, also with `-` or `.`, and `2027-12-31`.
    static func day(_ text: String) -> LocalDay? {
        var parts: [String] = split(text, at: "/-.")
        guard parts.count == 3, parts.allSatisfy(isDigits) else { return nil }
        if parts[0].utf8.count == 4 { parts.reverse() }
        guard parts[2].utf8.count == 4, let day = Int(parts[0]), let month = Int(parts[1]), let year = Int(parts[2]),
            (1...31).contains(day), (1...12).contains(month), year >= 1_000
        else { return nil }
        return CalendarDate(year: year, month: month, day: day).map { LocalDay(rawValue: $0.day) }
    }

    /// Reads a whole number, with or without groups of three digits: `12500`, `12.500`, `12,500`.
    static func whole(_ text: String) -> Int64? { Int64(ungrouped(text) ?? text) }

    /// Reads a number of the field's kind, with a point or a comma before its fraction. Returns nil for `1.250` if the
    /// field has three decimal places or more, since it has two meanings there.
    static func number(_ text: String, for field: FieldDefinition) -> Value? {
        if field.kind == .int64 { return whole(text).map { .int64($0) } }
        let parts: [String] = split(text, at: ".,")
        var plain: String = parts.joined(separator: ".")
        if let digits = ungrouped(text) {
            guard parts.count != 2 || (field.kind == .decimal && field.scale < 3) else { return nil }
            plain = digits
        } else if parts.count == 2 {
            while plain.last == "0" { plain.removeLast() }
            if plain.last == "." { plain.removeLast() }
        }
        guard plain.utf8.allSatisfy({ "-.0123456789".utf8.contains($0) }) else { return nil }
        return try? Value(text: plain, kind: field.kind, scale: field.scale)
    }

    /// The sign and digits of a number that is written in groups of three; nil for any other text.
    private static func ungrouped(_ text: String) -> String? {
        for separator in [".", ",", " "] {
            let groups: [String] = split(text, at: separator)
            guard groups.count > 1, let first = Int(groups[0]), (1...999).contains(first.magnitude),
                groups.dropFirst().allSatisfy({ $0.utf8.count == 3 && isDigits($0) })
            else { continue }
            return groups.joined()
        }
        return nil
    }

    private static func split(_ text: String, at separators: String) -> [String] {
        Array(text.utf8).split(omittingEmptySubsequences: false) { separators.utf8.contains($0) }
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private static func isDigits(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    }
}
