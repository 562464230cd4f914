import Core
import Records
import Tabular

/// The first pass over a file: reads each cell of each row, so that no rule comes from a sample. `reading` then says
/// how the second pass makes records of them, or why that would be guesswork.
struct Survey {
    let layout: FileLayout
    let options: ReadingHints
    let codeDigits: CodeDigits
    let names: ColumnNames
    /// The parts of a joined key; nil if the file has a column for the key.
    let keyParts: KeyParts?
    private(set) var columns: [ColumnSurvey]
    /// The columns by which records are told from other rows. The first part of a joined key is the key here.
    private var roles: [Reading.Column] = []
    /// The hashes of the keys. A joined key contributes only its first part, since the notation of the others is not
    /// known yet.
    private(set) var keys = KeyHashes()
    /// The number of rows that are not empty.
    private(set) var rows = 0
    private(set) var lastLine = 0
    /// Whether some ordinary cells are quoted without need, and whether some are unquoted and empty.
    private(set) var quotesOrdinaryCells = false
    private(set) var hasEmptyCells = false
    /// The first row with more in it than the header has columns.
    private(set) var longLine = 0
    /// The last row, if it looks like the sum of the others; 0 for none.
    private(set) var totalLine = 0
    /// The rows with fewer cells than the header, by that number: how many there are, and the line of the first.
    private var shortRows: [Int: (count: Int, line: Int)] = [:]
    /// The number of hidden rows in a sheet. They are imported too.
    private(set) var hiddenRows = 0
    /// Rows that are no records, in their order. They count for nothing else.
    private(set) var asides: [(line: Int, kind: RowSorter.Aside)] = []
    /// How many rows have as many cells as the header, one more, two more, and so on.
    private var widths: [Int] = []
    private var lastRecordLine = 0
    /// The first line of CSV with a cell whose lines look like records.
    private(set) var swallowingLine = 0
    /// The member by which JSON says that its list has further pages.
    private(set) var pageMember: String?
    /// A member of JSON with a list of objects that is not read.
    private(set) var otherList: String?
    /// The first object of JSON under a code that is stored nowhere; 0 for none.
    private(set) var droppedCodeLine: Int = 0
    private(set) var oddRows: OddRows?
    /// The rows ahead whose values have shown an earlier reading that they are no records.
    private var rejected: ArraySlice<OddRows.Finding> = []
    /// The order of the keys; nil while other rows are told from records.
    private var order: KeyOrder?
    /// The rows ahead that an earlier reading took for no records, and what this one says of those that it has passed.
    private var doubted: ArraySlice<(line: Int, kind: RowSorter.Aside)> = []
    private var verdicts: [(line: Int, verdict: RowComparison.Verdict)] = []
    private var keyColumn: Int?
    /// The keys that have a line break or a tab, as they are written.
    private(set) var wrappedKeys: [[UInt8]] = []
    private var keyText = KeyText(reading: Reading(columns: []), digits: 0)

    init(_ layout: FileLayout, names: ColumnNames, options: ReadingHints, codeDigits: CodeDigits, keyParts: KeyParts?) {
        self.keyParts = keyParts
        self.layout = layout
        self.names = names
        self.options = options
        self.codeDigits = codeDigits
        columns = []
        for column in layout.columns { add(column) }
        oddRows = OddRows(roles)
    }

    /// Reads the whole file. An export has only records, whatever their keys look like, so a file that may be one and
    /// has other rows is read once more. So is any other file in which only the values show such rows.
    mutating func run() throws(FileRefusal) {
        var whole = self
        try read()
        if !hasOwnValues, let odd = oddRows?.findings.filter(\.isCertain), !odd.isEmpty {
            self = whole
            rejected = odd[...]
            return try read()
        }
        var doubted = asides
        if totalLine > 0 { doubted.insert((totalLine, .total), at: asides.count { $0.line < totalLine }) }
        guard !doubted.isEmpty, options.columns == nil, hasOwnValues, !asides.contains(where: { $0.kind == .header })
        else { return }
        whole.order = KeyOrder()
        whole.doubted = doubted.filter { $0.kind != .numbering }[...]
        do { try whole.read() } catch { return }
        guard let order = whole.order, order.count == whole.rows, whole.hasOwnValues else { return }
        guard layout.separator == nil || whole.shortRows.isEmpty else { return }
        // Texts and numbers alone prove little. But an export is sorted, and a form has its totals and signatures last.
        let last = whole.verdicts.filter { $0.line >= lastRecordLine }.map(\.verdict).max() ?? .record
        let isExport =
            order.ascends
            ? last == .record || last == .unclear && whole.isOwn
            : whole.isOwn && whole.verdicts.allSatisfy { $0.verdict == .record }
        guard isExport else { return }
        whole.totalLine = 0
        self = whole
    }

