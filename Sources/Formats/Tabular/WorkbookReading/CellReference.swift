/// The position of a cell in its sheet: `C17`.
struct CellReference: Equatable {
    /// The column, from 0 on, as the cells of a `FileRow`.
    var column: Int
    /// The row, from 1 on.
    var row: Int

    /// Rows of a sheet of Excel.
    static let rowsMax = 1_048_576
    /// Columns of a sheet of Excel. Far fewer of them are read.
    private static let columnsMax = 16_384

    init(column: Int, row: Int) {
        self.column = column
        self.row = row
    }

    /// Parses a reference and moves `text` past it.
    init?(_ text: inout UnsafePointer<CChar>) {
        var (column, row) = (0, 0)
        while case let letter = UInt8(bitPattern: text.pointee) | 0x20, letter >= 0x61, letter <= 0x7A {
            column = column * 26 + Int(letter) - 0x60
            guard column <= Self.columnsMax else { return nil }
            text += 1
        }
        while let digit = UInt8(bitPattern: text.pointee).decimalDigit {
            row = row * 10 + Int(digit)
            guard row <= Self.rowsMax else { return nil }
            text += 1
        }
        guard column > 0, row > 0 else { return nil }
        self.init(column: column - 1, row: row)
    }

    /// The column's letters.
    var columnName: String {
        var (name, rest) = ("", column + 1)
        while rest > 0 {
            name = String(UnicodeScalar(UInt8(0x41 + (rest - 1) % 26))) + name
            rest = (rest - 1) / 26
        }
        return name
    }
}

/// Cells that are shown as one. Its value is that of the first; the others are empty.
package struct MergedCells: Equatable, Sendable {
    /// Numbers of rows, as in `FileRow.line`.
    package let firstRow: Int
    package let lastRow: Int
    /// Indices among the cells of a `FileRow`.
    package let firstColumn: Int
    package let lastColumn: Int

    /// Parses a range such as `A1:C2`.
    init?(_ text: UnsafePointer<CChar>) {
        var text = text
        guard let first = CellReference(&text), text.pointee == 0x3A else { return nil }
        text += 1
        guard let last = CellReference(&text) else { return nil }
        (firstRow, lastRow) = (min(first.row, last.row), max(first.row, last.row))
        (firstColumn, lastColumn) = (min(first.column, last.column), max(first.column, last.column))
    }
}
