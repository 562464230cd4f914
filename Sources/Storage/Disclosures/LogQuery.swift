import Core
import Records

/// What a search of the log asks for. A line must meet every part.
package struct LogQuery: Sendable {
    package var person: String?
    package var dataset: String?
    package var key: String?
    /// `agency` or `agency/system`.
    package var consumer: String?
    package var agreement: String?
    package var id: UInt64?
    package var days = LocalDay(rawValue: .min)...LocalDay(rawValue: .max)

    package init() {}

    /// A key or a number as it is compared: without white space and invisible marks at its ends.
    package static func bare(_ text: String) -> String {
        func isBlank(_ scalar: Unicode.Scalar) -> Bool {
            scalar.value <= 0x20 || scalar.properties.isWhitespace || [0x200B, 0x2060, 0xFEFF].contains(scalar.value)
        }
        var rest = text.unicodeScalars.drop(while: isBlank)
        while let last = rest.last, isBlank(last) { rest.removeLast() }
        return String(rest)
    }

    /// The line that records this search.
    package func line(by principal: String) -> DisclosureLine {
        var line = DisclosureLine(.searched, principal: principal)
        line.dataset = dataset ?? ""
        if let key { line.keys.append(TextRules.normalised(key)) }
        if let person { line.persons.append(TextRules.normalised(person)) }
        func text(_ day: LocalDay) -> String? {
            day.rawValue == .min || day.rawValue == .max ? nil : CalendarDate(day: day.rawValue).text
        }
        let options: [(String, String?)] = [
            ("consumer", consumer), ("agreement", agreement), ("id", id.map { Hex.encode($0) }),
            ("since", text(days.lowerBound)), ("until", text(days.upperBound)),
        ]
        line.selection = options.compactMap { name, value in value.map { .init(name, $0) } }
        return line
    }
}
