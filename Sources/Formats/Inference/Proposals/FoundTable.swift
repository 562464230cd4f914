import Core
import Records
import Tabular

/// The table of a file whose dataset is not known yet: its sheet, separator and header, or its list in JSON.
struct FoundTable {
    /// The layout, whose columns have the file's titles and no targets. JSON names its columns while it is read.
    private(set) var layout: FileLayout
    /// The lines of the header; nil without one.
    private(set) var header: ClosedRange<Int>?
    /// A line above the header that looks like a record.
    private(set) var doubtfulLine: Int?
    /// The first rows below the header.
    private(set) var firstRows: [FileRow] = []
    /// The sheet that is read, and the others that have something in them.
    private(set) var sheet: String?
    private(set) var otherSheets: [String] = []
    /// What the layout leaves out by a guess.
    private(set) var warnings: [String] = []
    /// Why no dataset is proposed for it.
    private(set) var refusal: FileRefusal?

    init(_ file: InputFile, _ options: ReadingHints) throws(FileRefusal) {
        let search = LayoutSearch(file: file, names: Self.names(of: []), options: options)
        guard let (form, text, format) = try search.start() else {
            self = try Self.sheet(search)
            return
        }
        guard format == .json else {
            self = try Self.table(search, form)
            return
        }
        let (objects, members) = JSONRecognition.layoutWithoutNames(of: text)
        self.init(FileLayout(file: file, rows: .json(form, objects, Self.names(of: members))), [], options)
        guard case let .list(list) = objects, let member = list.member else { return }
        let dropped = JSONRecognition.outerMembers(list, in: text)
        if dropped.contains("id") {
            warnings.append("the id of each object is not imported: copy it into the member \"\(member)\"")
        }
        if dropped.contains("geometry") {
            warnings.append("the coordinates of each object are not imported: copy them into the member \"\(member)\"")
        }
    }

    /// Gives the codes under which JSON has its objects a column.
    mutating func addOwnCodes() {
        guard case let .json(form, .list(list), names) = layout.rows else { return }
        let coded: JSONRows.List = list.withOwnCodes(in: CodedObjects.ownColumn)
        layout = FileLayout(file: layout.file, rows: .json(form, .list(coded), names))
    }

    private init(_ layout: FileLayout, _ rows: [FileRow], _ options: ReadingHints) {
        self.layout = layout
        let search = TitleSearch(rows)
        var found: TitleSearch.Header?
        if let names = options.columns {
            let end = rows.prefix { $0.line <= options.header ?? 0 }.count
            found = .init(rows: max(0, end - 1)..<end, titles: names)
        } else if let line = options.header {
            found = rows.firstIndex { $0.line == line }.map(search.header(at:))
        } else {
            found = search.header
            doubtfulLine = found.flatMap(search.lineLikeARecord)
            warnings = found.map(search.warnings) ?? []
            refusal = found.flatMap(search.refusalOfLowerTitles)
        }
        guard let found else { return }
        if !found.rows.isEmpty { header = rows[found.rows.lowerBound].line...rows[found.rows.upperBound - 1].line }
        firstRows = rows[found.rows.upperBound...].filter(\.hasContent)
        self.layout.skippedRows = found.rows.upperBound
        self.layout.headerLine = rows.prefix(found.rows.upperBound).last?.line ?? 0
        self.layout.columns = found.titles.map { .init($0, .unknown) }
    }

    /// The members of a record, by which further records are told from other objects.
    private static func names(of members: [String]) -> ColumnNames {
        let fields = members.dropFirst().prefix(Limits.fieldsPerDataset).enumerated().map { index, name in
            FieldDefinition(id: FieldID(UInt16(index + 1)), name: name, kind: .string)
        }
        return ColumnNames(schema: Schema(version: 0, fields: fields), keyName: members.first ?? "")
    }

    static var empty: FileRefusal { FileRefusal("the file has no records") }

