import Reports

extension HTML.StringInterpolation {
    mutating func appendInterpolation(_ value: Int) { appendLiteral(String(value)) }
    /// A coordinate of a drawing: at most two decimals.
    mutating func appendInterpolation(_ value: Double) { appendLiteral(HTML.coordinate(value)) }
}

extension HTML {
    /// `trusted` is markup already: a constant of this module, never a value that was read.
    init(trusted: String) { self.init(stringLiteral: trusted) }

    static func + (left: HTML, right: HTML) -> HTML { HTML(trusted: left.text + right.text) }
    static func += (left: inout HTML, right: HTML) { left.text += right.text }
    var isEmpty: Bool { text.isEmpty }

    /// At most two decimals, without zeros at the end: drawings stay small and the same on every machine.
    static func coordinate(_ value: Double) -> String {
        guard value.isFinite else { return "0" }
        let hundredths = (value * 100).rounded()
        guard hundredths.magnitude < 1e15 else { return "0" }
        let whole = Int(hundredths)
        let (units, rest) = (whole.magnitude / 100, whole.magnitude % 100)
        let sign = whole < 0 ? "-" : ""
        if rest == 0 { return "\(sign)\(units)" }
        return rest % 10 == 0 ? "\(sign)\(units).\(rest / 10)" : "\(sign)\(units).\(rest < 10 ? "0" : "")\(rest)"
    }
}

extension [HTML] {
    func joined(_ separator: HTML) -> HTML { HTML(trusted: map(\.text).joined(separator: separator.text)) }
}
