import Catalogue
import Records
import Tabular

extension FileRecords {
    /// The records of a file in the form that `kho export` writes: commas and the fields' names, or an object a line.
    /// It is read once, so it may be a pipe, and nothing is found out or assumed.
    ///
    /// - Parameter requiresAll: a record without a value for a required field is rejected, and a column for each must
    ///   be there.
    package static func exact(
        _ source: consuming TextBlocks, _ format: FileFormat, names: ColumnNames, normalises: Bool = false,
        requiresAll: Bool
    ) throws(FileRefusal) -> FileRecords {
        guard format == .csv else {
            var reading = Reading.exact([], normalises: normalises)
            reading.isJSON = true
            return FileRecords(JSONRows(source, .lines), RecordMapping(reading, names: names, requiresAll: requiresAll))
        }
        let rows = CSVRows(source, isStrict: true)
        var header = FileRow()
        guard try rows.next(&header) else { throw FileRefusal("the file is empty; expected a header line") }
        var reading = Reading.exact(try columns(header, names, requiresAll), normalises: normalises)
        reading.dropsApostrophes = rows.hasByteOrderMark
        reading.dropsEscapes = !header.marksExactText
        reading.hasIdleQuotes = header.cells.allSatisfy { $0.kind == .quoted }
        return FileRecords(rows, RecordMapping(reading, names: names, requiresAll: requiresAll))
    }

    /// A column that the dataset does not have, one given twice, and one that is missing are errors of the whole file.
    private static func columns(
        _ header: FileRow, _ names: ColumnNames, _ requiresAll: Bool
    ) throws(FileRefusal) -> [Reading.Column] {
        var columns: [Reading.Column] = []
        for cell in header.cells {
            guard let name = String(validating: header.bytes[cell.start..<cell.end], as: UTF8.self) else {
                throw FileRefusal("a column's name is not UTF-8", line: header.line)
            }
            guard !columns.contains(where: { $0.name.utf8.elementsEqual(name.utf8) }) else {
                throw FileRefusal("duplicate column \"\(name)\"", line: header.line)
            }
            // In CSV for a spreadsheet the key's name may have an apostrophe.
            let target: Reading.Target = name == "'" + names.keyName ? .key : names.exactTarget(of: name)
            guard target != .unknown else {
                throw FileRefusal("the dataset has no field \"\(name)\"\(names.hint(name))", line: header.line)
                    .lacking(field: name)
            }
            columns.append(.init(name, target))
        }
        guard columns.contains(where: { $0.target == .key }) else {
            throw FileRefusal("the key column \"\(names.keyName)\" is missing", line: header.line)
        }
        for field in names.schema.fields
        where requiresAll && field.required && !columns.contains(where: { $0.target.field?.id == field.id }) {
            throw FileRefusal("column \"\(field.name)\" is missing, and the field is required", line: header.line)
        }
        return columns
    }
}
