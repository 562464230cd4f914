import Tabular

/// Recognises a file's format by its first bytes, since its name may be wrong.
enum FormatRecognition {
    /// Whether a file that begins so is a workbook. For another binary format it throws a refusal with a remedy.
    static func isWorkbook(_ start: [UInt8], name: String) throws(FileRefusal) -> Bool {
        for (sign, what, way) in unread where start.starts(with: sign) {
            throw FileRefusal("\(name) is \(what)", remedy: OptionText(stringLiteral: way))
        }
        guard start.starts(with: [0x50, 0x4B, 0x03, 0x04]) else { return XLSConverter.recognises(start) }
        try checkContainer(start)
        return true
    }

    /// The format of a text that begins so, in UTF-8. For an unsupported one it throws a refusal with a remedy.
    static func format(of start: [UInt8], name: String) throws(FileRefusal) -> FileFormat {
        let text = start.drop { $0 <= 0x20 }
        let first = text.prefix(16).map { $0 | 0x20 }
        for sign in ["<!doctype html", "<html", "<table", "<meta", "<head", "<style"]
        where first.starts(with: sign.utf8) {
            throw FileRefusal(
                "\(name) is a web page, whatever it is called",
                remedy: "open it in Excel or LibreOffice, and save it as .xlsx")
        }
        if isXML(text) {
            throw FileRefusal(
                "\(name) is XML, which Kho does not read",
                remedy: "ask for CSV or JSON, or open it in Excel and save it as .xlsx")
        }
        // As CSV, JSON below a comment would be refused for a quotation mark in another line.
        let isCalledJSON = [".json", ".jsonl", ".ndjson"].contains(where: name.lowercased().hasSuffix)
        if isCalledJSON, ["//", "/*", "```"].contains(where: { text.starts(with: $0.utf8) }) { return .json }
        guard text.first == UInt8(ascii: "[") else { return text.first == UInt8(ascii: "{") ? .json : .csv }
        // A title may begin with a bracket too: `[Mẫu 01]`.
        return text.dropFirst().first { $0 > 0x20 }.map { "{[]\"".utf8.contains($0) } ?? true ? .json : .csv
    }

    /// Whether the text begins as XML does. Titles may be in angle brackets too, but a record comes before any end tag.
    private static func isXML(_ text: ArraySlice<UInt8>) -> Bool {
        guard text.first == UInt8(ascii: "<") else { return false }
        if ["<?xml", "<!"].contains(where: { text.starts(with: $0.utf8) }) { return true }
        let marks = ["</", "/>", "xmlns"].compactMap { text.firstRange(of: Array($0.utf8))?.upperBound }
        guard let end = marks.min() else { return false }
        return text[..<end].split(separator: 0x0A).allSatisfy { line in
            line.first { $0 > 0x20 }.map { $0 == UInt8(ascii: "<") } ?? true
        }
    }

    /// Refuses a ZIP container that is no workbook of Excel.
    private static func checkContainer(_ start: [UInt8]) throws(FileRefusal) {
        func has(_ text: String) -> Bool { start.firstRange(of: Array(text.utf8)) != nil }
        if has("opendocument") { throw FileRefusal("the file is an OpenDocument file", remedy: "save it as .xlsx") }
        if has("xl/workbook.bin") {
            throw FileRefusal("the file is a binary workbook (.xlsb)", remedy: "save it as .xlsx")
        }
        if has("word/document.xml") {
            throw FileRefusal(
                "the file is a document of Word", remedy: "copy its table to a workbook, and save that as .xlsx")
        }
    }

    private static let unread: [([UInt8], String, String)] = [
        ([0x1F, 0x8B], "compressed by gzip", "gunzip it first"),
        ([0x28, 0xB5, 0x2F, 0xFD], "compressed by Zstandard", "unzstd it first"),
        ([0xFD, 0x37, 0x7A, 0x58, 0x5A], "compressed by xz", "unxz it first"),
        ([0x37, 0x7A, 0xBC, 0xAF], "a 7-Zip archive", "unpack it first"),
        ([0x52, 0x61, 0x72, 0x21], "a RAR archive", "unpack it first"),
        (Array("%PDF".utf8), "a PDF document", "ask for the table that it was made from"),
        (Array("{\\rtf".utf8), "a document in RTF", "copy its table to a workbook, and save that as .xlsx"),
        (Array("SQLite format 3".utf8), "a database of SQLite", "export its table as CSV"),
    ]
}
