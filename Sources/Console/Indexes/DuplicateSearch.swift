import Core
import Records

/// Finds the records of a scan that share the values of some columns, as a unique index compares them.
///
/// It keeps the values and the key of every record, in one array of bytes, and 16 bytes more for each.
package struct DuplicateSearch {
    /// Records with the same values.
    package struct Group: Equatable {
        /// As they are written in a file; of a folded column, folded.
        package var values: [String]
        /// Two or more, in the order in which they came.
        package var keys: [[UInt8]]
    }

    /// Where a record's values are in `bytes`. Its key follows them.
    private struct Row {
        let start: Int
        let valueBytes: UInt32, keyBytes: UInt32
    }

    /// After each value; UTF-8 has no such byte.
    private static let separator: UInt8 = 0xFF

    private let columns: [Column]
    private var bytes: [UInt8] = []
    private var rows: [Row] = []

    package init(columns: [Column]) { self.columns = columns }

    /// Takes a record. One with a null or withheld value collides with nothing.
    package mutating func add(key: [UInt8], value: (FieldID) -> Value?) {
        let start = bytes.count
        for column in columns {
            var found = value(column.field)
            // −0 is 0.
            if case .double(let number)? = found, number == 0 { found = .double(0) }
            guard let text = found?.text else { return bytes.removeLast(bytes.count - start) }
            bytes += (column.isFolded ? Fold.text(text) : text).utf8
            bytes.append(Self.separator)
        }
        rows.append(Row(start: start, valueBytes: UInt32(bytes.count - start), keyBytes: UInt32(key.count)))
        bytes += key
    }

    /// In the order of the values' bytes.
    package mutating func groups() -> [Group] {
        let bytes = bytes
        func values(_ row: Row) -> ArraySlice<UInt8> { bytes[row.start..<row.start + Int(row.valueBytes)] }
        func key(_ row: Row) -> [UInt8] { Array(bytes[values(row).endIndex...].prefix(Int(row.keyBytes))) }
        rows.sort { values($0).lexicographicallyPrecedes(values($1)) }
        var groups: [Group] = []
        var rest = rows[...]
        while let first = rest.first {
            let same = rest.prefix { values($0) == values(first) }
            rest = rest.dropFirst(same.count)
            guard same.count > 1 else { continue }
            let texts = values(first).split(separator: Self.separator, omittingEmptySubsequences: false).dropLast()
            groups.append(Group(values: texts.map { String(decoding: $0, as: UTF8.self) }, keys: same.map(key)))
        }
        return groups
    }
}
