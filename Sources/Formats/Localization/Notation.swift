import Core
import Glibc

/// Numbers, sizes, durations and times as a Vietnamese office writes them.
///
/// Nodes and lower modules write figures in one English form, which programs read too. Each function takes exactly that
/// form and returns nil for any other text, so versions, addresses and codes cannot be mistaken for it.
enum Notation {
    /// `1234`, `1,234` and `1234.5` become `1.234`, `1.234` and `1.234,5`.
    static func number(_ text: String) -> String? {
        let sign = text.utf8.first == UInt8(ascii: "-") ? "-" : ""
        let parts = split(text.utf8.dropFirst(sign.utf8.count), at: ".")
        let groups = split(parts[0].utf8, at: ",")
        guard parts.count <= 2, (groups + parts.dropFirst()).allSatisfy(isDigits),
            parts[0] == "0" || !parts[0].hasPrefix("0"),
            groups.count == 1 || groups[0].count <= 3 && groups.dropFirst().allSatisfy({ $0.count == 3 })
        else { return nil }
        let digits = Array(groups.joined())
        let whole = digits.indices.map { $0 > 0 && (digits.count - $0) % 3 == 0 ? ".\(digits[$0])" : "\(digits[$0])" }
        return sign + ([whole.joined()] + parts.dropFirst()).joined(separator: ",")
    }

    /// Rewrites a number only if it already has thousands separators.
    static func groupedNumber(_ text: String) -> String? { text.utf8.contains(UInt8(ascii: ",")) ? number(text) : nil }

    /// A figure with its unit: `2.1 GiB`, `1,500/s` and `2h 03m` become `2,1 GiB`, `1.500/giây` and `2 giờ 3 phút`.
    static func measure(_ text: String) -> String? {
        if text.hasSuffix("/s"), let rate = number(String(text.dropLast(2))) { return rate + "/giây" }
        let words = split(text.utf8, at: " ")
        guard words.count == 2 else { return nil }
        if let first = duration(words[0]), let second = duration(words[1]) { return first + " " + second }
        guard let number = number(words[0]), let unit = units[words[1]] else { return nil }
        return number + " " + unit
    }

    /// `90s` becomes `90 giây`.
    static func duration(_ text: String) -> String? {
        let digits = String(text.prefix { $0.isASCII && $0.isNumber })
        guard let count = UInt64(digits), let unit = durationUnits[String(text.dropFirst(digits.count))] else {
            return nil
        }
        return number(String(count)).map { $0 + " " + unit }
    }

    /// `2026-12-31` becomes `31/12/2026`.
    static func date(_ text: String) -> String? {
        let parts = split(text.utf8, at: "-")
        guard parts.map(\.utf8.count) == [4, 2, 2], parts.allSatisfy(isDigits) else { return nil }
        return parts.reversed().joined(separator: "/")
    }

    /// `2026-12-31T18:00:00Z` becomes `01/01/2027 01:00:00`, the time in Vietnam. Milliseconds are left out.
    static func time(_ text: String) -> String? {
        guard let (day, clock) = inVietnam(text) else { return nil }
        return date(day).map { "\($0) \(clock)" }
    }

    /// The same moment in full, as options read it back: `2027-01-01T01:00:00+07:00` in English, and
    /// `01/01/2027 01:00:00+07:00` in Vietnamese.
    static func timeWithOffset(_ text: String, in language: Language) -> String? {
        guard let (day, clock) = inVietnam(text) else { return nil }
        let rest = "\(clock)\(text.dropFirst(19).dropLast())\(offset)"
        return language == .english ? "\(day)T\(rest)" : date(day).map { "\($0) \(rest)" }
    }

    /// The day and the time of day in Vietnam; nil also where these are after the year 9999.
    private static func inVietnam(_ text: String) -> (day: String, clock: String)? {
        guard text.utf8.last == UInt8(ascii: "Z") else { return nil }
        let form = String(decoding: text.utf8.map { (0x30...0x39).contains($0) ? 0x30 : $0 }, as: UTF8.self)
        guard form == "0000-00-00T00:00:00Z" || form == "0000-00-00T00:00:00.000Z" else { return nil }
        let parts = text.split { !$0.isNumber }.compactMap { Int32($0) }
        var time = tm()
        (time.tm_year, time.tm_mon, time.tm_mday) = (parts[0] - 1_900, parts[1] - 1, parts[2])
        (time.tm_hour, time.tm_min, time.tm_sec) = (parts[3] + hoursAheadOfUTC, parts[4], parts[5])
        // Carries the hours over into day, month and year.
        _ = timegm(&time)
        let year = time.tm_year + 1_900
        guard (0...9_999).contains(year) else { return nil }
        return (
            "\(two(year / 100))\(two(year % 100))-\(two(time.tm_mon + 1))-\(two(time.tm_mday))",
            "\(two(time.tm_hour)):\(two(time.tm_min)):\(two(time.tm_sec))"
        )
    }

    private static func two(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }

    /// The end of a term of whole days: `2027-12-31T17:00:00Z`, a midnight in Vietnam, becomes `hết 31/12/2027`.
    static func lastDay(_ text: String) -> String? {
        let midnight = "T\(24 - hoursAheadOfUTC):00:00Z"
        return text.hasSuffix(midnight) ? date(String(text.dropLast(midnight.count))).map { "hết " + $0 } : nil
    }

    /// Whether a text with letters may be a figure.
    static func isFigure(_ text: String) -> Bool { (time(text) ?? measure(text) ?? duration(text)) != nil }

    private static let hoursAheadOfUTC: Int32 = Int32(LocalDay.zoneMilliseconds / 3_600_000)
    /// `+07:00`
    static let offset: String = "+\(two(hoursAheadOfUTC)):00"

    private static let durationUnits = ["ms": "ms", "s": "giây", "m": "phút", "h": "giờ", "d": "ngày"]

    private static let units: [String: String] = {
        var units = ["s": "giây", "ms": "ms", "µs": "µs", "%": "%"]
        for size in ["B", "KiB", "MiB", "GiB", "TiB"] {
            units[size] = size
            units[size + "/s"] = size + "/giây"
        }
        return units
    }()

    private static func isDigits(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }

    /// Splits the bytes into at least one part.
    private static func split(_ bytes: some Collection<UInt8>, at separator: Unicode.Scalar) -> [String] {
        bytes.split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
