/// Converts a stored cell to the value that people see.
struct SheetCell {
    /// How a cell's value is written (ECMA-376, part 1, 18.18.11).
    enum Kind {
        case number, bool, error, date
        /// The number of a text in `SharedTextTable`.
        case shared
        /// The text that a formula gives.
        case string
        /// A formula's text or another one, in elements of its own.
        case inline

        /// - Parameter name: of a cell's attribute `t`.
        init(_ name: UnsafePointer<CChar>) {
            switch (UInt8(bitPattern: name[0]), name[0] == 0 ? 0 : name[1]) {
            case (UInt8(ascii: "s"), 0): self = .shared
            case (UInt8(ascii: "s"), _): self = .string
            case (UInt8(ascii: "i"), _): self = .inline
            case (UInt8(ascii: "b"), _): self = .bool
            case (UInt8(ascii: "e"), _): self = .error
            case (UInt8(ascii: "d"), _): self = .date
            default: self = .number
            }
        }
    }

    let texts: SharedTextTable
    let formats: [CellFormat]
    let hasDatesOf1904: Bool

    /// Replaces the cell's stored bytes, from `start` to the end, by its value.
    ///
    /// - Parameter style: the number of the cell's style.
    func finish(_ kind: Kind, style: Int, from start: Int, in bytes: inout [UInt8]) -> FileCell.Kind {
        switch kind {
        case .number: return number(style, from: start, in: &bytes)
        case .string:
            bytes.unescape(from: start)
            return textKind(style: style)
        case .shared, .inline: return textKind(style: style)
        case .error: return .error
        case .bool:
            bytes.trimBlanks(from: start)
            guard let isTrue = Self.truth(bytes[start...]) else { return .text }
            bytes.removeLast(bytes.count - start)
            bytes += Array((isTrue ? "true" : "false").utf8)
            return .bool
        case .date:
            bytes.trimBlanks(from: start)
            guard let time = SheetTime.milliseconds(ofText: bytes[start...]) else {
                let isTimeOfDay = bytes.count > start + 2 && bytes[start + 2] == UInt8(ascii: ":")
                return isTimeOfDay ? .date : number(style, from: start, in: &bytes)
            }
            bytes.removeLast(bytes.count - start)
            SheetTime.write(time, showsTime: format(style) == .time, to: &bytes)
            return .date
        }
    }

    private static func truth(_ text: ArraySlice<UInt8>) -> Bool? {
        switch text.count {
        case 1: text.first == UInt8(ascii: "1") ? true : text.first == UInt8(ascii: "0") ? false : nil
        case 4 where text.elementsEqual("true".utf8) { $0 | 0x20 == $1 }: true
        case 5 where text.elementsEqual("false".utf8) { $0 | 0x20 == $1 }: false
        default: nil
        }
    }

    /// Texts in the format Text are exactly these; others may stand for something else, such as `NULL`.
    func textKind(style: Int) -> FileCell.Kind { format(style) == .text ? .string : .text }

    private func format(_ style: Int) -> CellFormat { style < formats.count ? formats[style] : .number }

    /// What is no number is a text, and judged as one.
    private func number(_ style: Int, from start: Int, in bytes: inout [UInt8]) -> FileCell.Kind {
        let format = format(style)
        if format == .number, Self.isPlain(bytes, from: start) { return .number }
        bytes.trimBlanks(from: start)
        guard let number = SheetNumber(bytes[start...]) else { return .text }
        bytes.removeLast(bytes.count - start)
        if format == .day || format == .time,
            let time = SheetTime.milliseconds(of: number, from1904: hasDatesOf1904)
        {
            SheetTime.write(time, showsTime: format == .time, to: &bytes)
            return .date
        }
        if format == .allDigits {
            number.write(to: &bytes)
            return .number
        }
        let rounded = number.rounded()
        if case let .code(zeros, digits) = format, !rounded.isNegative, rounded.exponent >= 0 {
            bytes.append(contentsOf: repeatElement(UInt8(ascii: "0"), count: Int(zeros)))
            rounded.write(to: &bytes, digits: Int(digits))
        } else {
            rounded.write(to: &bytes)
        }
        guard !rounded.hasLostDigits else { return .roundedNumber }
        switch format {
        // A time without a day, which no field takes.
        case .time, .duration: return .date
        case .other: return .formattedNumber
        case let .decimal(style):
            // A whole number is the same code in Excel's format Number as in General.
            let isPlain = rounded.exponent >= 0 || !style.groups && style.places.contains(-rounded.exponent)
            guard style.hasWords || style.digitsMin > 1 || !isPlain else { return .number }
            style.show(rounded, in: &bytes)
            return .formattedNumber
        case let .pattern(pattern) where !rounded.isNegative:
            if rounded.exponent >= 0 {
                let shown = pattern.shown(Array(bytes[start...]))
                bytes.append(FormattedNumber.separator)
                bytes += shown
            }
            return .formattedNumber
        default: return .number
        }
    }

    /// Whether a number is written as it is to be, as nearly all are: with 15 digits at most, and no needless zeros.
    private static func isPlain(_ bytes: [UInt8], from start: Int) -> Bool {
        let count = bytes.count - start
        let isFraction = count > 1 && bytes[start + 1] == UInt8(ascii: ".")
        guard count <= 15, count == 1 || isFraction || bytes[start] != UInt8(ascii: "0") else { return false }
        var hasPoint = false
        for index in start..<bytes.count where bytes[index].decimalDigit == nil {
            guard bytes[index] == UInt8(ascii: "."), !hasPoint, index > start else { return false }
            hasPoint = true
        }
        return !hasPoint || (UInt8(ascii: "1")...UInt8(ascii: "9")).contains(bytes[bytes.count - 1])
    }
}
