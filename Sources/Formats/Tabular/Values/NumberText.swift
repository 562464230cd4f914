/// The decimal separator of a number. The other character may group its digits.
@usableFromInline package enum DecimalSign: String, Sendable, CaseIterable {
    case point, comma

    /// The separator in UTF-8.
    @inlinable package var byte: UInt8 { self == .point ? UInt8(ascii: ".") : UInt8(ascii: ",") }
    /// The separator as a string.
    package var text: String { self == .point ? "." : "," }
    /// The character that may group digits when this one is the separator.
    @inlinable package var other: DecimalSign { self == .point ? .comma : .point }
}

/// How a text can be read as a number: `1,250.5`, `1.250,5` and `1 250,5` in one way, `1.250` in two.
@usableFromInline package struct NumberText {
    /// Whether the text is a number with a decimal point.
    @usableFromInline package private(set) var fitsPoint = false
    /// Whether the text is a number with a decimal comma.
    @usableFromInline package private(set) var fitsComma = false
    /// Whether a point or a comma is in it, so that two readings give two numbers.
    @usableFromInline package private(set) var hasSign = false
    /// The last separator, if it is a point or a comma.
    package private(set) var lastSign: DecimalSign?
    /// Digits before the first separator, or all of them.
    package private(set) var leadingDigits = 0
    /// Digits after the last separator.
    package private(set) var places = 0
    /// Whether the text is like `1.2E+11`, as spreadsheets show numbers for which a cell is too narrow.
    package private(set) var hasExponent = false

    /// Whether either reading fits.
    @inlinable package var isNumber: Bool { fitsPoint || fitsComma }
    /// Whether the two readings give two numbers.
    @inlinable package var isAmbiguous: Bool { fitsPoint && fitsComma && hasSign }

    /// Whether the text is a number with this decimal separator.
    @inlinable package func fits(_ sign: DecimalSign) -> Bool { sign == .point ? fitsPoint : fitsComma }

    /// Neither reading fits if the text is no number.
    package init(_ text: UnsafeRawBufferPointer) {
        var cursor = TextCursor(text)
        _ = Self.sign(&cursor)
        let startsWithZero = cursor.next == UInt8(ascii: "0")
        leadingDigits = cursor.digits().count
        var digits = leadingDigits
        var (marks, first, last) = (0, Mark.blank, Mark.blank)
        // Whether all but the last mark are of one kind, with three digits after each.
        var isGrouped = true
        while let mark = Mark(&cursor) {
            if marks == 0 { first = mark } else { isGrouped = isGrouped && digits == 3 && last == first }
            (marks, last) = (marks + 1, mark)
            digits = cursor.digits().count
            guard digits > 0 else { return }
        }
        guard leadingDigits + digits > 0, Self.exponent(&cursor, &hasExponent), cursor.isAtEnd else { return }
        guard marks > 0 else {
            (fitsPoint, fitsComma) = (true, true)
            return
        }
        places = digits
        hasSign = first != .blank || last != .blank
        lastSign = last == .point ? .point : last == .comma ? .comma : nil
        let canGroup = isGrouped && (1...3).contains(leadingDigits) && !startsWithZero && !hasExponent
        let isFraction = last != .blank && (marks == 1 || canGroup && last != first)
        let isGroup = canGroup && digits == 3 && last == first
        fitsPoint = isFraction && last == .point || isGroup && first != .point
        fitsComma = isFraction && last == .comma || isGroup && first != .comma
    }

    /// The number as JSON writes it: no groups, a point, no plus sign. Only for a text that fits.
    package static func plain(_ text: UnsafeRawBufferPointer, _ decimal: DecimalSign) -> String {
        var out: [UInt8] = []
        out.reserveCapacity(text.count + 1)
        var cursor = TextCursor(text)
        if sign(&cursor) { out.append(UInt8(ascii: "-")) }
        if cursor.next == decimal.byte { out.append(UInt8(ascii: "0")) }
        for byte in text[cursor.position...] {
            switch byte {
            case decimal.byte: out.append(UInt8(ascii: "."))
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "e"), UInt8(ascii: "E"), UInt8(ascii: "-"):
                out.append(byte)
            default: break
            }
        }
        return String(decoding: out, as: UTF8.self)
    }

    // MARK: Parts

    /// What may appear between digits. Blanks may be no-break and narrow ones.
    private enum Mark {
        case point, comma, blank

        init?(_ cursor: inout TextCursor) {
            switch cursor.next {
            case UInt8(ascii: "."): self = .point
            case UInt8(ascii: ","): self = .comma
            case UInt8(ascii: " "): self = .blank
            case 0xC2, 0xE2:
                guard cursor.take("\u{A0}") || cursor.take("\u{202F}") else { return nil }
                self = .blank
                return
            default: return nil
            }
            cursor.position += 1
        }
    }

    /// Takes a sign, the long minus of word processors included; says whether it is a minus.
    private static func sign(_ cursor: inout TextCursor) -> Bool {
        if cursor.take(UInt8(ascii: "+")) { return false }
        return cursor.take(UInt8(ascii: "-")) || cursor.take("\u{2212}")
    }

    /// Takes an optional exponent. Returns false if it has no digits.
    private static func exponent(_ cursor: inout TextCursor, _ isThere: inout Bool) -> Bool {
        guard cursor.take(UInt8(ascii: "e")) || cursor.take(UInt8(ascii: "E")) else { return true }
        isThere = true
        if !cursor.take(UInt8(ascii: "+")) { _ = cursor.take(UInt8(ascii: "-")) }
        return cursor.digits().count > 0
    }
}
