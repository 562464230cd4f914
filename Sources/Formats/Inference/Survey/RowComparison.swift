import Tabular

/// Compares a row that reads like a total or a signature with the records above it. In a file that has the form of an
/// export such a row may be a record, or a user may have added it to the export.
struct RowComparison {
    /// What the cells beside the key say, in the order of growing doubt.
    enum Verdict: Comparable {
        /// The row is filled in like the records.
        case record
        case unclear
        /// The row sums up or counts the records, or stands apart from them.
        case noRecord
    }

    /// What the records have in one column.
    private struct Column {
        let kind: FilledCell.Kind
        var filled = 0
        var sum = 0.0
        var greatest = -Double.infinity
        var hasCounts = false
    }

    private let keyColumn: Int
    private var columns: [Column]
    private var records = 0
    /// Where the next row begins, unless there is a gap.
    private var nextLine = 0

    /// The columns must have their numbers as an export writes them.
    init(_ columns: [Reading.Column]) {
        keyColumn = columns.firstIndex { $0.target == .key } ?? 0
        self.columns = columns.map { Column(kind: FilledCell.Kind($0.target)) }
    }

    /// Takes a record.
    ///
    /// - Parameter end: the line after the row.
    mutating func add(_ row: FileRow, end: Int) {
        records += 1
        nextLine = end
        for index in columns.indices {
            guard let cell = FilledCell(row, index, columns[index].kind) else { continue }
            columns[index].filled += 1
            if cell.isCount { columns[index].hasCounts = true }
            guard let number = cell.number else { continue }
            columns[index].sum += number
            columns[index].greatest = max(columns[index].greatest, number)
        }
    }

    func verdict(on row: FileRow, _ aside: RowSorter.Aside) -> Verdict {
        let all = columns.indices.map { (column: columns[$0], cell: FilledCell(row, $0, columns[$0].kind)) }
        let cells = all.compactMap { column, cell in cell.map { (column: column, cell: $0) } }
        // No total or signature has a date or a truth value.
        if cells.contains(where: { $0.column.kind == .other }) { return .record }
        if records > 0, row.line > nextLine { return .noRecord }
        let isComplete = all.allSatisfy { $0.cell != nil || records == 0 || $0.column.filled < records }
        let numbers = cells.compactMap { column, cell in cell.number.map { (column: column, number: $0) } }
        guard aside == .total else {
            // Signatures have no numbers.
            return isComplete && !numbers.isEmpty ? .record : isComplete || !numbers.isEmpty ? .unclear : .noRecord
        }

        let counts = cells.count { $0.cell.isCount && !$0.column.hasCounts }
        let hasName = cells.count { $0.column.kind == .text && !$0.cell.isPlaceholder } > counts
        let isNumbered = row.withText(at: keyColumn, FormWords.isNumbered)
        if isComplete, hasName, isNumbered || records < 2 && counts == 0 { return .record }
        let hasSum = numbers.contains { column, number in
            number != 0 && abs(number - column.sum) <= abs(number) * 1e-9
                || !isComplete && !hasName && records > 1 && number > column.greatest
        }
        if hasSum || counts > 0 { return .noRecord }
        return isComplete && (hasName || isNumbered) ? .record : .unclear
    }
}
