/// The apostrophe that keeps a text from becoming a formula or a number in a spreadsheet: `'=1+2`, `'00123`.
///
/// A text that already looks protected gets one more, so removing one always gives the text that was written.
@usableFromInline package enum Apostrophe {
    /// The apostrophe in UTF-8.
    @inlinable package static var byte: UInt8 { UInt8(ascii: "'") }

    /// Whether a spreadsheet may compute the text: it begins with `=`, `+`, `-` or `@`, perhaps after white space.
    @inlinable @inline(__always)
    package static func isFormula(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first { $0 > 0x20 }.map(beginsFormula) ?? false
    }

    /// Whether the text gets an apostrophe in CSV for a spreadsheet.
    @inlinable package static func isNeeded(before text: UnsafeRawBufferPointer) -> Bool {
        let rest = text.drop { $0 == byte }
        return isFormula(UnsafeRawBufferPointer(rebasing: rest)) || rest.count < text.count && isDigits(rest)
    }

    /// Whether the text gets an apostrophe in CSV for programs: after any apostrophes it is a formula that could call
    /// a function or a program. `+84912` and `-` are not.
    @inlinable package static func couldRun(_ text: UnsafeRawBufferPointer) -> Bool {
        let rest = text.drop { $0 == byte }
        guard let first = rest.first(where: { $0 > 0x20 }), beginsFormula(first) else { return false }
        return first == UInt8(ascii: "=") || rest.contains { $0 == UInt8(ascii: "(") || $0 == UInt8(ascii: "|") }
    }

    /// The text after such an apostrophe; nil if it has none.
    @inlinable @inline(__always)
    package static func removed(from text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard text.first == byte, isNeeded(before: text) else { return nil }
        return UnsafeRawBufferPointer(rebasing: text[1...])
    }

    @inlinable static func beginsFormula(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "=") || byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "@")
    }

    /// Whether the text looks like a code, a telephone number, a number or a date.
    @inlinable static func isDigits(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
        text.first?.decimalDigit != nil && text.allSatisfy { $0.decimalDigit != nil || " .,-/:".utf8.contains($0) }
    }
}
