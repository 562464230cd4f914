import Core
import Localization
import Records

/// The value of an option that takes a day or a moment.
package enum TimeOption: Equatable, Sendable {
    /// A day in Vietnam: `2027-03-01`, `01/03/2027` or `1/3/2027`.
    case day(CalendarDate)
    /// Milliseconds since 1970: `2027-03-01T01:30:00Z`, `2027-03-01T08:30:00+07:00` or `01/03/2027 08:30`. Seconds and
    /// zone may be left out; the zone is then Vietnam's.
    case moment(Int64)
    /// Milliseconds before now: `30m`, `12h` or `7d`.
    case age(Int64)
    /// A text that has the form of a day, but is not in the calendar: `31/02/2027`.
    case impossibleDay(String)
    case malformed

    /// Parses what was typed.
    package init(_ text: String) {
        let units: [Character?: Int64] = ["m": 60_000, "h": 3_600_000, "d": 86_400_000]
        let day: String = String(text.prefix { $0 != "T" && $0 != " " })
        if let date = CalendarDate(text: Self.yearFirst(text)) {
            self = .day(date)
        } else if let moment = TimestampText.parse(withOffset: Self.completed(text)) {
            self = .moment(moment)
        } else if let unit = units[text.last], let count = UInt16(text.dropLast()) {
            self = .age(Int64(count) * unit)
        } else {
            self = Self.isImpossible(Self.yearFirst(day)) ? .impossibleDay(day) : .malformed
        }
    }

    /// A bound of a search in milliseconds since 1970. Throws a usage error that names the option.
    ///
    /// - Parameter isEnd: the result is the first millisecond after the day or moment, which is thus included.
    package static func moment(
        _ text: String?, of option: String, isEnd: Bool, now: Int64 = WallClock.now()
    ) throws(CommandError) -> Int64? {
        guard let text else { return nil }
        switch TimeOption(text) {
        case .day(let date): return isEnd ? LocalDay(rawValue: date.day).end : LocalDay(rawValue: date.day).start
        case .moment(let moment): return isEnd ? moment + 1 : moment
        case .age(let age): return now - age
        case .impossibleDay(let day): throw .usage(noSuchDay(day, of: option))
        case .malformed:
            throw .usage(
                "\(option) must be a time such as 2026-12-01, 1/12/2026, '2026-12-01 08:30' or 7d, not \"\(text)\"")
        }
    }

    /// A time in a sentence, from milliseconds since 1970.
    package static func phrase(_ time: Int64) -> Message { "the moment \(TimestampText.write(time))" }

    /// Says on the standard error how an option was read, so that a wrong zone or day shows at once.
    package static func tell(_ option: String, isReadAs reading: Message) {
        StandardStreams.note("\(option) is read as \(reading)")
    }

    /// The same for this day or moment.
    ///
    /// - Parameter isEnd: a day is included.
    package func tell(as option: String, isEnd: Bool) {
        switch self {
        case .day(let date):
            let day = LocalDay(rawValue: date.day)
            Self.tell(option, isReadAs: Self.phrase(isEnd ? day.end - 1 : day.start))
        case .moment(let time): Self.tell(option, isReadAs: Self.phrase(time))
        case .age, .impossibleDay, .malformed: break
        }
    }

    /// The day or moment as a catalogue document has it. Any other text is left for the node to refuse.
    ///
    /// A day that does not exist throws, with the exit status of a node's refusal.
    package static func catalogueText(_ text: String?, of option: String) throws(CommandError) -> String? {
        guard let text else { return nil }
        switch TimeOption(text) {
        case .day(let date): return date.text
        case .moment(let moment): return TimestampText.write(moment)
        case .impossibleDay(let day): throw .badData(noSuchDay(day, of: option))
        case .age, .malformed: return text
        }
    }

    private static func noSuchDay(_ day: String, of option: String) -> Message {
        "\(option): the day \"\(day)\" does not exist"
    }

    /// Turns `1/3/2027` into `2027-03-01`. A text that does not end with a year is unchanged.
    private static func yearFirst(_ text: String) -> String {
        let parts: [Substring] = text.split(separator: "/")
        guard parts.last?.count == 4 else { return text }
        return parts.reversed().map { $0.count == 1 ? "0\($0)" : "\($0)" }.joined(separator: "-")
    }

    /// Turns `28/12/2026 9:01` into `2026-12-28T09:01:00+07:00`. A text without a time of day is unchanged.
    private static func completed(_ text: String) -> String {
        let form = #/([0-9/-]+)[T ]([0-9]{1,2})(:[0-9]{2})(:[0-9.]+)? ?(?:(Z|UTC)|([+-][0-9]{2})(?::?([0-9]{2}))?)?/#
        // Reports name Vietnam's zone so.
        let bare = text.replacing(" (UTC+7)", with: "+07")
        guard let (_, day, hour, minute, second, utc, hours, minutes) = bare.wholeMatch(of: form)?.output else {
            return text
        }
        let zone = utc != nil ? "Z" : "\(hours ?? "+07"):\(minutes ?? "00")"
        return "\(yearFirst(String(day)))T\(("0" + hour).suffix(2))\(minute)\(second ?? ":00")\(zone)"
    }

    private static func isImpossible(_ day: String) -> Bool {
        let form: [UInt8] = day.utf8.map { (0x30...0x39).contains($0) ? 0x30 : $0 }
        return form.elementsEqual("0000-00-00".utf8) && CalendarDate(text: day) == nil
    }
}
