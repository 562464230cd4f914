import Tabular

/// Tells the records of a table from the other rows that a form has below its header: totals, signatures, notes, and
/// the header of a further page. Such a row says nothing of how values are written, and is rejected, never just left
/// out: it may be a record after all.
struct RowSorter {
    /// What a row is, if no record.
    enum Aside: String {
        case total = "the row looks like the total of the others"
        case footer = "the row looks like a signature, a note or a title, not like a record"
        case header = "the row names the columns again"
        case numbering = "the row looks like the numbers of the columns"
        case swallowing = "the key has several lines that look like records; is a quotation mark misplaced?"
    }

    private let layout: FileLayout
    private let names: ColumnNames
    private let keyColumn: Int
    /// A user has named the columns, so a header in the file does not say what they are.
    private let hasGivenColumns: Bool
    private let keyOutline: Outline
    /// The outlines of all names that a header may have in the key's column.
    private let nameOutlines: [Outline]
    /// The line of the last row that has a key and is not set aside; 0 for none.
    private(set) var lastRecordLine = 0
    /// Where the next row begins, unless there is a gap.
    private var nextLine = 1
    /// Rows in a run that were taken for a footer only because the one above them was.
    private var trailingRows = 0
    private var last: Aside?
    /// Some record has words as its key, so words in the key's column prove nothing.
    private var hasWordKeys = false
    private var footnotes: Footnotes = Footnotes()
    /// In an export any text is a key, so a note must be set apart there.
    private let mayBeExport: Bool

    /// Nil for JSON, which has no such rows.
    init?(_ layout: FileLayout, names: ColumnNames, options: ReadingHints) {
        guard let keyColumn = layout.columns.firstIndex(where: { $0.target == .key }) else { return nil }
        self.layout = layout
        self.names = names
        self.keyColumn = keyColumn
        hasGivenColumns = options.columns != nil
        mayBeExport =
            layout.isExportedSheet
            || !hasGivenColumns && layout.skippedRows == 1 && layout.separator != nil && layout.hasExactNames(names)
        keyOutline = Array(names.keyName.utf8).withUnsafeBytes { Outline($0) }
        nameOutlines = (names.names + names.schema.fields.map(\.title) + ["stt", "tt", ""]).map { name in
            Array(name.utf8).withUnsafeBytes { Outline($0) }
        }
    }

    /// Takes the rows with something in them, in their order. Nil for a record. Throws at a table with other columns.
    ///
    /// - Parameter end: the line after the row, which in CSV may have several.
    mutating func sort(_ row: FileRow, end: Int) throws(FileRefusal) -> Aside? {
        let key = row.withText(at: keyColumn) { Outline($0) }
        var aside: Aside?
        // Nearly every row is neither: its key is a code.
        if row.line == layout.doubtfulLine {
            aside = .numbering
        } else if !key.hasDigit || key.isWords || key == keyOutline || last == .header || startsWithWords(row) {
            aside = try isHeader(row, key) ? .header : isTotal(row, key) ? .total : isFooter(row, key) ? .footer : nil
        }
        // The signers' names follow the captions of signatures, but a whole table does not.
        if aside == nil, last == .footer, key.isEmpty || key.isWords, trailingRows < (hasWordKeys ? 3 : 16),
            !hasValues(row)
        {
            aside = .footer
            trailingRows += 1
        } else {
            trailingRows = 0
        }
        if isFootnote(row), aside == nil {
            // Unlike a caption, a note says nothing of the full rows below it.
            (last, nextLine) = (nil, end)
            return .footer
        }
        if aside == nil, !key.isEmpty {
            lastRecordLine = row.line
            if key.isWords { hasWordKeys = true }
        }
        (last, nextLine) = (aside, end)
        return aside
    }

    private mutating func isFootnote(_ row: FileRow) -> Bool {
        guard lastRecordLine > 0 else { return false }
        guard layout.columns.count > 1 else { return !mayBeExport && row.withText(at: 0, Footnotes.isFence) }
        let mayBegin: Bool = !mayBeExport || row.cells.count < layout.columns.count && layout.separator != nil
        return footnotes.isNote(row, followsGap: row.line > nextLine, mayBegin: mayBegin)
    }

    /// Passes a row that is known to be no record, and says nothing of those below it.
    mutating func skip(to end: Int) { nextLine = end }

    /// Whether a column of row numbers before the key has something else.
    private func startsWithWords(_ row: FileRow) -> Bool {
        keyColumn > 0 && !layout.columns[0].target.isNamed && row.withText(at: 0) { FormWords.mayBeTotal($0) }
    }

