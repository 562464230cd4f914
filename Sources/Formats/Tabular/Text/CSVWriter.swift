import Core
import JSON

/// How the cells of CSV are written.
package struct CSVDialect: Equatable, Sendable {
    /// The character between cells. With a semicolon numbers have a decimal comma, as spreadsheets write them where
    /// both are usual.
    package enum Separator: String, Sendable, CaseIterable {
        case comma = ","
        case semicolon = ";"

        var byte: UInt8 { self == .comma ? UInt8(ascii: ",") : UInt8(ascii: ";") }
    }

    package var separator: Separator
    /// The file begins with U+FEFF, by which Excel knows UTF-8.
    package var hasByteOrderMark: Bool

    /// Every text that a spreadsheet would compute gets an `Apostrophe`. Otherwise only one that could run does.
    package var isForSpreadsheet: Bool { hasByteOrderMark || separator == .semicolon || isReport }
    private let isReport: Bool
    /// No text gets an `Apostrophe`. The header says so to an import: see `FileRow.marksExactText`.
    package let isExact: Bool

    /// - Parameter isExact: counts only unless the file is for a spreadsheet.
    package init(
        separator: Separator = .comma, hasByteOrderMark: Bool = false, isReport: Bool = false, isExact: Bool = false
    ) {
        self.separator = separator
        self.hasByteOrderMark = hasByteOrderMark
        self.isReport = isReport
        self.isExact = isExact
    }

    /// Whether the text gets an `Apostrophe`.
    @inline(__always)
    func escapes(_ text: UnsafeRawBufferPointer) -> Bool {
        // The first byte rules out nearly all texts.
        let mayBeFormula = text.first ?? .max <= UInt8(ascii: "@")
        guard isForSpreadsheet else { return mayBeFormula && !isExact && Apostrophe.couldRun(text) }
        return mayBeFormula && Apostrophe.isNeeded(before: text) || WithheldWord.resembles(text)
    }
}

/// Rows as CSV (RFC 4180): a header, comma, CR LF. An empty cell is null; an empty text is `""`, and one that an import
/// would take for something else appears in quotation marks too.
package enum CSVWriter {
    /// The cell of a value that the reader may not see in this record; not the same as null. An import refuses it.
    package static let withheld = #"{"withheld":true}"#

    /// One record with its line end. Other modules write through `CSVLines`, which heeds formulas.
    ///
    /// - Parameter quotesLast: the last cell is quoted even without need.
    static func record(_ cells: [String?], separator: CSVDialect.Separator = .comma, quotesLast: Bool = false) -> String
    {
        cells.enumerated().map { index, cell in
            cell.map { quoted($0, separator, isForced: quotesLast && index == cells.count - 1) } ?? ""
        }.joined(separator: separator.rawValue) + "\r\n"
    }

    /// The cell of a document's value: texts and numbers as they are, lists and objects as JSON.
    package static func cell(_ value: Document) -> String? {
        switch value {
        case .null: nil
        case let .string(text): text
        default: JSONWriter.compact(value)
        }
    }

    private static func quoted(_ text: String, _ separator: CSVDialect.Separator, isForced: Bool) -> String {
        let special =
            text.utf8.contains { $0 == separator.byte || $0 == UInt8(ascii: "\"") || $0 == 0x0A || $0 == 0x0D }
            || Array(text.utf8).withUnsafeBytes { MisreadText.matches($0) }
        guard special || isForced else { return text }
        // By scalars: to Swift a quotation mark and the combining mark after it are one character, which is no
        // quotation mark.
        var out = String.UnicodeScalarView()
        out.append("\"")
        for scalar in text.unicodeScalars {
            if scalar == "\"" { out.append(scalar) }
            out.append(scalar)
        }
        out.append("\"")
        return String(out)
    }
}
