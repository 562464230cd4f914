import Core
import Localization
import Records

/// One cell of a report's table.
package enum ReportCell: Equatable, Sendable {
    case empty
    /// Users' text or a code. It is never translated.
    case text(String)
    /// Users' text that becomes a link where the report is a page of a site.
    case link(String, to: String)
    /// Words of Kho's own, in the reader's language. `Message.word` finds an entry of the context `word`.
    case message(Message)
    /// A message about something that is overdue or wrong. It is emphasised.
    case alert(Message)
    case count(Int64)
    /// Thousandths, shown as a percentage.
    case permille(Int64)
    case day(CalendarDate)
    /// Milliseconds since 1970, shown as in Vietnam.
    case time(Int64)

    /// The day in Vietnam of a time in milliseconds since 1970.
    package static func day(at time: Int64) -> ReportCell { .day(CalendarDate(day: LocalDay(at: time).rawValue)) }

    /// A percentage that is 0 only for none and 100 only for all; empty if `whole` is 0.
    package static func share(_ part: Int64, of whole: Int64) -> ReportCell {
        guard whole > 0 else { return .empty }
        guard part > 0, part < whole else { return .permille(part > 0 ? 1_000 : 0) }
        return .permille(min(999, max(1, Int64((Double(part) / Double(whole) * 1_000).rounded()))))
    }

    /// A record's value. Numbers are text, since they may be years or codes.
    package init(_ value: Value) {
        switch value {
        case .null: self = .empty
        case .withheld: self = .message(.word("‹withheld›"))
        case .masked: self = .message(.word("‹masked›"))
        case .bool(let holds): self = .message(.word(holds ? "yes" : "no"))
        case .date(let day): self = .day(day)
        case .timestamp(let time): self = .time(time)
        case .list(let elements): self = .text(elements.joined(separator: "; "))
        case .int64, .double, .decimal, .string, .bytes: self = .text(value.text ?? "")
        }
    }

    /// The cell in the reader's notation, without escapes.
    package func text(in localization: Localization) -> String {
        switch self {
        case .empty: return ""
        case .text(let text), .link(let text, _): return text
        case .message(let message), .alert(let message): return localization.text(message)
        case .count(let count): return Self.number(count, localization)
        case .permille(let share): return localization.number("\(share / 10).\(share.magnitude % 10)") + "%"
        case .day(let day):
            guard localization.language != .english else { return day.text }
            return day.text.split(separator: "-").reversed().joined(separator: "/")
        case .time(let time):
            let day = LocalDay(at: time)
            let clock = TimestampText.write(time &- day.start).dropFirst(11).prefix(8)
            return Self.day(at: time).text(in: localization) + " " + clock
        }
    }

    /// The value of a count or a percentage.
    var number: Int64? {
        switch self {
        case .count(let number), .permille(let number): number
        default: nil
        }
    }

    /// Whether the cell is a number, day or time, which no line break divides.
    var isFigure: Bool {
        switch self {
        case .count, .permille, .day, .time: true
        case .empty, .text, .link, .message, .alert: false
        }
    }

    static func number(_ number: some BinaryInteger, _ localization: Localization) -> String {
        localization.number(Localization.grouped(number))
    }
}
