import Core
import Records
import Tabular

/// Makes a record's key of several cells: `79~2026`.
///
/// A part is the text of its cell, read as a key is. In a field for numbers, days, times or truth values it is the
/// value as an export writes it, so that the key does not depend on the file's notation. Keys are stored: this rule
/// must never change.
struct JoinedKey: Sendable {
    /// The columns of the parts, each with its field as the target.
    private let parts: [(index: Int, column: Reading.Column)]
    private let reading: Reading
    private let cells: CellReader

    init(_ reading: Reading, indices: [Int]) {
        parts = indices.map { ($0, reading.columns[$0]) }
        self.reading = reading
        cells = CellReader(reading: reading)
    }

    /// Throws if a part is empty or no value of its field, or if the key is too long.
    func key(of row: FileRow) throws(KeyText.Failure) -> [UInt8] {
        var texts: [[UInt8]] = []
        for (index, column) in parts {
            let cell = index < row.cells.count ? row.cells[index] : FileCell(kind: .missing, start: 0, end: 0)
            do throws(KeyText.Failure) {
                texts.append(
                    try row.bytes.withUnsafeBytes { bytes in
                        Result { () throws(KeyText.Failure) in
                            try part(cell.kind, UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end]), column)
                        }
                    }.get())
            } catch {
                guard error == .missing else { throw error }
                throw KeyText.Failure(rule: .missingKey, message: "the key's column \"\(column.name)\" is empty")
            }
        }
        if !reading.isJSON, zip(texts, parts).allSatisfy({ $0.elementsEqual($1.column.name.utf8) }) {
            throw KeyText.Failure(rule: .missingKey, message: RowSorter.Aside.header.rawValue)
        }
        let key = KeyJoining.joined(texts)
        guard key.count <= Limits.recordKeyBytes else { throw .tooLong }
        return key
    }

    private func part(
        _ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer, _ column: Reading.Column
    ) throws(KeyText.Failure) -> [UInt8] {
        guard let field = column.target.field, ![.string, .list, .bytes].contains(field.kind) else {
            if column.isDamaged, let damage = LetterDamage.of(cell.trimmed) {
                throw KeyText.Failure(rule: .damagedText, message: damage.sentence)
            }
            return try KeyText(reading: reading, digits: column.digits).key(kind, cell)
        }
        let value: Value
        do throws(CellReader.Failure) { value = try cells.value(kind, cell, for: field, in: column) } catch {
            throw KeyText.Failure(rule: error.rule, message: error.message)
        }
        guard value != .null, let text = value.text else { throw .missing }
        return Array(text.utf8)
    }

    /// Reads the file once for its keys. Rows that only a guess calls no records count too, since no record may be
    /// removed for a guess: the numbers of the columns, and the lines of a cell.
    func keys(in layout: FileLayout) throws(FileRefusal) -> KeyHashes {
        var layout = layout
        if layout.numberingKey != nil { layout.skippedRows = 0 }
        let reader = try layout.open()
        var (row, inner, keys) = (FileRow(), FileRow(), KeyHashes())
        while try reader.next(&row) {
            guard row.fault == nil else { continue }
            if let key = try? key(of: row) { keys.insert(key) }
            guard let separator = layout.separator, row.bytes.contains(where: { $0 == 0x0A || $0 == 0x0D }) else {
                continue
            }
            for line in row.swallowedLines(separator: separator) ?? [] {
                inner.reset(line: row.line)
                for text in line { inner.append(.text, text) }
                if let key = try? key(of: inner) { keys.insert(key) }
            }
        }
        keys.sort()
        return keys
    }
}
