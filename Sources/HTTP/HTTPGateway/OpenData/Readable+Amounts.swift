import Localization
import Records

/// Separators between the thousands of an amount. A schema does not say which numbers are amounts, so a field's name
/// and title decide. A doubtful field counts as a code: an amount without separators is still right.
extension Readable {
    /// Digits from which a number has separators. With four it may be a year, whatever its field is called.
    private static let groupedDigitsMin: Int = 5

    /// Folded words and pairs of words that mark a field of codes. `^` is the start of a name, and `$` its end.
    private static let codeWords: Set<String> = [
        "ma", "stt", "mst", "cccd", "cmnd", "sdt", "dien thoai", "dinh danh", "can cuoc", "tai khoan", "thu tu",
        "so hieu", "so the", "so giay", "so dang", "so quyet", "so seri", "nam hoc", "^ thang", "^ ngay",
        "id", "code", "key", "serial", "phone", "fax", "zip", "postcode", "number $", "^ period",
    ]

    /// A value for reading: as `value(_:in:)`, but an amount is 1.250.000,5 in Vietnamese and 1,250,000.5 in English.
    /// Years and codes have no separators.
    package static func value(_ value: Value?, of field: FieldDefinition, in language: Language) -> String {
        let text = self.value(value, in: language)
        guard value?.kind?.isNumber == true else { return text }
        let whole = text.drop { $0 == "-" }.prefix(while: \.isNumber)
        guard whole.count >= groupedDigitsMin, !holdsCodes(field) else { return text }
        return "\(text[..<whole.startIndex])\(grouped(String(whole), in: language))\(text[whole.endIndex...])"
    }

    /// The text without its separators if its thousands are grouped as in the language; else nil.
    static func ungrouped(_ text: String, in language: Language) -> String? {
        let (separator, point): (Character, Character) = language == .english ? (",", ".") : (".", ",")
        let whole = text.drop { $0 == "-" }.prefix { $0 != point }
        let digits = String(whole.filter(\.isNumber))
        guard whole.contains(separator), whole.first != "0", grouped(digits, in: language) == whole else { return nil }
        return "\(text[..<whole.startIndex])\(digits)\(text[whole.endIndex...])"
    }

    private static func holdsCodes(_ field: FieldDefinition) -> Bool {
        [field.name, field.title].contains { name in
            let words = ["^"] + Fold.text(name).split(separator: " ").map(String.init) + ["$"]
            return zip(words, words.dropFirst()).contains {
                codeWords.contains($1) || codeWords.contains("\($0) \($1)")
            }
        }
    }
}

extension ValueKind {
    var isNumber: Bool { self == .int64 || self == .double || self == .decimal }
}