    private mutating func read() throws(FileRefusal) {
        let reader = try layout.open()
        var row = FileRow()
        let csv = reader as? CSVRows
        var sorter = order == nil ? RowSorter(layout, names: names.callingKey(as: roles), options: options) : nil
        var comparison = RowComparison(roles)
        while try reader.next(&row) {
            lastLine = row.line
            guard row.fault == nil else { continue }
            if row.cells.count > columns.count, layout.isJSON { addColumns(reader.names) }
            guard row.hasContent else { continue }
            let end = csv?.line ?? row.line + 1
            if let next = doubted.first {
                if next.line == row.line {
                    verdicts.append((row.line, comparison.verdict(on: row, doubted.removeFirst().kind)))
                }
                comparison.add(row, end: end)
            }
            if rejected.first?.line == row.line {
                asides.append((row.line, rejected.removeFirst().isSum ? .total : .footer))
                sorter?.skip(to: end)
            } else if let aside = try sorter?.sort(row, end: end) {
                asides.append((row.line, aside))
            } else if end > row.line + 1, addSwallowedKeys(row), hasWrappedKey(row) {
                asides.append((row.line, .swallowing))
            } else {
                add(row)
            }
        }
        // That the row only numbers the columns is a guess, for which no record may be removed.
        if rows > 0, let key = layout.numberingKey, !key.isEmpty { keys.insert(Array(key.utf8)) }
        keys.sort()
        lastRecordLine = sorter?.lastRecordLine ?? lastLine
        if let json = reader as? JSONRows {
            (pageMember, otherList, droppedCodeLine) = (json.pageMember, json.otherList, json.droppedCodeLine)
        }
        guard let sheet = reader as? WorkbookRows else { return }
        hiddenRows = sheet.hiddenRows
        try check(sheet)
    }

    /// The most cells that a record may have. Some programs end every line with a separator; a line that is longer than
    /// most others has one in a value, even if its last cell is empty.
    var widthMax: Int {
        guard layout.separator != nil, let most = widths.max(), let more = widths.firstIndex(of: most) else {
            return .max
        }
        return columns.count + more
    }

    /// The fewest cells that a record may have: as many as half of the lines have. A shorter line is cut off, or has
    /// lost a separator. Beside a line that is too long, no short one can be told from such a line.
    var widthMin: Int {
        guard longLine == 0 else { return columns.count }
        guard layout.separator != nil else { return 0 }
        var shorter = 0
        let usual = shortRows.keys.sorted().first { width in
            shorter += shortRows[width]?.count ?? 0
            return shorter * 2 > rows
        }
        // Some programs end each line with separators.
        let used = columns.lastIndex { !$0.column.name.isEmpty || $0.firstLine > 0 } ?? 0
        return min(usual ?? columns.count, used + 1)
    }

    /// The first line of CSV that is taken although it lacks the cell of a field; nil if there is none.
    var shortLine: Int? {
        guard layout.separator != nil, let last = columns.lastIndex(where: { $0.column.target.field != nil }) else {
            return nil
        }
        let fewest = widthMin
        return shortRows.filter { $0.key >= fewest && $0.key <= last }.map(\.value.line).min()
    }

    private mutating func addColumns(_ names: [String]) {
        for name in names[columns.count...] { add(Reading.Column(name, self.names.target(of: name))) }
    }

    private mutating func add(_ column: Reading.Column) {
        var column = column
        if isIgnored(column.name), keyParts?.contains(column.target) != true { column.target = .none }
        roles.append(column)
        if column.target == .key, keyColumn == nil {
            keyColumn = columns.count
            // As the second pass makes the keys, so that both find the same ones.
            var reading = Reading(columns: [])
            reading.isJSON = layout.isJSON
            reading.dropsApostrophes = layout.dropsApostrophes(names)
            reading.dropsEscapes = layout.dropsEscapes
            keyText = KeyText(reading: reading, digits: options.digits.value(column.name, names.keyName) ?? 0)
        }
        let isInKey: Bool = keyParts?.contains(column.target) ?? (column.target == .key)
        var digits = codeDigits.of(column.target)
        if column.target == .key, let keyParts {
            column.target = .field(keyParts.fields[0])
            if keyParts.fields.count > 1 || digits == 0 { digits = codeDigits.of(column.target) }
        }
        if digits == 0, let fields = keyParts?.fields, fields.count == codeDigits.parts.count,
            let part = column.target.field.flatMap(fields.firstIndex)
        {
            digits = codeDigits.parts[part]
        }
        columns.append(ColumnSurvey(column, codeDigits: digits, isInKey: isInKey))
    }

    /// The survey with a last column for the joined key, which has no cells in the file.
    var withJoinedKey: Survey {
        var survey = self
        survey.columns.append(ColumnSurvey(.init(names.keyName, .key), codeDigits: 0))
        return survey
    }

    /// Whether a user leaves the column out. Written otherwise than in the file, the name holds for a column only where
    /// no other one is called just so. Control characters may be written as messages show them.
    func isIgnored(_ name: String) -> Bool {
        options.ignored.contains { ignored in
            ignored == name || ignored == name.showingHidden
                || !layout.columns.contains { $0.name == ignored } && !layout.isJSON
                    && LookAlikes.replacing(in: ignored).plainTitle == LookAlikes.replacing(in: name).plainTitle
        }
    }

