/// A sheet of a workbook.
package struct Sheet: Equatable, Sendable {
    package let name: String
    package let isHidden: Bool
}

/// A workbook of Excel (.xlsx, ECMA-376), from whatever program. Its rows are streamed; of the rest it holds some 5 MB,
/// and 4 bytes for each text that cells share. `XLSConverter` converts an .xls first.
package final class Workbook {
    /// The sheets, in the order in which people see them. Sheets of charts are left out.
    package let sheets: [Sheet]
    private let container: ZIPContainer
    private let index: WorkbookIndex
    private let bytesMax: Int
    /// What all sheets share. It is read when rows are first asked for.
    private var common: (texts: SharedTextTable, formats: [CellFormat])?

    package convenience init(_ file: InputFile) throws(FileRefusal) {
        try self.init(file, partBytesMax: InflatedPart.bytesMax)
    }

    /// - Parameter partBytesMax: less in tests.
    init(_ file: InputFile, partBytesMax: Int) throws(FileRefusal) {
        let isXLS = XLSConverter.recognises(try file.bytes(at: 0, count: 4))
        container = try ZIPContainer(isXLS ? file.convertedFromXLS() : file)
        index = try WorkbookIndex(container, bytesMax: partBytesMax)
        sheets = index.sheets.map(\.sheet)
        bytesMax = partBytesMax
    }

    /// The rows of the sheet at this index in `sheets`, from its beginning. Each call reads them anew.
    package func rows(of sheet: Int) throws(FileRefusal) -> WorkbookRows {
        if common == nil { common = try (SharedTextTable(part(index.texts)), CellFormats.read(part(index.styles))) }
        guard let common, let rows = try part(index.sheets[sheet].part) else {
            throw .damaged("a sheet is missing")
        }
        let reader = SheetCell(
            texts: common.texts, formats: common.formats, hasDatesOf1904: index.hasDatesOf1904)
        return try WorkbookRows(rows, reader, hasOldResults: index.hasOldResults)
    }

    private func part(_ name: PartName?) throws(FileRefusal) -> InflatedPart? {
        guard let name, let entry = container[name] else { return nil }
        return try InflatedPart(container.file, entry, bytesMax: bytesMax)
    }
}

/// The rows of a sheet that have something in them, from the first to the last. Of the sheet only the row is in memory.
///
/// A cell's index is its column. Hidden and filtered rows are returned too.
package final class WorkbookRows: RowReader {
    private let handler: SheetHandler
    private let stream: XMLStream

    init(
        _ part: consuming InflatedPart, _ reader: SheetCell, hasOldResults: Bool
    ) throws(FileRefusal) {
        handler = SheetHandler(reader, hasOldResults: hasOldResults)
        stream = try XMLStream(part, handler)
    }

    package func next(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        // The handler has the row's memory meanwhile.
        swap(&row, &handler.row)
        defer { swap(&row, &handler.row) }
        handler.row.reset(line: 0)
        return try stream.advance()
    }

    /// The number of hidden rows returned so far.
    package var hiddenRows: Int { handler.hiddenRows }

    /// The merged cells. They follow the rows, so the list is complete only at the end.
    package var mergedCells: [MergedCells] { handler.mergedCells }
}
