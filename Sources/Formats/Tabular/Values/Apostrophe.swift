/// The apostrophe that keeps a text from becoming a formula or a number in a spreadsheet: `'=1+2`, `'00123`.
///
/// A text that already looks protected gets one more, so removing one always gives the text that was written.
enum Apostrophe {
    static let byte = UInt8(ascii: "'")

    /// Whether a spreadsheet may compute the text: it begins with `=`, `+`, `-` or `@`, perhaps after white space.
    @inline(__always)
    static func isFormula(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first { $0 > 0x20 }.map(beginsFormula) ?? false
    }

    /// Whether the text gets an apostrophe in CSV for a spreadsheet.
    static func isNeeded(before text: UnsafeRawBufferPointer) -> Bool {
        let rest = text.drop { $0 == byte }
        return isFormula(UnsafeRawBufferPointer(rebasing: rest)) || rest.count < text.count && isDigits(rest)
    }

    /// The text after such an apostrophe; nil if it has none.
    @inline(__always)
    static func removed(from text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard text.first == byte, isNeeded(before: text) else { return nil }
        return UnsafeRawBufferPointer(rebasing: text[1...])
    }

    private static func beginsFormula(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "=") || byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "@")
    }

    /// A code, a telephone number, a number or a date.
    private static func isDigits(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
        text.first?.decimalDigit != nil && text.allSatisfy { $0.decimalDigit != nil || " .,-/:".utf8.contains($0) }
    }
}

extension FileLayout {
    /// Whether it may be the CSV that an export writes for programs, whose texts are written as they are.
    func mayBePlainExport(_ names: ColumnNames) -> Bool {
        guard case let .csv(form, separator) = rows else { return false }
        return separator == UInt8(ascii: ",") && form.start == 0 && hasExactNames(names)
    }

    func hasExactNames(_ names: ColumnNames) -> Bool {
        columns.allSatisfy { names.exactTarget(of: $0.name) != .unknown }
    }

    /// Whether an `Apostrophe` is no part of its text. In JSON and in a workbook it is.
    func dropsApostrophes(_ names: ColumnNames) -> Bool { separator != nil && !mayBePlainExport(names) }
}