    private func isHeader(_ row: FileRow, _ key: Outline) throws(FileRefusal) -> Bool {
        let isNumbered = layout.numberingKey != nil || layout.doubtfulLine > 0
        if last == .header, isNumbered, ColumnNumbering(HeaderSearch.texts(row)) != nil { return true }
        guard last != nil || row.line > nextLine || nameOutlines.contains(key) else { return false }
        let mayNameKey = row.cells.indices.contains { index in
            row.withText(at: index) {
                !$0.isEmpty && Outline($0) == keyOutline
                    && names.target(of: String(decoding: $0, as: UTF8.self)) == .key
            }
        }
        guard mayNameKey else { return false }
        func named(_ targets: [Reading.Target]) -> [(offset: Int, element: Reading.Target)] {
            targets.enumerated().filter(\.element.isNamed)
        }
        let (these, first) = (named(HeaderSearch.texts(row).map(names.target)), named(layout.columns.map(\.target)))
        if these.elementsEqual(first, by: { $0.offset == $1.offset && $0.element == $1.element }) { return true }
        guard these.count >= 2 else { return false }
        let isPart = these.allSatisfy {
            $0.offset < layout.columns.count && layout.columns[$0.offset].target == $0.element
        }
        if isPart, hasGivenColumns || layout.hasSplitHeader { return true }
        throw FileRefusal(
            "a second table with other columns begins here", line: row.line,
            remedy: """
                give all tables the same columns, or each a file of its own; \
                \(option: "header", String(row.line)) reads only the table from here on
                """)
    }

    /// Whether the row has a text that is no count, as the name of a record is.
    private func hasName(_ row: FileRow) -> Bool {
        layout.columns.indices.contains { index in
            FilledCell.Kind(layout.columns[index].target) == .text
                && FilledCell(row, index, .text).map { !$0.isCount && !$0.isPlaceholder } == true
        }
    }

    /// Whether the row has a name, and a number, a date or a truth value where records have these.
    private func hasValues(_ row: FileRow) -> Bool {
        layout.columns.indices.contains { index in
            FilledCell(row, index, FilledCell.Kind(layout.columns[index].target))?.isValue == true
        } && hasName(row)
    }

    /// Whether the word for a total replaces the key or the row's number, or is anywhere in a row without a key.
    private func isTotal(_ row: FileRow, _ key: Outline) -> Bool {
        (0..<(key.isEmpty ? row.cells.count : keyColumn + 1)).contains { index in
            (key.isEmpty || index == keyColumn || !layout.columns[index].target.isNamed)
                && row.withText(at: index, FormWords.isTotal)
                && !(index == keyColumn && row.withText(at: index, FormWords.isNumbered) && hasName(row))
        }
    }

    private func isFooter(_ row: FileRow, _ key: Outline) -> Bool {
        guard key.isEmpty || key.isWords, lastRecordLine > 0 else { return false }
        let followsGap = row.line > nextLine || last == .total
        guard !hasWordKeys || followsGap else {
            return row.withText(at: keyColumn) { FormWords.mayBeCaption($0) && FormWords.isCaption($0) }
                && !hasValues(row)
        }
        if row.withText(at: keyColumn, { FormWords.isCaption($0) }) { return true }
        guard key.isEmpty || !hasValues(row) else { return false }
        let withDates = followsGap || !key.hasDigit
        let hasCaption = row.cells.indices.contains { index in
            row.withText(at: index) { FormWords.isCaption($0, withDates: withDates) }
        }
        if hasCaption { return true }
        guard !hasWordKeys else { return false }
        let first = row.cells.indices.first { index in row.withText(at: index) { !$0.isEmpty } } ?? 0
        if row.withText(at: key.isEmpty ? first : keyColumn, FormWords.isOfficeOrNote) { return true }
        return !key.isEmpty && followsGap && !row.bytes.contains { $0 &- 0x30 < 10 }
    }
}

/// A cell's outline, from one pass over its bytes. Two spellings of a name are equal: case, vowels, accents and
/// punctuation do not count.
private struct Outline: Equatable {
    private var consonants: UInt64 = 0
    let isEmpty: Bool
    private(set) var hasDigit = false
    /// The cell has a space or a colon.
    private(set) var isWords = false

    /// A bit for each letter from `a` on, but for those that take accents: the vowels and `d`.
    private static let unaccented: UInt32 = 0b10_1110_1111_1011_1110_1110_0110

    init(_ text: UnsafeRawBufferPointer) {
        isEmpty = text.isEmpty
        for byte in text {
            let letter = (byte | 0x20) &- 0x61
            if byte &- 0x30 < 10 {
                hasDigit = true
                consonants = consonants &* 131 &+ UInt64(byte)
            } else if letter < 26, Self.unaccented >> UInt32(letter) & 1 == 1 {
                consonants = consonants &* 131 &+ UInt64(byte | 0x20)
            } else if byte <= 0x20 || byte == UInt8(ascii: ":") {
                isWords = true
            }
        }
    }

    static func == (a: Outline, b: Outline) -> Bool { a.consonants == b.consonants }
}

extension FileRow {
    /// Lends the text that a cell shows, without white space at its ends; an empty one if the row is shorter.
    func withText<Result>(at index: Int, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        let range = index < cells.count ? cells[index].start..<cells[index].end : 0..<0
        return bytes.withUnsafeBytes { bytes in
            let text = UnsafeRawBufferPointer(rebasing: bytes[range])
            guard !text.isEmpty, cells[index].kind == .formattedNumber else { return body(text.trimmed) }
            let cell = FormattedNumber(text)
            return body(cell.shown ?? cell.number)
        }
    }
}
