import Records
import Tabular

/// Recognises the notes below a table by their shape, so also where the keys are words.
///
/// A note is one text that begins with a mark or a label, or a sentence after an empty line. It may go on for lines.
struct Footnotes {
    private static let labels: [String] = ["ghi chu", "chu thich", "chu y", "luu y", "nguon", "note", "source"]

    /// The last row was a note.
    private var isOpen: Bool = false

    /// Takes the rows after the first record that have something in them, in their order.
    ///
    /// - Parameters:
    ///   - followsGap: the line above the row is empty.
    ///   - mayBegin: false where a record may look like the first line of a note.
    mutating func isNote(_ row: FileRow, followsGap: Bool, mayBegin: Bool = true) -> Bool {
        guard isOpen || followsGap || mayBegin && Self.mayBeOneText(row) else { return false }
        let filled: [Int] = row.cells.indices.filter { index in row.withText(at: index) { !$0.isEmpty } }
        guard let first = filled.first else { return false }
        // In CSV, the commas of a sentence without quotation marks split it into cells.
        let isOneText: Bool = filled.dropFirst().allSatisfy { index in
            row.bytes[row.cells[index].start] == 0x20 && row.withText(at: index) { $0[0] >= UInt8(ascii: "a") }
        }
        isOpen = row.withText(at: first) { text in
            guard isOneText else {
                let isLabel: Bool = text.last == UInt8(ascii: ":") || text.elementsEqual("(*)".utf8)
                return filled.count == 2 && isLabel && Self.isMarked(text)
            }
            let blanks: Int = row.bytes.count { $0 == 0x20 }
            let hasStop: Bool = row.withText(at: filled[filled.count - 1]) { $0.last == UInt8(ascii: ".") }
            return Self.isMarked(text) || isOpen && (blanks > 0 || hasStop)
                || followsGap && blanks >= (hasStop || row.cells.count == 1 ? 3 : 8)
        }
        return isOpen
    }

    /// A test that is cheap enough for every row: at most two cells begin with something other than a space.
    private static func mayBeOneText(_ row: FileRow) -> Bool {
        var count: Int = 0
        var isLabelled: Bool = false
        for cell in row.cells where cell.start < cell.end && row.bytes[cell.start] != 0x20 {
            count += 1
            guard count == 1 || count == 2 && isLabelled else { return false }
            isLabelled = row.bytes[cell.end - 1] == UInt8(ascii: ":") || row.bytes[cell.start] == UInt8(ascii: "(")
        }
        return true
    }

    /// Whether the text begins as `(*)`, `* Sơ bộ`, `(1) Sơ bộ`, `Nguồn số liệu:` and a fence of Markdown do.
    static func isMarked(_ text: UnsafeRawBufferPointer) -> Bool {
        if isFence(text) { return true }
        if text.starts(with: "(*".utf8) || text.first == UInt8(ascii: "*") && text.contains(0x20) { return true }
        if text.first == UInt8(ascii: "(") || text.first == UInt8(ascii: "[") {
            return text.contains(0x20) && text.prefix(4).contains { ")]".utf8.contains($0) }
        }
        guard let colon = text.prefix(32).firstIndex(of: UInt8(ascii: ":")) else { return false }
        let label: String = String(decoding: text[..<colon], as: UTF8.self).plainTitle
        return labels.contains(where: label.hasPrefix)
    }

    /// Whether the text is the line that ends a block of Markdown.
    static func isFence(_ text: UnsafeRawBufferPointer) -> Bool {
        text.elementsEqual("```".utf8) || text.elementsEqual("~~~".utf8)
    }

    /// The first rows of a file without the notes at their end.
    static func removed(from rows: [FileRow]) -> [FileRow] {
        guard rows.contains(where: { $0.cells.count > 1 }) else { return rows }
        var notes: Footnotes = Footnotes()
        var (end, nextLine): (Int, Int) = (0, .max)
        for (index, row) in rows.enumerated() where row.hasContent {
            if end == 0 || !notes.isNote(row, followsGap: row.line > nextLine) { end = index + 1 }
            nextLine = row.line + 1 + row.bytes.count { $0 == 0x0A }
        }
        return Array(rows[..<end])
    }
}