    private mutating func add(_ row: FileRow) {
        rows += 1
        if row.cells.count < columns.count {
            shortRows[row.cells.count, default: (0, row.line)].count += 1
        } else {
            let more = row.cells.count - columns.count
            while widths.count <= more { widths.append(0) }
            widths[more] += 1
        }
        row.bytes.withUnsafeBytes { bytes in
            totalLine = !layout.isJSON && Self.isTotal(row, bytes, keyColumn, roles) ? row.line : 0
            for (index, cell) in row.cells.enumerated() {
                let text = UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end])
                guard index < columns.count else {
                    if longLine == 0, !text.trimmed.isEmpty { longLine = row.line }
                    continue
                }
                if cell.kind == .text, text.isEmpty { hasEmptyCells = true }
                if cell.kind == .quoted, !quotesOrdinaryCells { quotesOrdinaryCells = Self.isOrdinary(text) }
                columns[index].add(cell.kind, text, line: row.line)
                if index == keyColumn { add(key: cell.kind, text) }
            }
        }
        if totalLine == 0 { oddRows?.add(row) }
    }

    /// That the lines of a cell are no records is a guess, for which no record may be removed. Returns whether
    /// they look like records.
    private mutating func addSwallowedKeys(_ row: FileRow) -> Bool {
        guard let keyColumn, keyColumn < row.cells.count, let separator = layout.separator,
            let lines = row.swallowedLines(separator: separator)
        else { return false }
        if swallowingLine == 0 { swallowingLine = row.line }
        for line in lines {
            if let key = line[keyColumn].withUnsafeBytes({ try? keyText.key(.text, $0) }) { keys.insert(key) }
        }
        return true
    }

    private func hasWrappedKey(_ row: FileRow) -> Bool {
        columns.indices.contains { columns[$0].isInKey && row.withText(at: $0, KeyText.hasBreak) }
    }

    /// Whether the row has the word for a total instead of a key, and besides only numbers or counts: `3 cơ sở`.
    /// It is static, since a method would copy the whole survey for each row.
    private static func isTotal(
        _ row: FileRow, _ bytes: UnsafeRawBufferPointer, _ keyColumn: Int?, _ roles: [Reading.Column]
    ) -> Bool {
        func text(_ cell: FileCell) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end]).trimmed
        }
        guard let keyColumn, keyColumn < row.cells.count, Words.isTotal(text(row.cells[keyColumn]))
        else { return false }
        return !zip(roles, row.cells).contains { column, cell in
            guard let kind = column.target.field?.kind, ![.int64, .double, .decimal].contains(kind) else {
                return false
            }
            return text(cell).first.map { kind != .string || $0 &- 0x30 >= 10 || !text(cell).contains(0x20) } ?? false
        }
    }

    private mutating func add(key kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer) {
        let text = cell.trimmed
        if keyText.digits == 0, text.first != Apostrophe.byte,
            text.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "=") })
        {
            guard !text.isEmpty else { return }
            keys.insert(text)
            order?.add(Array(text))
        } else if let key = try? keyText.key(kind, text) {
            keys.insert(key)
            order?.add(key)
            // A record may be stored with the line break, and a mirror must not remove it.
            guard KeyText.hasBreak(text) else { return }
            let wrapped = KeyText.typed(String(decoding: text, as: UTF8.self))
            keys.insert(wrapped)
            if wrapped.count <= Limits.recordKeyBytes { wrappedKeys.append(wrapped) }
        }
    }

    /// Whether quotation marks around the text can only come from a program that writes them around everything.
    private static func isOrdinary(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first != UInt8(ascii: "=") && !NumberText(text).hasSign && !MisreadText.matches(text)
    }

    /// Checks what a sheet declares after its rows.
    private func check(_ sheet: WorkbookRows) throws(FileRefusal) {
        let rejected = Set(asides.map(\.line) + [totalLine])
        for cells in sheet.mergedCells {
            if cells.firstRow > lastRecordLine, lastRecordLine > 0 { continue }
            if cells.firstRow == cells.lastRow, rejected.contains(cells.firstRow) { continue }
            let named = columns.indices.clamped(to: cells.firstColumn..<cells.lastColumn + 1)
                .filter { columns[$0].column.target.isNamed }
            let first = layout.firstLine
            guard !named.isEmpty, cells.lastRow >= first, cells.lastRow > max(first, cells.firstRow) || named.count > 1
            else { continue }
            throw FileRefusal(
                "a merged cell covers the cells of several records or fields, which would be read as empty",
                column: columns[named[0]].column.name, line: cells.firstRow,
                remedy: "split the merged cells and fill in each of them")
        }
    }
}

extension ColumnSurvey {
    /// Whether the column only counts the rows, under no name or a usual one.
    var numbersRows: Bool { countsRows && column.mayNumberRows }
}

extension FileRow {
    /// Whether any cell has content.
    var hasContent: Bool {
        fault != nil
            || bytes.withUnsafeBytes { bytes in
                cells.contains { !UnsafeRawBufferPointer(rebasing: bytes[$0.start..<$0.end]).trimmed.isEmpty }
            }
    }
}
