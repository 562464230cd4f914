import Core
import Records
import Tabular

/// The cells of a column that are amounts, and the lengths of those that are only digits.
struct NumberProfile {
    private(set) var count = 0
    private(set) var evidence = NumberEvidence()
    private(set) var shapes: NumberShapes = NumberShapes()
    /// Some text is like `2E-101`, which may be a room.
    private(set) var hasCapitalExponent: Bool = false
    /// Some number has an exponent, or more digits than a spreadsheet keeps.
    private(set) var needsDouble = false
    /// A spreadsheet has dropped the last digits of some number.
    private(set) var hasRounded = false
    /// Some text has a point or a comma.
    private(set) var hasSigns = false
    /// `"1.250"` in needless quotation marks, which an import may take for a fraction whatever the options say.
    private(set) var hasQuotedPoint = false
    /// The fewest and the most places of fractions, read with a decimal point and with a decimal comma.
    private var places: [ClosedRange<Int>?] = [nil, nil]
    /// The decimal separators after which some text has several digits and a trailing zero.
    private var zeroEndings: Set<DecimalSign> = []

    /// Cells that are only digits, and their lengths.
    private(set) var digitCells = 0
    private(set) var (digitsMin, digitsMax) = (Int.max, 0)
    private(set) var hasLeadingZeros = false
    private(set) var lengths: DigitLengths = DigitLengths()
    /// The cells among `digitCells` that end as round amounts do.
    private(set) var roundCells = 0

    private static let field = FieldDefinition(id: FieldID(1), name: "", kind: .double)
    /// A floating-point number keeps so many digits.
    private static let digitsKept = 15

    /// The fewest and the most decimal places; nil if there are only whole numbers.
    func places(_ sign: DecimalSign) -> ClosedRange<Int>? { places[sign == .point ? 0 : 1] }

    /// Whether the values may be sections or versions, whose zeros count: `1.10` beside `1.2`. `2.0` is how programs
    /// write a number.
    func mayBeSections(_ sign: DecimalSign) -> Bool { zeroEndings.contains(sign) && places(sign)?.count != 1 }

    /// Whether a number keeps all that the text says: no zero or plus in front, no blanks, and not too many digits.
    static func isAmount(_ cell: UnsafeRawBufferPointer) -> Bool {
        let text = AmountText(cell)?.number ?? cell
        let number = NumberText(text)
        guard number.isNumber, text[0] != UInt8(ascii: "+") else { return false }
        let digits = text.drop { $0.decimalDigit == nil }
        if number.leadingDigits > 1, digits.first == UInt8(ascii: "0") { return false }
        // `912 345 678` may be a telephone number, and `12E3` a code.
        if !number.hasSign, digits.contains(where: { $0.decimalDigit == nil }) {
            return number.hasExponent && text.contains(UInt8(ascii: "-"))
        }
        guard digits.count > digitsKept, digits.count(where: { $0.decimalDigit != nil }) > digitsKept else {
            return true
        }
        let written = String(decoding: text, as: UTF8.self)
        return number.hasSign && Double(written)?.description == written
    }

    /// Takes a text if it is an amount.
    mutating func add(_ cell: UnsafeRawBufferPointer, _ kind: FileCell.Kind, line: Int) -> Bool {
        guard Self.isAmount(cell) else { return false }
        let number = NumberText(AmountText(cell)?.number ?? cell)
        count += 1
        evidence.add(cell, Self.field, line: line)
        if number.hasSign {
            hasSigns = true
            shapes.add(cell)
        }
        if number.hasExponent {
            needsDouble = true
            if cell.contains(UInt8(ascii: "E")) { hasCapitalExponent = true }
        }
        if kind == .quoted, number.isAmbiguous, number.lastSign == .point { hasQuotedPoint = true }
        if let sign = number.lastSign, number.fits(sign) {
            add(places: number.places, sign)
            if number.places > 1, cell.last == UInt8(ascii: "0") { zeroEndings.insert(sign) }
        }
        return true
    }

