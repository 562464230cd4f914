import Records
import Tabular

/// In which order a date has its parts.
package enum DateOrder: String, Sendable, CaseIterable {
    case ymd, dmy, mdy
}

/// Three numbers that can be a day: `2026-04-03`, `3/4/2026`, `03.04.26`, `20260403`.
struct DayText {
    private var parts: (Int, Int, Int)
    /// Digits of each part.
    private var widths: (Int, Int, Int)

    /// Whether a part has a zero in front, as people write days and not as American spreadsheets do.
    private(set) var hasLeadingZero: Bool

    /// Parses a day; nil if the text does not begin with one.
    init?(_ cursor: inout TextCursor) {
        let first = cursor.digits()
        if first.count == 8, first.value > 1_800_00_00, first.value < 2_200_00_00 {
            (parts, widths) = ((first.value / 10_000, first.value / 100 % 100, first.value % 100), (4, 2, 2))
            hasLeadingZero = false
            return
        }
        guard (1...4).contains(first.count),
            let mark = [UInt8(ascii: "/"), UInt8(ascii: "-"), UInt8(ascii: ".")].first(where: { cursor.take($0) })
        else { return nil }
        let second = cursor.digits()
        guard (1...2).contains(second.count), cursor.take(mark) else { return nil }
        let third = cursor.digits()
        guard (1...4).contains(third.count), first.count != 3, third.count != 3 else { return nil }
        parts = (first.value, second.value, third.value)
        widths = (first.count, second.count, third.count)
        hasLeadingZero =
            first.count == 2 && first.value < 10 || second.count == 2 && second.value < 10
            || third.count == 2 && third.value < 10
    }

    /// Whether there is a day or month of one digit, without a zero in front.
    var hasBareDigit: Bool { widths.0 == 1 || widths.1 == 1 }

    /// The year has two digits only, or it cannot be seen which part it is.
    var hasShortYear: Bool { widths.0 < 4 && widths.2 < 4 }

    /// The day if the parts are in this order, or the year appears in front with four digits; nil if there is none, or
    /// the year has two digits. With `shortYears` such a year is taken as Excel does: 00 to 29 are after 2000.
    func date(_ order: DateOrder, shortYears: Bool = false) -> CalendarDate? {
        func year(_ value: Int, _ width: Int) -> Int? {
            if width == 4 { return value }
            return shortYears && width == 2 ? value + (value < 30 ? 2_000 : 1_900) : nil
        }
        switch widths.0 == 4 ? .ymd : order {
        case .ymd:
            guard widths.2 <= 2 else { return nil }
            return year(parts.0, widths.0).flatMap { CalendarDate(year: $0, month: parts.1, day: parts.2) }
        case .dmy, .mdy:
            guard widths.0 <= 2, let year = year(parts.2, widths.2) else { return nil }
            let (day, month) = order == .dmy ? (parts.0, parts.1) : (parts.1, parts.0)
            return CalendarDate(year: year, month: month, day: day)
        }
    }
}

/// A time of day after a date, perhaps with its offset from UTC.
struct DayTimeText {
    private(set) var milliseconds = 0
    /// The offset, in minutes east of UTC; nil if the text does not say.
    private(set) var offset: Int?
    /// Digits below a millisecond that are not zero were left out.
    private(set) var isRounded = false
    /// Whether the time has `AM`, `PM`, or `SA`, `CH` as in Vietnamese.
    private(set) var hasHalfDay = false

    /// Nil if the rest of the text is no time of day.
    init?(_ cursor: inout TextCursor) {
        let hour = cursor.digits()
        guard (1...2).contains(hour.count), cursor.take(UInt8(ascii: ":")) else { return nil }
        let minute = cursor.digits()
        var second = (count: 2, value: 0)
        if cursor.take(UInt8(ascii: ":")) { second = cursor.digits() }
        guard minute.count == 2, second.count == 2, minute.value < 60, second.value < 60 else { return nil }
        var hours = hour.value
        if cursor.take(UInt8(ascii: ".")) || cursor.take(UInt8(ascii: ",")) {
            guard let fraction = fraction(&cursor) else { return nil }
            milliseconds = fraction
        }
        cursor.skipBlanks()
        if let isAfternoon = Self.isAfternoon(&cursor) {
            guard (1...12).contains(hours) else { return nil }
            hasHalfDay = true
            hours = hours % 12 + (isAfternoon ? 12 : 0)
            cursor.skipBlanks()
        }
        guard hours < 24, let offset = Self.offset(&cursor) else { return nil }
        self.offset = offset
        milliseconds += ((hours * 60 + minute.value) * 60 + second.value) * 1_000
    }

