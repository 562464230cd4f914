import Core
import Records
import Tabular

/// Where a file has its records, and what its columns are called.
package struct FileLayout {
    enum Rows {
        case csv(TextForm, separator: Unicode.Scalar)
        case json(TextForm, JSONRows.Layout, ColumnNames)
        case sheet(Workbook, Int)
    }

    package let file: InputFile
    let rows: Rows
    /// Rows before the first record.
    var skippedRows = 0
    /// The line of the first record, or one after the header.
    var firstLine = 1
    /// The line of the header, or of its lower row; 0 without one.
    var headerLine = 0
    package var columns: [Reading.Column] = []
    /// What the row that numbers the columns has in the key's column; nil without such a row.
    var numberingKey: String?
    /// The first row, if it may number the columns as well as be a record; 0 for none.
    var doubtfulLine = 0
    /// The header has two rows, of which the upper one names only some columns.
    var hasSplitHeader = false
    /// `FileRow.marksExactText` of the header.
    var hasExactText: Bool = false
    /// Notes for the user on the parts of the file that are not read.
    var notes: [OptionText] = []
    /// Why the rows may not be all of the file's records, and what settles it.
    var omission: FileRefusal?

    /// The records' rows, from the first on.
    func open() throws(FileRefusal) -> any RowReader {
        let reader: any RowReader
        switch rows {
        case let .csv(form, separator): reader = CSVRows(TextBlocks(file, form), separator: separator)
        case let .json(form, layout, names): reader = JSONRows(TextBlocks(file, form), layout, role: names.role)
        case let .sheet(workbook, sheet): reader = try workbook.rows(of: sheet)
        }
        var row = FileRow()
        for _ in 0..<skippedRows { guard try reader.next(&row) else { break } }
        return reader
    }

    mutating func take(_ header: HeaderSearch.Header, _ rows: [FileRow]) {
        skippedRows = header.rows
        firstLine = header.rows < rows.count ? rows[header.rows].line : (rows.last?.line ?? 0) + 1
        headerLine = header.lowerLine ?? header.line
        columns = header.columns
        hasExactText = header.rows == 1 && rows.first?.marksExactText == true
        (numberingKey, doubtfulLine, hasSplitHeader) = (header.numberingKey, header.doubtfulLine, header.isSplit)
    }

    var isJSON: Bool { if case .json = rows { true } else { false } }

    /// Whether it is the first sheet of a workbook that has the sheets of an export.
    var isExportedSheet: Bool {
        guard case let .sheet(workbook, 0) = rows else { return false }
        return workbook.sheets.map(\.name) == ["Dữ liệu", "Nguồn"]
    }

    /// The character between cells; nil unless the file is CSV.
    var separator: Unicode.Scalar? { if case let .csv(_, separator) = rows { separator } else { nil } }

    /// The file's encoding; nil for a workbook, whose XML declares it.
    var encoding: TextEncoding? {
        switch rows {
        case let .csv(form, _), let .json(form, _, _): form.encoding
        case .sheet: nil
        }
    }
}

/// Finds a file's layout by its beginning.
struct LayoutSearch {
    let file: InputFile
    let names: ColumnNames
    let options: ReadingHints

    private static let startBytes = 1 << 18
    static let separators: [Unicode.Scalar] = [",", ";", "\t", "|"]

    /// The form of the file's text, its beginning in UTF-8, and its format; nil for a workbook.
    func start() throws(FileRefusal) -> (form: TextForm, text: [UInt8], format: FileFormat)? {
        let bytes = try file.bytes(at: 0, count: Self.startBytes)
        guard !bytes.isEmpty else { throw FileRefusal("the file is empty; expected a header line") }
        let isWorkbook = try FormatRecognition.isWorkbook(bytes, name: file.name)
        if options.format.map({ $0 == .workbook }) ?? isWorkbook { return nil }
        let form = try TextForm(file, given: options.encoding)
        var text: [UInt8] = []
        var blocks = TextBlocks(file, form, blockBytes: Self.startBytes)
        _ = try blocks.append(to: &text)
        let found = try FormatRecognition.format(of: text, name: file.name)
        return (form, text, options.format ?? found)
    }

    func layout() throws(FileRefusal) -> FileLayout {
        guard let (form, text, format) = try start() else { return try sheet() }
        guard format == .csv else {
            let objects = JSONRecognition.layout(of: text, names: names, options: options)
            var layout = FileLayout(file: file, rows: .json(form, objects, names))
            guard case let .list(list) = objects else { return layout }
            try CodedObjectSearch(names: names, options: options).checkGroups(of: list)
            if let member = list.member { layout.notes.append("only the member \"\(member)\" of each object") }
            if list.levels.last?.column == names.keyName { layout.notes.append("the names of the objects as keys") }
            return layout
        }
        return try table(form)
    }

    // MARK: CSV

