import Core
import Localization
import Records

/// The pages' own texts. Their Vietnamese is in `vi.po`, with the context `web`.
package struct Words: Sendable {
    package let language: Language

    package static func of(_ language: Language) -> Words { Words(language: language) }

    package func say(_ message: Message) -> String { message.webText(in: language) }
    package func number(_ number: UInt64) -> String { Readable.number(number, in: language) }

    var otherLanguage: String { language.other.ownName }

    func datasets(_ count: Int) -> String {
        let total: String = number(UInt64(count))
        return count == 1 ? say("\(total) dataset") : say("\(total) datasets")
    }

    package func name(of kind: ValueKind) -> String {
        switch kind {
        case .bool: say("yes or no")
        case .int64: say("whole number")
        case .double, .decimal: say("number")
        case .date: say("date")
        case .timestamp: say("time")
        case .string: say("text")
        case .bytes: say("binary data")
        case .list: say("list")
        }
    }

    /// The usual name of the licence at this address, or else the site that has its text.
    func name(ofLicence address: String) -> String {
        let parts: [String] =
            address.lowercased().split(separator: "/").dropFirst().map { String($0) } + ["", "", "", ""]
        let host = String(parts[0].trimmingPrefix("www."))
        switch (host, parts[1], parts[2]) {
        case ("creativecommons.org", "publicdomain", "zero"): return "Creative Commons CC0 \(parts[3])"
        case ("creativecommons.org", "licenses", let kind) where kind.hasPrefix("by"):
            return "Creative Commons CC \(kind.uppercased()) \(parts[3])"
        case ("opendatacommons.org", "licenses", "odbl"): return "Open Data Commons ODbL"
        case ("opendatacommons.org", "licenses", "by"): return "Open Data Commons ODC-By"
        case ("opendatacommons.org", "licenses", "pddl"): return "Open Data Commons PDDL"
        default: return say("Terms of use at \(host)")
        }
    }

    package func name(of frequency: AboutDataset.Frequency) -> String {
        switch frequency {
        case .continuous: say("continuously")
        case .daily: say("daily")
        case .weekly: say("weekly")
        case .monthly: say("monthly")
        case .quarterly: say("quarterly")
        case .semiannual: say("twice a year")
        case .annual: say("yearly")
        case .irregular: say("when something changes")
        case .never: say("no longer")
        }
    }
}

/// Values as people of a language write them.
package enum Readable {
    /// The number with groups of three digits: 28.444 in Vietnamese, 28,444 in English.
    static func number(_ number: UInt64, in language: Language) -> String { grouped(String(number), in: language) }

    static func grouped(_ digits: String, in language: Language) -> String {
        let sign = language == .english ? "," : "."
        var out = ""
        let count = digits.utf8.count
        for (index, digit) in digits.enumerated() {
            if index > 0, (count - index) % 3 == 0 { out += sign }
            out.append(digit)
        }
        return out
    }

    /// The time in Vietnam (UTC+7), to the minute.
    package static func time(_ milliseconds: Int64, in language: Language) -> String {
        let local = milliseconds + LocalDay.zoneMilliseconds
        let day = local.flooredDivision(by: 86_400_000)
        let minutes = (local - day * 86_400_000) / 60_000
        let clock = "\(minutes / 600)\(minutes / 60 % 10):\(minutes % 60 / 10)\(minutes % 10)"
        return date(CalendarDate(day: Int32(clamping: day)), in: language) + " " + clock
    }

    /// The date: 31/12/2026 in Vietnamese, 2026-12-31 in English.
    package static func date(_ date: CalendarDate, in language: Language) -> String {
        let text = date.text
        let parts = text.split(separator: "-")
        guard language == .vietnamese, parts.count == 3 else { return text }
        return "\(parts[2])/\(parts[1])/\(parts[0])"
    }

    /// The day, as `date` writes it.
    static func day(_ day: LocalDay, in language: Language) -> String {
        date(CalendarDate(day: day.rawValue), in: language)
    }

    /// A value whose number has no separators between thousands.
    package static func value(_ value: Value?, in language: Language) -> String {
        switch value {
        case nil, .null?, .withheld?, .masked?: return ""
        case let .bool(value)?: return value ? Words.of(language).say("yes") : Words.of(language).say("no")
        case let .date(date)?: return self.date(date, in: language)
        case let .timestamp(time)?: return self.time(time, in: language)
        case let .list(elements)?: return elements.joined(separator: ", ")
        case let .decimal(number)?: return decimal(number.text, in: language)
        case let .double(number)?: return decimal("\(number)", in: language)
        case let value?: return value.text ?? ""
        }
    }

    private static func decimal(_ text: String, in language: Language) -> String {
        language == .english ? text : String(text.map { $0 == "." ? "," : $0 })
    }
}

extension Int64 {
    fileprivate func flooredDivision(by divisor: Int64) -> Int64 {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? quotient - 1 : quotient
    }
}
