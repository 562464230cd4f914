/// Writes lines of CSV, and puts an `Apostrophe` before the texts that its dialect escapes, as `CSVRecords` does.
package struct CSVLines: Sendable {
    private let dialect: CSVDialect

    /// Begins a file.
    package init(_ dialect: CSVDialect) { self.dialect = dialect }

    /// The first line, after the byte order mark if the dialect has one.
    package func header(_ names: [String]) -> String {
        if dialect.isExact, !dialect.isForSpreadsheet { return CSVWriter.record(names, quotesLast: true) }
        return (dialect.hasByteOrderMark ? "\u{FEFF}" : "") + line(names)
    }

    /// One line with its end. A nil cell is null.
    ///
    /// - Parameter isNumber: whether the cell of this index is a number, whose minus begins no formula.
    package func line(_ cells: [String?], isNumber: (Int) -> Bool = { _ in false }) -> String {
        var cells: [String?] = cells
        for index in cells.indices {
            guard var text = cells[index], text.withUTF8({ dialect.escapes(UnsafeRawBufferPointer($0)) }) else {
                continue
            }
            if !isNumber(index) { cells[index] = "'" + text }
        }
        return CSVWriter.record(cells, separator: dialect.separator)
    }
}

extension FileRow {
    /// Whether this is the header of a dialect that `isExact`: its last name is quoted without need, and its first is
    /// not. The cells cannot tell, since `'=1` may be a stored text as well as an escaped one.
    package var marksExactText: Bool {
        guard let last = cells.last, last.kind == .quoted else { return false }
        return (cells.count == 1 || cells[0].kind != .quoted)
            && !Array(bytes[last.start..<last.end]).withUnsafeBytes { MisreadText.matches($0) }
    }
}