    private func table(_ form: TextForm) throws(FileRefusal) -> FileLayout {
        var best: (layout: FileLayout, header: HeaderSearch.Header)?
        var refusal: FileRefusal?
        // The rows as read with a separator that splits them.
        var seen: [FileRow] = []
        var given: [(layout: FileLayout, fitting: Int, width: Int)] = []
        var tables: [(layout: FileLayout, rows: [FileRow])] = []
        for separator in options.separator.map({ [$0] }) ?? Self.separators {
            let layout = FileLayout(file: file, rows: .csv(form, separator: separator))
            let rows: [FileRow]
            do throws(FileRefusal) {
                rows = try firstRows(CSVRows(TextBlocks(file, form, blockBytes: 1 << 16), separator: separator))
            } catch {
                refusal = refusal ?? error
                continue
            }
            if rows.contains(where: { $0.cells.count > 1 }) { seen = rows }
            if let columns = options.columns {
                let counts = rows.map(\.cells.count)
                given.append((try self.given(layout, rows), counts.count { $0 == columns.count }, counts.max() ?? 0))
                continue
            }
            tables.append((layout, rows))
        }
        // A search with a wrong separator is slow, and cannot beat a header that has all names.
        let widths: [Int] = tables.map { $0.rows.reduce(0) { $0 + $1.cells.count } }
        var headers: [HeaderSearch.Header?] = tables.map { _ in nil }
        for index in tables.indices.sorted(by: { widths[$0] > widths[$1] }) {
            headers[index] = header(in: tables[index].rows)
            if headers[index]?.named ?? 0 >= max(2, names.names.count) { break }
        }
        for case (var table, let header?) in zip(tables, headers) where header.named > best?.header.named ?? 0 {
            take(header, table.rows, into: &table.layout)
            best = (table.layout, header)
        }
        // With the wrong separator a row is one cell, which may still look like the key's name.
        if best?.header.named ?? 0 < 2, given.allSatisfy({ $0.fitting == 0 }) { try refuseOtherSeparator(form) }
        if let refusal, best.map({ $0.header.columns.count == 1 }) ?? seen.isEmpty { throw refusal }
        // Otherwise headings that are not UTF-8 would be refused as unknown, with the advice to ignore their columns.
        if best?.header.columns.contains(where: { $0.name.unicodeScalars.contains("\u{FFFD}") }) == true {
            try checkLetters(seen.filter { $0.line == best?.header.line }, form)
        }
        if let layout = try Self.fitting(given) ?? best?.layout { return layout }
        try checkLetters(seen, form)
        throw noHeader
    }

    /// A header in letters of another encoding, or of an old font, names nothing.
    func checkLetters(_ rows: [FileRow], _ form: TextForm) throws(FileRefusal) {
        guard options.encoding?.isUnicode != true else { return }
        let cells = rows.flatMap { row in row.cells.map { (line: row.line, text: row.bytes[$0.start..<$0.end]) } }
        let broken = cells.filter { String(validating: $0.text, as: UTF8.self) == nil }
        let isMixed = cells.contains {
            $0.text.withUnsafeBytes(\.hasUnicodeLetters) && String(validating: $0.text, as: UTF8.self) != nil
        }
        if let first = broken.first, form.encoding == .utf8 {
            let lost = cells.filter { cell in
                var latin: String = String(String.UnicodeScalarView(cell.text.map { Unicode.Scalar($0) }))
                return latin.withUTF8 { LetterDamage.of(UnsafeRawBufferPointer($0)) } == .questionMarks
            }
            if lost.count * 10 >= broken.count {
                throw .damaged(.questionMarks, line: lost[0].line, in: .windows1252)
            }
            throw .notUTF8(line: first.line, isMixed: isMixed)
        }
        for cell in cells {
            if let damage = cell.text.withUnsafeBytes({ LetterDamage.of($0) }),
                options.encoding == nil || damage == .questionMarks
            {
                throw .damaged(damage, line: cell.line, in: form.encoding, isMixed: isMixed)
            }
        }
    }

    /// The separator that gives the most rows as many cells as there are names, or else the most cells.
    private static func fitting(
        _ given: [(layout: FileLayout, fitting: Int, width: Int)]
    ) throws(FileRefusal) -> FileLayout? {
        guard let best = given.max(by: { ($0.fitting, $0.width) < ($1.fitting, $1.width) }) else { return nil }
        // Decimal commas may give a row as many cells as semicolons do.
        guard best.width == 1 || given.count(where: { ($0.fitting, $0.width) == (best.fitting, best.width) }) == 1
        else {
            throw FileRefusal(
                "two separators give the rows the same number of cells",
                remedy:
                    "\(option: "separator", "semicolon") or \(option: "separator", "comma"), whichever separates them")
        }
        return best.layout
    }

    private func firstRows(_ reader: any RowReader) throws(FileRefusal) -> [FileRow] {
        var rows: [FileRow] = []
        try readFirstRows(reader, into: &rows)
        return rows
    }

