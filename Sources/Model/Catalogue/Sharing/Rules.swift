import Core
import Records

/// The deadlines of the regulation, and what the province publishes. A cluster has at most one; none changes a right.
package struct Rules: Equatable, Sendable {
    /// A page that anonymous callers get.
    package enum Publication: String, Sendable, CaseIterable {
        case catalogue, statistics
    }

    package var id: RulesID
    package var code: String
    /// The period between two reviews of a dataset's entry.
    package var review: Period?
    /// The period between two renewals of a dataset's records, by class. Look up only: its order differs from node to
    /// node.
    package var renew: [DatasetClass: Period] = [:]
    /// The period from a proposal to its answer.
    package var answer: Period?
    /// The period from the announcement of a pause to its beginning.
    package var notice: Period?
    /// Days off beside Saturdays and Sundays, ascending.
    package var holidays: [LocalDay] = []
    /// The published pages, in the order of `Publication.allCases`.
    package var publish: [Publication] = []
    /// Codes of the agencies that public statistics and a person's answer do not name, ascending.
    package var unnamed: [String] = []

    package func isUnnamed(agency code: String) -> Bool { unnamed.contains { $0.utf8.elementsEqual(code.utf8) } }

    /// The last day of a period that begins after `day`. A duty is overdue from the day after it.
    ///
    /// Months end on the same day of the month, or on the last day of a shorter month. Only working days skip days off.
    package func day(_ period: Period, after day: LocalDay) -> LocalDay {
        switch period.unit {
        case .days: return LocalDay(rawValue: day.rawValue + Int32(period.count))
        case .months: return Self.day(months: period.count, after: day)
        case .years: return Self.day(months: 12 * period.count, after: day)
        case .workingDays:
            let holidays = Set(holidays)
            var (day, left) = (day, period.count)
            while left > 0 {
                day = LocalDay(rawValue: day.rawValue + 1)
                // 1970-01-01 was a Thursday, so 2 and 3 are Saturday and Sunday.
                let weekday = (day.rawValue % 7 + 7) % 7
                if weekday != 2, weekday != 3, !holidays.contains(day) { left -= 1 }
            }
            return day
        }
    }

    /// The last day on which a dataset that was renewed on `day` is current: the earlier of `renew` and its frequency.
    /// Nil if neither gives a period.
    package func renewalDay(of dataset: Dataset, after day: LocalDay) -> LocalDay? {
        let periods = [renew[dataset.sharing], dataset.about?.frequency.flatMap { Period($0) }]
        return periods.compactMap { $0 }.map { self.day($0, after: day) }.min()
    }

    /// The first day on which a pause may begin that is announced at this time; nil without `notice`.
    package func firstDayOfPause(announcedAt time: LogTime) -> LocalDay? {
        notice.map { LocalDay(rawValue: day($0, after: LocalDay(at: time.milliseconds)).rawValue + 1) }
    }

    private static func day(months: Int, after day: LocalDay) -> LocalDay {
        let start = CalendarDate(day: day.rawValue).components
        let (year, month) = (start.year * 12 + start.month - 1 + months).quotientAndRemainder(dividingBy: 12)
        for last in (1...start.day).reversed() {
            if let date = CalendarDate(year: year, month: month + 1, day: last) { return LocalDay(rawValue: date.day) }
        }
        // After the year 9999.
        return LocalDay(rawValue: day.rawValue + Int32(31 * months))
    }
}

/// A length of time as the regulation gives it: `12 months`, `2 working days`.
package struct Period: Equatable, Sendable {
    package enum Unit: String, Sendable, CaseIterable {
        case days = "day"
        case workingDays = "working day"
        case months = "month"
        case years = "year"
    }

    /// The number of units, 1 to `Limits.periodUnits`.
    package let count: Int
    package let unit: Unit

    package init(_ count: Int, _ unit: Unit) { (self.count, self.unit) = (count, unit) }

    /// Parses a number and a unit, in the singular or the plural; nil for anything else.
    package init?(text: String) {
        let digits = text.utf8.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        let rest = text.utf8.dropFirst(digits.count)
        let unit = Unit.allCases.first {
            rest.elementsEqual(" \($0.rawValue)".utf8) || rest.elementsEqual(" \($0.rawValue)s".utf8)
        }
        guard let unit, let count = Int(String(decoding: digits, as: UTF8.self)),
            (1...Limits.periodUnits).contains(count)
        else { return nil }
        self.init(count, unit)
    }

    /// The period of a frequency; nil for a frequency that promises no day.
    package init?(_ frequency: AboutDataset.Frequency) {
        switch frequency {
        case .daily: self.init(1, .days)
        case .weekly: self.init(7, .days)
        case .monthly: self.init(1, .months)
        case .quarterly: self.init(3, .months)
        case .semiannual: self.init(6, .months)
        case .annual: self.init(1, .years)
        case .continuous, .irregular, .never: return nil
        }
    }

    package var text: String { "\(count) \(unit.rawValue)\(count == 1 ? "" : "s")" }
}
