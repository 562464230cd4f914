/// A day of the calendar in Vietnam (UTC+7), counted from 1970-01-01.
package struct LocalDay: Hashable, Comparable, Sendable {
    package let rawValue: Int32

    private static let milliseconds: Int64 = 86_400_000
    /// How far clocks in Vietnam are ahead of UTC. The country has one time zone and no summer time.
    package static let zoneMilliseconds: Int64 = 7 * 3_600_000

    package init(rawValue: Int32) { self.rawValue = rawValue }

    /// The day of a time in milliseconds since 1970.
    package init(at time: Int64) {
        let (day, rest) = (time &+ Self.zoneMilliseconds).quotientAndRemainder(dividingBy: Self.milliseconds)
        rawValue = Int32(clamping: rest < 0 ? day - 1 : day)
    }

    /// When it begins, in milliseconds since 1970.
    package var start: Int64 { Int64(rawValue) * Self.milliseconds - Self.zoneMilliseconds }
    /// When the next day begins.
    package var end: Int64 { start + Self.milliseconds }

    package static func < (a: LocalDay, b: LocalDay) -> Bool { a.rawValue < b.rawValue }
}
