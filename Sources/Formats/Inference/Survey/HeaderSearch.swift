import Records
import Tabular

/// Finds the header of a table: the row that names the key and the most fields. Above it may appear titles, below it
/// the columns' numbers and their names once more.
struct HeaderSearch {
    /// A header that was found.
    struct Header {
        var columns: [Reading.Column]
        /// Rows before the first record, the header's included.
        var rows: Int
        /// Columns that name something which the dataset has.
        var named: Int
        var line: Int
        /// The last line of a header of several rows.
        var lowerLine: Int?
        /// What the row that numbers the columns has in the key's column; nil without such a row.
        var numberingKey: String?
        /// The first row below it, if that may number the columns as well as be a record; 0 for none.
        var doubtfulLine = 0

        var isSplit: Bool { lowerLine != nil }
        var keyColumn: Int? { columns.firstIndex { $0.target == .key } }
    }

    /// The most rows that are searched.
    static let rowsMax = 32

    let names: ColumnNames
    /// The rows are of a workbook that an export may have written, which has titles for names.
    var isExportedSheet = false

    /// Finds the header; nil if no row names the key.
    func header(in rows: [FileRow]) -> Header? {
        var best: Header?
        for index in rows.indices where best?.named ?? 0 < names.names.count {
            guard let header = header(in: rows, at: index), header.columns.contains(where: { $0.target == .key })
            else { continue }
            // A table above this one is no title. The first pass refuses a second table with other columns.
            if let upper = best, upper.named > 1, hasRecords(extended(upper, rows), rows[..<index]) { break }
            if header.named > best?.named ?? 0 { best = header }
        }
        return best.map { extended($0, rows) }
    }

    /// The header as a proposal reads it: the titles of several rows are joined, and untitled first columns have the
    /// names of a proposal. Nil unless that names the key, and more columns than `plain` does.
    ///
    /// - Parameter index: the header's first row, if it is known.
    func joined(in rows: [FileRow], at index: Int?, betterThan plain: Header?) -> Header? {
        guard plain?.named ?? 0 < min(rows.map(\.cells.count).max() ?? 0, names.names.count) else { return nil }
        let search: TitleSearch = TitleSearch(rows)
        guard let found = index.map(search.header(at:)) ?? search.header, let last = found.rows.last,
            columns(found.titles).contains(where: \.target.isNamed)
        else { return nil }
        let untitled: [String] = ColumnTitle.names(Array(found.titles.prefix(while: \.isEmpty)))
        let columns: [Reading.Column] = columns(
            untitled.map { names.exactTarget(of: $0).isNamed ? $0 : "" } + found.titles.dropFirst(untitled.count))
        let header: Header = Header(
            columns: columns, rows: last + 1, named: columns.count { $0.target.isNamed },
            line: rows[found.rows.lowerBound].line, lowerLine: found.rows.count > 1 ? rows[last].line : nil)
        // A lower table with more columns must not hide the one above it.
        guard header.keyColumn != nil, header.named > plain?.named ?? 0, header.line <= plain?.line ?? .max else {
            return nil
        }
        return extended(header, rows)
    }

    private func hasRecords(_ header: Header, _ rows: ArraySlice<FileRow>) -> Bool {
        rows.dropFirst(header.rows).contains { !Self.key(of: $0, header).isEmpty }
    }

    /// The first row above the header that has a code in the key's column, and more beside it.
    static func lineLikeARecord(above header: Header, _ rows: [FileRow]) -> Int? {
        rows.prefix { $0.line < header.line }.first { row in
            let code = key(of: row, header).utf8
            return code.contains { $0 &- 0x30 < 10 } && !code.contains(0x20)
                && texts(row).count { !$0.isEmpty } >= min(2, header.named)
        }?.line
    }

    private static func key(of row: FileRow, _ header: Header) -> String {
        header.keyColumn.flatMap { texts(row).dropFirst($0).first } ?? ""
    }

    /// The header with the rows below it that only number the columns or name them again.
    func extended(_ header: Header, _ rows: [FileRow]) -> Header {
        var header = header
        while header.rows < rows.count {
            let row = rows[header.rows]
            let next = rows.dropFirst(header.rows + 1).first
            if header.numberingKey == nil, let numbering = numbering(row, below: header, next: next) {
                guard numbering.hasBrackets || isForPeople(header) else {
                    header.doubtfulLine = row.line
                    break
                }
                header.numberingKey = Self.key(of: row, header)
            } else if !isRepeating(row, header) {
                break
            }
            header.rows += 1
        }
        return header
    }

