import Core
import Records
import Tabular

/// How the columns of a query's result become records. Unlike a file, a result must have a column for every field and
/// no other, so that a change at the source is noticed.
package struct TypedReading: Sendable {
    /// The columns that are neither stored nor a part of the key.
    package let unused: Set<Int>
    private let reading: Reading
    private let names: ColumnNames
    private let keyColumns: [Int]
    private let joinedKey: JoinedKey?

    /// - Parameters:
    ///   - hints: `keyColumns` make the key if all of them are there.
    ///   - expected: the fields that need a column, unless the hints ignore them.
    package init(_ columns: [TypedColumn], names: ColumnNames, _ hints: ReadingHints, expected: [FieldDefinition])
        throws(FileRefusal)
    {
        func isSame(_ a: String, _ b: String) -> Bool {
            a.lowercased() == b.lowercased()
                || names.target(of: a).isNamed && names.target(of: a) == names.target(of: b)
        }
        func isIgnored(_ name: String) -> Bool { hints.ignored.contains { isSame($0, name) } }
        var reading = Reading(columns: columns.map { Reading.Column($0.name, names.target(of: $0.name)) })
        (reading.isTyped, reading.isJSON) = (true, true)
        reading.zone = hints.zone ?? ReadingDefaults.zone
        for (index, column) in columns.enumerated() {
            let given = hints.digits.columns.filter { isSame($0.key, column.name) }.values.max()
            reading.columns[index].digits = given ?? hints.digits.all ?? 0
        }
        let own = columns.indices.first { reading.columns[$0].target == .key && !isIgnored(columns[$0].name) }
        let parts = hints.keyColumns.map { part in columns.firstIndex { isSame(part, $0.name) } }
        let isJoined = !parts.isEmpty && !parts.contains(nil)
        guard own != nil || isJoined else {
            let missing = zip(hints.keyColumns, parts).first { $0.1 == nil }?.0 ?? names.keyName
            throw FileRefusal(
                "the source has no column \"\(missing)\" for the key",
                remedy: "name a column so in the query, or give \(option: "key-from", "COLUMN,COLUMN")")
        }
        keyColumns = (isJoined ? parts : [own]).compactMap(\.self)
        // A column with the key's name is then a new one like any other.
        if isJoined, let own { reading.columns[own].target = .unknown }
        joinedKey = isJoined ? JoinedKey(reading, indices: keyColumns) : nil
        for (index, column) in reading.columns.enumerated()
        where isIgnored(column.name) || column.target == .unknown && keyColumns.contains(index) {
            reading.columns[index].target = .none
        }
        let lacking = expected.filter { field in
            !isIgnored(field.name) && !reading.columns.contains { $0.target.field?.id == field.id }
        }
        try Self.check(columns, reading.columns, lacking: lacking.map(\.name), taken: names.names)
        unused = Set(columns.indices.filter { reading.columns[$0].target == .none }).subtracting(keyColumns)
        self.reading = reading
        self.names = names
    }

    private static func check(
        _ columns: [TypedColumn], _ read: [Reading.Column], lacking: [String], taken: [String]
    ) throws(FileRefusal) {
        let targets = read.map(\.target)
        for (index, column) in columns.enumerated() where targets[index].isNamed {
            if let other = targets[..<index].firstIndex(of: targets[index]) {
                throw FileRefusal(
                    "the columns \"\(columns[other].name)\" and \"\(column.name)\" are the same field",
                    remedy: "leave one of them out of the query")
            }
            if column.isExactNumber, targets[index].field?.kind == .string, read[index].digits == 0 {
                throw column.refusalOfLostZeros
            }
            // Hexadecimal digits would be read as a number, and a text as such digits.
            guard let kind = targets[index].field?.kind, kind != .string, (kind == .bytes) != (column.kind == .bytes)
            else { continue }
            throw FileRefusal(
                "the column has \(column.kind.name) values, and its field takes \(kind.name)", column: column.name,
                remedy: "convert it in the query")
        }
        let new = columns.indices.filter { targets[$0] == .unknown }.map { columns[$0] }
        guard !new.isEmpty || !lacking.isEmpty else { return }
        let ignoring: [OptionText] = (new.map(\.name) + lacking).map { "\(option: "ignore", $0)" }
        let (added, lost) = (new.map(\.name).joined(separator: ", "), lacking.joined(separator: ", "))
        guard lacking.isEmpty else {
            throw FileRefusal(
                new.isEmpty
                    ? "the source has no column for these fields: \(lost)"
                    : "the source has no column for these fields: \(lost); and it has new columns: \(added)",
                remedy: "name the columns so in the query; or \(options: ignoring), which keeps the stored values")
        }
        var refusal = FileRefusal(
            "the source has columns that the dataset lacks: \(added)",
            remedy: "add these lines to the fields of the dataset, or give \(options: ignoring)")
        refusal.newFields = zip(ColumnTitle.names(taken + new.map(\.name)).suffix(new.count), new).map { name, column in
            var field = column.field(FieldID(0), name: name, scale: column.scale)
            field.sensitivity = .personal
            return field
        }
        throw refusal.lacking(field: new[0].name)
    }

    /// The fields that have no column.
    package var missing: [FieldDefinition] {
        names.schema.fields.filter { field in !reading.columns.contains { $0.target.field?.id == field.id } }
    }

    /// Reads the table once for its keys, and returns these and its records.
    ///
    /// - Parameters:
    ///   - requiresAll: a record without a value for a required field is rejected.
    ///   - keyDigits: the length of the stored keys, if they are digits of one length.
    package func records(of table: TypedTable, requiresAll: Bool, keyDigits: Int = 0) throws(FileRefusal)
        -> (FileRecords, KeyHashes)
    {
        var (row, keys) = (FileRow(), KeyHashes())
        let rows = table.rows()
        let text = KeyText(reading: reading, digits: reading.columns[keyColumns[0]].digits)
        let source = table.columns[keyColumns[0]]
        let fewest = joinedKey == nil && source.isExactNumber && text.digits == 0 ? keyDigits : 0
        while try rows.next(&row) {
            guard let key = key(of: row, text) else { continue }
            guard key.count >= fewest else { throw source.refusalOfLostZeros }
            keys.insert(key)
        }
        keys.sort()
        var mapping = RecordMapping(reading, names: names, requiresAll: requiresAll, repeated: keys.repeated)
        mapping.joinedKey = joinedKey
        let records = FileRecords(table.rows(), mapping)
        // Rejects come in ascending runs.
        var (finder, found) = (table.rows(), FileRow())
        records.keyOfRow = { line in
            if line < found.line { (finder, found) = (table.rows(), FileRow()) }
            while found.line < line { guard (try? finder.next(&found)) == true else { return nil } }
            return key(of: found, text).map { String(decoding: $0, as: UTF8.self) }
        }
        return (records, keys)
    }

    private func key(of row: FileRow, _ text: KeyText) -> [UInt8]? {
        if let joinedKey { return try? joinedKey.key(of: row) }
        guard keyColumns[0] < row.cells.count else { return nil }
        let cell = row.cells[keyColumns[0]]
        return row.bytes[cell.start..<cell.end].withUnsafeBytes {
            $0.count >= text.digits && KeyText.isKey(cell.kind, $0) ? Array($0) : try? text.key(cell.kind, $0)
        }
    }
}

extension TypedColumn {
    var isExactNumber: Bool { kind == .int64 || kind == .decimal }

    fileprivate var refusalOfLostZeros: FileRefusal {
        FileRefusal(
            "the column has numbers, which keep no leading zeros, and the dataset has texts there", column: name,
            remedy:
                "pad them to their length with \(option: "digits", "\(name)=LENGTH"), or keep them with 1 as the length"
        )
    }

    /// The field that its type calls for. A text keeps what no other kind is sure to hold.
    ///
    /// - Parameter scale: the places of a decimal; nil if they are unknown.
    func field(_ id: FieldID, name: String, scale: Int?) -> FieldDefinition {
        var (kind, places) = (kind == .list ? ValueKind.string : kind, 0)
        if kind == .decimal {
            places = scale ?? .max
            kind = places == 0 ? .int64 : places <= 18 ? .decimal : .string
        }
        let title = ColumnTitle(self.name).text
        return FieldDefinition(
            id: id, name: name, title: title.isEmpty ? name : title, kind: kind,
            scale: kind == .decimal ? UInt8(places) : 0)
    }
}
