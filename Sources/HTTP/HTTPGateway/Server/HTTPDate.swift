import Core
import Records
import Synchronization

/// The header field `Date` (RFC 9110, 5.6.7), made once a second.
enum HTTPDate {
    private static let last = Mutex<(second: Int64, text: String)>((-1, ""))
    private static let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]
    private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]

    static func now() -> String {
        let second = WallClock.now() / 1_000
        return last.withLock { last in
            if last.second != second { last = (second, text(milliseconds: second * 1_000)) }
            return last.text
        }
    }

    /// The time in the form `Thu, 24 Dec 2026 08:00:00 GMT`.
    static func text(milliseconds: Int64) -> String {
        let iso = Array(TimestampText.write(milliseconds).utf8)
        let day = CalendarDate(day: Int32(clamping: milliseconds / 86_400_000))
        func part(_ range: Range<Int>) -> String { String(decoding: iso[range], as: UTF8.self) }
        return
            "\(days[Int(day.day % 7)]), \(part(8..<10)) \(months[day.components.month - 1]) \(part(0..<4)) \(part(11..<19)) GMT"
    }
}