    func readFirstRows(_ reader: any RowReader, into rows: inout [FileRow]) throws(FileRefusal) {
        while rows.count < max(HeaderSearch.rowsMax, (options.header ?? 0) + 4) {
            var row = FileRow()
            guard try reader.next(&row) else { break }
            rows.append(row)
        }
    }

    /// Takes the header, and notes what it leaves out that may be records.
    func take(_ header: HeaderSearch.Header, _ rows: [FileRow], into layout: inout FileLayout) {
        layout.take(header, rows)
        if header.columns.contains(where: { FilledCell.Kind($0.target) == .number }),
            let unit = rows.prefix(while: { $0.line < header.line })
                .first(where: { HeaderSearch.texts($0).contains(where: FormWords.namesMultiple) })
        {
            layout.notes.append("numbers not multiplied by the unit in line \(String(unit.line))")
        }
        guard options.header == nil else {
            if header.numberingKey != nil { layout.notes.append("without the row of column numbers") }
            return
        }
        guard let line = HeaderSearch.lineLikeARecord(above: header, rows) else { return }
        layout.notes.append("without what looks like records above the header, from line \(String(line))")
        layout.omission = FileRefusal(
            "this row above the header looks like a record, and is not read", line: line,
            remedy: "move it below the header, or \(option: "header", String(header.line)) if it is no record")
    }

    func header(in rows: [FileRow], isExportedSheet: Bool = false) -> HeaderSearch.Header? {
        let search = HeaderSearch(names: names, isExportedSheet: isExportedSheet)
        guard let line = options.header else {
            let header: HeaderSearch.Header? = search.header(in: rows)
            return search.joined(in: rows, at: nil, betterThan: header) ?? header
        }
        guard let index = rows.firstIndex(where: { $0.line == line }) else { return nil }
        let header: HeaderSearch.Header? = search.header(in: rows, at: index).flatMap { $0.keyColumn == nil ? nil : $0 }
        return search.joined(in: rows, at: index, betterThan: header) ?? header.map { search.extended($0, rows) }
    }

    /// The columns that a user has named, instead of the header or without one.
    func given(_ layout: FileLayout, _ rows: [FileRow]) throws(FileRefusal) -> FileLayout {
        var layout = layout
        for name in options.columns ?? [] {
            let target = name.isEmpty ? .none : names.target(of: name)
            guard target != .unknown else {
                throw FileRefusal(
                    "the dataset has no field of this name\(names.hint(name))", column: name,
                    remedy: "\(option: "columns") takes names of fields")
            }
            layout.columns.append(.init(name, target))
        }
        if let line = options.header {
            layout.skippedRows = rows.prefix { $0.line <= line }.count
            layout.firstLine = line + 1
            let named = HeaderSearch.Header(columns: layout.columns, rows: layout.skippedRows, named: 0, line: line)
            let header = HeaderSearch(names: names).extended(named, rows)
            if header.rows > named.rows || header.doubtfulLine > 0 { take(header, rows, into: &layout) }
        } else if let first = rows.first(where: \.hasContent),
            zip(HeaderSearch.texts(first), layout.columns).contains(where: {
                $1.target.isNamed && names.target(of: $0) == $1.target
            })
        {
            throw FileRefusal(
                "this row names the columns too", line: first.line,
                remedy: "\(option: "header", String(first.line)) as well leaves it out")
        }
        return layout
    }

    var noHeader: FileRefusal {
        let name = names.keyName
        guard options.header == nil else {
            return FileRefusal("this row does not name the key \(name)", line: options.header ?? 0)
        }
        // Real names would be pasted, and would swap columns of a file that has another order.
        let example: String = "COLUMN,COLUMN"
        // A key that `kho dataset infer` makes of columns is called so.
        if name == "key", options.keyColumns.isEmpty {
            return FileRefusal(
                "no row names the key \(name): it may be made of other columns",
                remedy:
                    "\(option: "key-from", "COLUMN,COLUMN") joins them, as in the command that kho dataset infer printed; only for a file without a header line: \(option: "columns", example)"
            )
        }
        return FileRefusal(
            "no row names the key \(name): the file has no header line, or calls the key otherwise",
            remedy:
                "\(option: "columns", example) gives the columns' names in their order, an empty one for a column to be left out; \(option: "header", "1") as well, if line 1 has other names"
        )
    }
}

extension FileLayout {
    /// Whether it may be the CSV that an export writes for programs, which escapes only texts that could run.
    func mayBePlainExport(_ names: ColumnNames) -> Bool {
        guard case let .csv(form, separator) = rows else { return false }
        return separator == "," && form.start == 0 && hasExactNames(names)
    }

    func hasExactNames(_ names: ColumnNames) -> Bool {
        columns.allSatisfy { names.exactTarget(of: $0.name) != .unknown }
    }

    /// Whether an `Apostrophe` is no part of its text. In JSON and in a workbook it is.
    func dropsApostrophes(_ names: ColumnNames) -> Bool { separator != nil && !mayBePlainExport(names) }

    /// `Reading.dropsEscapes`.
    var dropsEscapes: Bool { separator != nil && !hasExactText }
}
