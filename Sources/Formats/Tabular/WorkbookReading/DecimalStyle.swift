/// A format that shows a number with a given number of decimal places, perhaps between words: `0.00`, `#,##0.0 "ha"`.
struct DecimalStyle: Equatable, Sendable {
    var prefix: [UInt8] = []
    var suffix: [UInt8] = []
    /// Zeros fill up the digits before the point.
    var digitsMin = 1
    var places: ClosedRange<Int>
    var groups = false

    /// Whether it shows more than the number and spaces.
    var hasWords: Bool { prefix.contains { $0 != 0x20 } || suffix.contains { $0 != 0x20 } }

    /// Appends what a cell shows, after the separator of a `FormattedNumber`. Appends nothing where that depends on the
    /// settings of the spreadsheet, as separators of thousands do, or on another section of the format.
    func show(_ number: SheetNumber, in bytes: inout [UInt8]) {
        let number = number.rounded(places: places.upperBound)
        guard !groups || number.wholeDigits <= 3, !number.isNegative || !hasWords, number.wholeDigits >= -17 else {
            return
        }
        bytes.append(FormattedNumber.separator)
        bytes += prefix
        if !number.isNegative, number.exponent < 0 {
            bytes += repeatElement(UInt8(ascii: "0"), count: max(0, digitsMin - max(1, number.wholeDigits)))
        }
        number.write(to: &bytes, digits: digitsMin)
        let written = max(0, -number.exponent)
        if written == 0, places.lowerBound > 0 { bytes.append(UInt8(ascii: ".")) }
        bytes += repeatElement(UInt8(ascii: "0"), count: max(0, places.lowerBound - written))
        bytes += suffix
    }
}

extension DecimalStyle {
    /// Nil if other characters appear between the digits.
    ///
    /// - Parameter point: how many parts come before the decimal point.
    init?(_ parts: [NumberPattern.Part], point: Int, groups: Bool) {
        guard let first = parts.firstIndex(where: { $0.literal == nil }),
            let last = parts.lastIndex(where: { $0.literal == nil }),
            parts[first...last].allSatisfy({ $0.literal == nil })
        else { return nil }
        let fraction = parts[point...].filter { $0.literal == nil }
        self.init(
            prefix: parts[..<first].compactMap(\.literal), suffix: parts[last...].compactMap(\.literal),
            digitsMin: max(1, parts[..<point].count { $0 == .digit }),
            places: fraction.count { $0 == .digit }...fraction.count, groups: groups)
    }
}

extension NumberPattern.Part {
    var literal: UInt8? { if case let .literal(byte) = self { byte } else { nil } }
}
