import Core
import Localization
import Records

/// The pages' own texts. Their Vietnamese is in `vi.po`, with the context `web`.
package struct Words: Sendable {
    package let language: Language

    package static func of(_ language: Language) -> Words { Words(language: language) }

    package func say(_ message: Message) -> String { message.webText(in: language) }
    package func number(_ number: UInt64) -> String { Readable.number(number, in: language) }

    var skip: String { say("Skip to the main content") }
    var home: String { say("Home") }
    var search: String { say("Search datasets") }
    var searchHint: String { say("With or without tone marks.") }
    var searchButton: String { say("Search") }
    var datasets: String { say("Datasets") }
    var noneFound: String { say("No dataset matches") }
    var showAll: String { say("Show all") }
    var noneYet: String { say("There is no open dataset yet.") }
    var publisher: String { say("Publisher") }
    var records: String { say("Records") }
    var changed: String { say("Last change") }
    var licence: String { say("Licence") }
    var noLicence: String { say("The publisher has not stated a licence.") }
    var frequency: String { say("Updated") }
    var contact: String { say("Contact") }
    var keywords: String { say("Keywords") }
    var download: String { say("Download") }
    var downloadHint: String { say("The whole dataset, always as it is now.") }
    var excelHint: String { say("opens in Excel and LibreOffice") }
    var csvHint: String { say("for programs that process data") }
    var jsonHint: String { say("a record a line") }
    var commandHint: String { say("Or from a command line:") }
    var fields: String { say("Fields") }
    var field: String { say("Field") }
    var meaning: String { say("Meaning") }
    var kind: String { say("Type") }
    var codeList: String { say("codes of") }
    var key: String { say("the record's key") }
    var firstRecords: String { say("First records") }
    var notFound: String { say("Page not found") }
    var notFoundText: String { say("The address is wrong, or the data is no longer public.") }
    var unavailable: String { say("The data cannot be read at the moment") }
    var unavailableText: String { say("Please try again in some minutes.") }
    var otherLanguage: String { language.other.ownName }
    var machines: String { say("Catalogue for programs") }
    var yes: String { say("yes") }
    var no: String { say("no") }
    var noRecords: String { say("There are no records yet.") }
    var agency: String { say("Agency") }
    var dataset: String { say("Dataset") }
    var trail: String { say("Breadcrumb") }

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
    static func number(_ number: UInt64, in language: Language) -> String {
        grouped(String(number), by: language == .english ? "," : ".")
    }

    private static func grouped(_ digits: String, by sign: String) -> String {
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

    /// A value of a table.
    package static func value(_ value: Value?, in language: Language) -> String {
        switch value {
        case nil, .null?, .withheld?, .masked?: return ""
        case let .bool(value)?: return value ? Words.of(language).yes : Words.of(language).no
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
