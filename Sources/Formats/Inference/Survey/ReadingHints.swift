import Tabular

/// What separates the elements of a list in one cell.
package enum ListSign: String, Sendable, CaseIterable {
    case bar = "|"
    case comma = ","
    case semicolon = ";"

    var byte: UInt8 { rawValue.utf8.first ?? 0 }
}

/// An option that holds for all columns, or for some.
package struct ColumnOption<Value: Equatable & Sendable>: Equatable, Sendable {
    package var all: Value?
    package var columns: [String: Value] = [:]

    package init() {}

    /// The value for a column, given its names in the file and in the dataset.
    func value(_ names: String...) -> Value? {
        for name in names { if let value = columns[name] { return value } }
        return all
    }
}

/// The user's options for reading a file. They override what the survey finds.
package struct ReadingHints: Equatable, Sendable {
    /// The file is read in the form that `kho export` writes, without a survey or assumptions.
    package var isExact = false
    /// With `isExact`: text that is not in Unicode normalisation form C is put into it instead of refused.
    package var normalises = false
    package var format: FileFormat?
    package var encoding: TextEncoding?
    package var separator: Unicode.Scalar?
    /// The header's line, from 1.
    package var header: Int?
    /// What the columns are, in their order; one without a name is left out.
    package var columns: [String]?
    package var ignored: [String] = []
    /// The columns that the key is made of, in its order (`JoinedKey`). Empty if the file has a column for the key.
    package var keyColumns: [String] = []
    package var sheet: String?
    package var decimal = ColumnOption<DecimalSign>()
    package var dates = ColumnOption<DateOrder>()
    package var lists = ColumnOption<ListSign>()
    /// The number of digits to which codes are padded with leading zeros.
    package var digits = ColumnOption<Int>()
    /// The zone of times without an offset, in minutes east of UTC.
    package var zone: Int?
    /// Words that stand for no value. `COLUMN=word` also makes the word one in that column.
    package var nulls: [String] = []

    package init() {}

    /// The words for null in a column, given its names in the file and in the dataset.
    func nulls(of names: String...) -> [[UInt8]] {
        names.filter { !$0.isEmpty }.flatMap { name in
            let prefix = Array(name.utf8) + [UInt8(ascii: "=")]
            return nulls.filter { $0.utf8.starts(with: prefix) }.map { Array($0.utf8.dropFirst(prefix.count)) }
        }
    }

    /// The columns that options are for.
    var columnNames: Set<String> {
        Set(decimal.columns.keys).union(dates.columns.keys).union(lists.columns.keys).union(digits.columns.keys)
    }
}
