import Core
import Records

/// Finds the records of a scan that share the values of some columns, as a unique index compares them.
///
/// It keeps the values and the key of a record, in one array of bytes, and 16 bytes more for each. In a scan by key
/// it keeps every record. In an ordered one it keeps the duplicates, and the records with the order's current value.
package struct DuplicateSearch {
    /// Records with the same values.
    package struct Group: Equatable {
        /// The values as they are written in a file; of a folded column, folded.
        package var values: [String]
        /// Two or more keys, in the order in which they came.
        package var keys: [[UInt8]]
    }

    /// Where a record's values are in `bytes`. Its key follows them.
    private struct Row {
        let start: Int
        let valueBytes: UInt32, keyBytes: UInt32
    }

    /// The byte after each value; UTF-8 has no such byte.
    private static let separator: UInt8 = 0xFF

    private let columns: [Column]
    private var bytes: [UInt8] = []
    private var rows: [Row] = []
    /// The column that the scan is ordered by, and its value in `rows`.
    private let order: Column?
    private var current: [UInt8] = []
    private var found: [Group] = []

    /// - Parameter order: that of the scan, one of `orders(for:)`; nil for a scan by key.
    package init(columns: [Column], order: Column? = nil) {
        // The node may order by either folding. Texts that are equal by the first are so by the second.
        (self.columns, self.order) = (columns, order?.with(.two))
    }

    /// The orders that bring records with the same values together. Equal texts also fold alike.
    package static func orders(for columns: [Column]) -> [Column] {
        columns + columns.filter { !$0.isFolded }.map { Column($0.field, isFolded: true) }
    }

    /// The records that are kept, without the duplicates that were found.
    package var keptRecords: Int { rows.count }

    /// Takes a record. One with a null or withheld value collides with nothing.
    package mutating func add(key: [UInt8], value: (FieldID) -> Value?) {
        func text(of column: Column) -> String? {
            var found = value(column.field)
            // −0 is 0.
            if case .double(let number)? = found, number == 0 { found = .double(0) }
            return found?.text.map { text in column.folding.map { Fold.text(text, by: $0) } ?? text }
        }
        if let order, let next = text(of: order), !current.elementsEqual(next.utf8) {
            compareRows()
            current = Array(next.utf8)
        }
        let start = bytes.count
        for column in columns {
            guard let text = text(of: column) else { return bytes.removeLast(bytes.count - start) }
            bytes += text.utf8
            bytes.append(Self.separator)
        }
        rows.append(Row(start: start, valueBytes: UInt32(bytes.count - start), keyBytes: UInt32(key.count)))
        bytes += key
    }

    /// The groups of duplicates, in the order of the values' bytes.
    package mutating func groups() -> [Group] {
        compareRows()
        func joined(_ group: Group) -> [UInt8] { group.values.flatMap { Array($0.utf8) + [Self.separator] } }
        return found.map { (joined($0), $0) }.sorted { $0.0.lexicographicallyPrecedes($1.0) }.map(\.1)
    }

    /// Moves the duplicates among `rows` to `found`, and forgets the others.
    private mutating func compareRows() {
        if rows.count > 1 { found += groupsOfRows() }
        bytes.removeAll(keepingCapacity: true)
        rows.removeAll(keepingCapacity: true)
    }

    private mutating func groupsOfRows() -> [Group] {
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