    private mutating func fraction(_ cursor: inout TextCursor) -> Int? {
        let start = cursor.position
        let count = cursor.digits().count
        guard (1...12).contains(count) else { return nil }
        let digits = cursor.text[start..<cursor.position].map { Int($0 - UInt8(ascii: "0")) }
        isRounded = digits.dropFirst(3).contains { $0 > 0 }
        return (0..<3).reduce(0) { $0 * 10 + ($1 < count ? digits[$1] : 0) }
    }

    private static func isAfternoon(_ cursor: inout TextCursor) -> Bool? {
        for word in ["AM", "am", "SA", "sa"] as [StaticString] where cursor.take(word) { return false }
        for word in ["PM", "pm", "CH", "ch"] as [StaticString] where cursor.take(word) { return true }
        return nil
    }

    /// Parses an offset. The inner value is nil if there is none, the outer one if it is malformed.
    static func offset(_ cursor: inout TextCursor) -> Int?? {
        if cursor.isAtEnd { return .some(nil) }
        if cursor.take(UInt8(ascii: "Z")) || cursor.take("UTC") || cursor.take("GMT"), cursor.isAtEnd { return 0 }
        let isWest = cursor.take(UInt8(ascii: "-")) || cursor.take("\u{2212}")
        guard isWest || cursor.take(UInt8(ascii: "+")) else { return nil }
        let first = cursor.digits()
        var (hours, minutes) = first.count == 4 ? (first.value / 100, first.value % 100) : (first.value, 0)
        guard [1, 2, 4].contains(first.count) else { return nil }
        if first.count < 4, cursor.take(UInt8(ascii: ":")) {
            let second = cursor.digits()
            guard second.count == 2 else { return nil }
            minutes = second.value
        }
        guard cursor.isAtEnd, hours <= 18, minutes < 60 else { return nil }
        hours = hours * 60 + minutes
        return isWest ? -hours : hours
    }
}

/// A day with a time, or without.
struct MomentText {
    let day: DayText
    let time: DayTimeText?

    /// Parses a day with an optional time, or returns nil. Spaces, a `T` or a comma separate them. The time may come
    /// first.
    init?(_ text: UnsafeRawBufferPointer) {
        if text.count > 2, text[1] == UInt8(ascii: ":") || text[2] == UInt8(ascii: ":") {
            guard let parts = Self.timeAndDay(text) else { return nil }
            time = parts.0
            day = parts.1
            return
        }
        var cursor = TextCursor(text)
        guard let day = DayText(&cursor) else { return nil }
        self.day = day
        if cursor.isAtEnd {
            time = nil
            return
        }
        let start = cursor.position
        _ = cursor.take(UInt8(ascii: ",")) || cursor.take(UInt8(ascii: "T")) || cursor.take(UInt8(ascii: "t"))
        cursor.skipBlanks()
        guard cursor.position > start, let time = DayTimeText(&cursor) else { return nil }
        self.time = time
    }

    /// Parses `08:00 31/12/2024`, also with a comma, a dash or `ngày` before the day.
    private static func timeAndDay(_ text: UnsafeRawBufferPointer) -> (DayTimeText, DayText)? {
        guard let blank = text.lastIndex(of: 0x20) else { return nil }
        var before = UnsafeRawBufferPointer(rebasing: text[..<blank]).trimmed
        for word in ["ngày", "-", ","] where before.suffix(word.utf8.count).elementsEqual(word.utf8) {
            before = UnsafeRawBufferPointer(rebasing: before.dropLast(word.utf8.count)).trimmed
        }
        var first = TextCursor(before)
        var second = TextCursor(UnsafeRawBufferPointer(rebasing: text[(blank + 1)...]))
        guard let time = DayTimeText(&first), let day = DayText(&second), second.isAtEnd else { return nil }
        return (time, day)
    }
}

/// An offset from UTC as it appears after a time.
package enum ZoneText {
    /// Minutes east of UTC of `+07:00`, `+7` or `Z`; nil for anything else.
    package static func minutes(_ text: String) -> Int? {
        Array(text.utf8).withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            return DayTimeText.offset(&cursor)?.flatMap { $0 }
        }
    }
}
