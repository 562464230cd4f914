/// A format that shows a whole number among other characters: `"CS-"0000`, `0000000000-000`.
struct NumberPattern: Equatable, Sendable {
    enum Part: Equatable, Sendable {
        case literal(UInt8)
        /// `0` in a format's code: a digit, or a zero if none is left.
        case digit
        /// `#`: a digit if one is left.
        case optionalDigit
    }

    var parts: [Part] = []

    /// What a cell shows of these digits. Digits without a placeholder go before the first one.
    func shown(_ digits: [UInt8]) -> [UInt8] {
        let first = parts.firstIndex { $0 == .digit || $0 == .optionalDigit }
        var rest = digits[...]
        var shown: [UInt8] = []
        for (index, part) in parts.enumerated().reversed() {
            switch part {
            case let .literal(byte): shown.append(byte)
            case .digit: shown.append(rest.popLast() ?? UInt8(ascii: "0"))
            case .optionalDigit: if let digit = rest.popLast() { shown.append(digit) }
            }
            if index == first { shown += rest.reversed() }
        }
        return shown.reversed()
    }
}

/// The text of a cell of the kind `formattedNumber`: the number, a unit separator, and what the cell shows.
@usableFromInline package struct FormattedNumber {
    /// The ASCII unit separator.
    @inlinable package static var separator: UInt8 { 0x1F }
    /// The message for such a cell in a text field.
    package static let notText =
        "expected text, not a number in a format such as 15% or 1/2: format the cell as text and type it again"

    /// The number as the workbook stores it.
    package let number: UnsafeRawBufferPointer
    /// What the cell shows; nil if it is not known, or depends on the settings of the spreadsheet.
    package let shown: UnsafeRawBufferPointer?

    /// Splits the cell's text, which it borrows.
    package init(_ text: UnsafeRawBufferPointer) {
        let end = text.firstIndex(of: Self.separator)
        number = UnsafeRawBufferPointer(rebasing: text[..<(end ?? text.count)])
        shown = end.map { UnsafeRawBufferPointer(rebasing: text[($0 + 1)...]).trimmed }
    }
}
