import Core
import Records

/// A month in Vietnam, from 1970 to 9998.
struct CalendarMonth: Hashable, Comparable {
    /// Months since the beginning of the year 0.
    private let ordinal: Int

    private init(ordinal: Int) { self.ordinal = ordinal }

    /// Parses `2026-11`; nil for anything else.
    init?(text: String) {
        guard let date = CalendarDate(text: text + "-01")?.components, (1970...9998).contains(date.year) else {
            return nil
        }
        ordinal = date.year * 12 + date.month - 1
    }

    init(at time: LogTime) {
        let date = CalendarDate(day: LocalDay(at: time.milliseconds).rawValue).components
        ordinal = date.year * 12 + date.month - 1
    }

    var year: Int { ordinal / 12 }
    /// The month of the year, 1 to 12.
    var number: Int { ordinal % 12 + 1 }
    var text: String { "\(year)-\(number < 10 ? "0" : "")\(number)" }

    /// The month's times, from its first moment to that of the next month.
    var times: Range<LogTime> { start..<adding(1).start }

    private var start: LogTime {
        LogTime(milliseconds: LocalDay(rawValue: CalendarDate(year: year, month: number, day: 1)?.day ?? .max).start)
    }

    func adding(_ months: Int) -> CalendarMonth { CalendarMonth(ordinal: ordinal + months) }

    /// So many months that end with this one, the oldest first.
    func last(_ count: Int) -> [CalendarMonth] { (1 - count...0).map(adding) }

    static func < (a: CalendarMonth, b: CalendarMonth) -> Bool { a.ordinal < b.ordinal }
}

extension LocalDay {
    /// The day as `2026-11-30`.
    var dateText: String { CalendarDate(day: rawValue).text }
}
