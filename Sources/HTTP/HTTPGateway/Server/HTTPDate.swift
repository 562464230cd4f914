import Core
import Glibc
import Synchronization

/// The header field `Date` (RFC 9110, 5.6.7), made once a second.
enum HTTPDate {
    private static let last = Mutex<(second: Int64, text: String)>((-1, ""))

    static func now() -> String {
        let second = WallClock.now() / 1_000
        return last.withLock { last in
            if last.second != second { last = (second, text(second: second)) }
            return last.text
        }
    }

    /// The time in the form `Thu, 24 Dec 2026 08:00:00 GMT`.
    static func text(second: Int64) -> String {
        var time = time_t(second)
        var parts = tm()
        gmtime_r(&time, &parts)
        var bytes = [CChar](repeating: 0, count: 64)
        let length = strftime(&bytes, bytes.count, "%a, %d %b %Y %T GMT", &parts)
        return String(decoding: bytes.prefix(length).map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