    /// Finds the table with the separator that gives the most lines one number of cells. Values have commas more often
    /// than the others.
    private static func table(_ search: LayoutSearch, _ form: TextForm) throws(FileRefusal) -> FoundTable {
        var best: (separator: Unicode.Scalar, rows: [FileRow], score: Int)?
        var refusal: FileRefusal?
        try search.refuseOtherSeparator(form)
        for separator in search.options.separator.map({ [$0] }) ?? LayoutSearch.separators {
            var rows: [FileRow] = []
            do throws(FileRefusal) {
                let text = TextBlocks(search.file, form, blockBytes: 1 << 16)
                try search.readFirstRows(CSVRows(text, separator: separator), into: &rows)
            } catch {
                refusal = refusal ?? error
                continue
            }
            // Footnotes may outnumber the rows of a short table, and have commas of their own.
            let table: [FileRow] = Footnotes.removed(from: rows)
            let wide: [FileRow] = table.filter { $0.cells.count > 1 }
            // Rows would be the wrong measure: a wrong separator misses quotation marks, and makes a row of each line.
            var lines: [Int: Int] = [:]
            for row in wide { lines[row.cells.count, default: 0] += 1 + row.bytes.count { $0 == 0x0A } }
            // In a list of one column only the values have the character: the first row has not, and it is never
            // next to quotation marks.
            let isList: Bool =
                wide.count * 2 < table.count && table.last?.cells.count == 1
                && (wide.count < 2 || table[0].cells.count == 1)
                && wide.count { $0.cells.contains { $0.kind == .quoted } } < 2
            let score = isList ? 0 : lines.values.max() ?? 0
            let winsTie = score > 0 && best?.separator == ","
            if best.map({ score > $0.score || winsTie && score == $0.score }) ?? true {
                best = (separator, rows, score)
            }
        }
        if let refusal, best?.score ?? 0 == 0 { throw refusal }
        guard let best else { throw empty }
        let layout = FileLayout(file: search.file, rows: .csv(form, separator: best.separator))
        let table = FoundTable(layout, best.rows, search.options)
        if table.layout.columns.contains(where: { $0.name.unicodeScalars.contains("\u{FFFD}") }) {
            try search.checkLetters(best.rows, form)
        }
        return table
    }

    /// The first of the largest tables, on a visible sheet and with a header if there is such a one.
    private static func sheet(_ search: LayoutSearch) throws(FileRefusal) -> FoundTable {
        let workbook = try Workbook(search.file)
        let sheets = try search.filledSheets(workbook)
        var best: (table: FoundTable, score: (Int, Int, Int), fault: FileRefusal?)?
        for (index, rows, fault) in sheets {
            var table = FoundTable(FileLayout(file: search.file, rows: .sheet(workbook, index)), rows, search.options)
            table.sheet = workbook.sheets[index].name
            table.otherSheets = sheets.filter { $0.index != index }.map { workbook.sheets[$0.index].name }
            let size = table.layout.columns.count * min(table.firstRows.count, HeaderSearch.rowsMax / 2)
            let score = (workbook.sheets[index].isHidden ? 0 : 1, table.header == nil || size == 0 ? 0 : 1, size)
            if best.map({ score > $0.score }) ?? true { best = (table, score, fault) }
        }
        guard let best else { throw empty }
        if let fault = best.fault { throw fault }
        return best.table
    }

    /// Whether an import that finds this layout reads the same rows. It may pass the columns' numbers and names.
    func hasRows(of other: FileLayout) -> Bool {
        switch (layout.rows, other.rows) {
        case let (.json(_, own, _), .json(_, others, _)): return own == others
        case let (.csv(_, own), .csv(_, others)): guard own == others else { return false }
        case let (.sheet(_, own), .sheet(_, others)): guard own == others else { return false }
        default: return false
        }
        return other.skippedRows == layout.skippedRows
            || other.skippedRows > layout.skippedRows && other.headerLine == layout.headerLine
    }
}