    /// Takes a number of JSON or of a workbook.
    mutating func add(certain text: UnsafeRawBufferPointer, isRounded: Bool = false) {
        let number = NumberText(text)
        count += 1
        if isRounded { hasRounded = true }
        if isRounded || number.hasExponent { needsDouble = true }
        if number.hasSign { for sign in DecimalSign.allCases { add(places: number.places, sign) } }
    }

    private mutating func add(places count: Int, _ sign: DecimalSign) {
        let known = places(sign) ?? count...count
        places[sign == .point ? 0 : 1] = min(known.lowerBound, count)...max(known.upperBound, count)
    }

    /// Takes each value of the column.
    mutating func measure(_ text: UnsafeRawBufferPointer) {
        guard !text.isEmpty, text.allSatisfy({ $0.decimalDigit != nil }) else { return }
        digitCells += 1
        lengths.add(digits: text, line: 0)
        (digitsMin, digitsMax) = (min(digitsMin, text.count), max(digitsMax, text.count))
        if text.count > 1, text[0] == 0x30 { hasLeadingZeros = true }
        if text.suffix(3).allSatisfy({ $0 == 0x30 }) { roundCells += 1 }
    }
}

/// The cells of a column that are lists, or could be the only element of one.
struct ListProfile {
    private(set) var count = 0
    /// Lists of JSON.
    private(set) var arrays = 0
    /// What separates elements in some cell; nil if nothing does.
    private(set) var sign: ListSign?
    private var isRuledOut = false

    /// Adds a JSON array. Returns false unless its elements are texts or whole numbers.
    mutating func add(json text: UnsafeRawBufferPointer) -> Bool {
        (count, arrays) = (count + 1, arrays + 1)
        let field = FieldDefinition(id: FieldID(1), name: "", kind: .list)
        return (try? CellReader(reading: Reading(columns: [])).value(.list, text, for: field, in: .init("", .none)))
            != nil
    }

    /// Bars separate any texts. Commas and semicolons separate only codes, since addresses have them too.
    mutating func add(_ text: UnsafeRawBufferPointer, isNumber: Bool = false) {
        guard !isRuledOut else { return }
        switch text[0] {
        case UInt8(ascii: "["), UInt8(ascii: "{"), UInt8(ascii: "="), UInt8(ascii: "'"): isRuledOut = true
        default: if Self.hasSeparator(text) { add(separated: text, isNumber: isNumber) } else { count += 1 }
        }
    }

    /// Whether the text has a list separator. It reads each byte once, since most cells are a single element.
    private static func hasSeparator(_ text: UnsafeRawBufferPointer) -> Bool {
        var index = 0
        while index < text.count {
            let byte = text[index]
            if byte == 0x7C || byte == 0x2C || byte == 0x3B || byte == 0x0A { return true }
            index += 1
        }
        return false
    }

    private mutating func add(separated text: UnsafeRawBufferPointer, isNumber: Bool) {
        let found = ListSign.allCases.first { text.contains($0.byte) }
        isRuledOut = text.contains(0x0A)
        if let found, !isRuledOut {
            let elements = text.split(separator: found.byte, omittingEmptySubsequences: false)
            isRuledOut =
                isNumber || sign != nil && sign != found
                || !elements.allSatisfy { Self.isElement(UnsafeRawBufferPointer(rebasing: $0).trimmed, found) }
        }
        guard !isRuledOut else { return }
        count += 1
        sign = found ?? sign
    }

    private static func isElement(_ text: UnsafeRawBufferPointer, _ sign: ListSign?) -> Bool {
        guard sign != .bar else { return (1...200).contains(text.count) }
        let hasDigit = text.contains { $0.decimalDigit != nil }
        return (2...16).contains(text.count) && !(text.contains(UInt8(ascii: ".")) && NumberText(text).isNumber)
            && text.allSatisfy { $0 &- 0x41 < 26 || hasDigit && $0 > 0x20 && $0 < 0x7F }
    }
}