    /// Whether the row names the key and fields in the header's columns, as names below titles do.
    private func isRepeating(_ row: FileRow, _ header: Header) -> Bool {
        let named = zip(columns(Self.texts(row)), header.columns).filter { $0.0.target.isNamed }
        return named.contains { $0.0.target == .key } && named.allSatisfy { $0.0.target == $0.1.target }
            && named.count >= min(2, header.columns.count { $0.target.isNamed })
    }

    /// What the row gives as a header, with the one below it if the first one's cells are only groups.
    func header(in rows: [FileRow], at index: Int) -> Header? {
        var texts = Self.texts(rows[index])
        var columns = self.columns(texts)
        var used = 1
        if let key = columns.firstIndex(where: { $0.target == .key }), index + 1 < rows.count {
            let lower = Self.texts(rows[index + 1])
            if key >= lower.count || lower[key].isEmpty, self.columns(lower).contains(where: { $0.target.isNamed }) {
                texts = (0..<max(texts.count, lower.count)).map { column in
                    let below = column < lower.count ? lower[column] : ""
                    return below.isEmpty ? column < texts.count ? texts[column] : "" : below
                }
                columns = self.columns(texts)
                used = 2
            }
        }
        // Columns without a name at the end are those of the sheet's edge.
        return Header(
            columns: columns, rows: index + used, named: columns.count { $0.target.isNamed }, line: rows[index].line,
            lowerLine: used == 2 ? rows[index + 1].line : nil)
    }

    private func columns(_ texts: [String]) -> [Reading.Column] {
        var columns: [Reading.Column] = []
        for text in texts { columns.append(.init(text, names.target(of: text))) }
        return columns
    }

    static func texts(_ row: FileRow) -> [String] {
        row.cells.indices.map { index in row.withText(at: index) { String(decoding: $0, as: UTF8.self) } }
    }

    /// Whether the header has titles for people. Below a program's names come records, and one of these may be 1, 2, 3,
    /// 4.
    private func isForPeople(_ header: Header) -> Bool {
        !isExportedSheet && header.columns.contains { $0.target.isNamed && names.exactTarget(of: $0.name) == .unknown }
    }

    /// The row below a header, if it seems to count the columns. A short one may be a record as well, so the key of
    /// the next row has to be of another sort.
    private func numbering(_ row: FileRow, below header: Header, next: FileRow?) -> ColumnNumbering? {
        guard let numbering = ColumnNumbering(Self.texts(row)) else { return nil }
        if numbering.hasSigns || numbering.letters >= 2 && numbering.count >= 3 { return numbering }
        if isForPeople(header), numbering.count >= 4 { return numbering }
        let key = next.map { Self.key(of: $0, header) } ?? ""
        guard key.utf8.count > 3 else { return nil }
        return isForPeople(header) || numbering.letters > 0 || Int(key) == nil ? numbering : nil
    }
}

/// Cells that count columns: `(1), (2), (3)=(1)+(2)`, `A, B, 1, 2`, or `-1, -2`, as Excel keeps numbers in brackets.
struct ColumnNumbering {
    let count: Int
    let letters: Int
    /// The cells are not written as the values of a record would be.
    let hasSigns: Bool
    let hasBrackets: Bool

    init?(_ texts: [String]) {
        let filled = texts.filter { !$0.isEmpty }.map(\.utf8)
        let cells = filled.map { $0.prefix { $0 != UInt8(ascii: "=") }.filter { !"()[].- ".utf8.contains($0) } }
        let letters = zip(cells, UInt8(ascii: "a")...UInt8(ascii: "z")).prefix { cell, letter in
            cell.count == 1 && cell[0] | 0x20 == letter
        }.count
        let numbers = cells.dropFirst(letters).map { Int(String(decoding: $0, as: UTF8.self)) }
        // The numbers begin at 1, or count on from several letters: `A, B, 3, 4`.
        let first = letters > 1 && numbers.first == letters + 1 ? letters + 1 : 1
        guard cells.count >= 2, numbers.enumerated().allSatisfy({ $0.element == $0.offset + first }) else { return nil }
        count = cells.count
        self.letters = letters
        hasBrackets = filled.contains { $0.first == UInt8(ascii: "(") }
        hasSigns = hasBrackets || filled.count { $0.first == UInt8(ascii: "-") } >= 2
    }
}

extension Reading.Target {
    /// Whether the target is something that the dataset has.
    var isNamed: Bool {
        switch self {
        case .key, .field: true
        case .none, .unknown: false
        }
    }
}
