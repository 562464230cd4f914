/// A time span on the command line: `500ms`, `10s`, `2m`; digits alone are seconds.
package struct TimeSpan: Sendable, Equatable, CustomStringConvertible {
    /// The length of the span.
    package var milliseconds: UInt64
    /// Whether somebody typed it, so that it is no default.
    package private(set) var isGiven = false

    /// Compares the lengths alone.
    package static func == (a: TimeSpan, b: TimeSpan) -> Bool { a.milliseconds == b.milliseconds }

    /// A default, which nobody has typed.
    package init(milliseconds: UInt64) { self.milliseconds = milliseconds }

    /// Nil unless the text is a span of 1 ms to 24 h.
    package init?(argument: String) {
        let units: [(String, UInt64)] = [("ms", 1), ("s", 1_000), ("m", 60_000), ("h", 3_600_000), ("", 1_000)]
        guard let (unit, factor) = units.first(where: { argument.hasSuffix($0.0) }),
            let number = UInt64(argument.dropLast(unit.count)),
            (1...86_400_000).contains(number), number * factor <= 86_400_000
        else { return nil }
        milliseconds = number * factor
        isGiven = true
    }

    /// The length as a `Duration`.
    package var duration: Duration { .milliseconds(milliseconds) }
    /// The span as it can be typed.
    package var description: String { milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000)s" : "\(milliseconds)ms" }
}
