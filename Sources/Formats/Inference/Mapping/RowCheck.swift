import Core
import Records
import Tabular

/// Tells that a row of the right width is a record without making the record, which takes several times as long.
///
/// It never rejects: a row that does not pass is left to `RecordMapping`, as is each row whose key may come twice.
final class RowCheck: Sendable {
    /// The check of one column. It is a class, so that checking a cell copies nothing.
    private final class Part: Sendable {
        let index: Int
        let column: Reading.Column
        let field: FieldDefinition

        init(_ index: Int, _ column: Reading.Column, _ field: FieldDefinition) {
            (self.index, self.column, self.field) = (index, column, field)
        }
    }

    private let parts: [Part]
    private let cells: CellReader
    private let schema: Schema
    private let repeated: KeyHashes
    private let joinedKey: JoinedKey?
    /// The index of the key's column; nil if the key is joined.
    private let keyIndex: Int?
    private let keyTitle: [UInt8]
    private let keyText: KeyText

    /// This many digits fit into every kind of number.
    private static let digitsMax = 18

    /// Returns nil if a row's cells alone do not decide whether it is a record.
    init?(_ reading: Reading, schema: Schema, joinedKey: JoinedKey?, repeated: KeyHashes) {
        let columns = reading.columns
        let keys = columns.indices.filter { columns[$0].target == .key }
        guard !reading.isExact, keys.count == (joinedKey == nil ? 1 : 0), !schema.fields.contains(where: \.required),
            !columns.contains(where: { $0.target == .unknown || $0.target == .key && $0.isDamaged })
        else { return nil }
        parts = columns.indices.compactMap { index in
            columns[index].target.field.map { Part(index, columns[index], $0) }
        }
        cells = CellReader(reading: reading)
        self.schema = schema
        self.repeated = repeated
        self.joinedKey = joinedKey
        keyIndex = keys.first
        keyTitle = keys.first.map { Array(columns[$0].name.utf8) } ?? []
        keyText = KeyText(reading: reading, digits: keys.first.map { columns[$0].digits } ?? 0)
    }

    func passes(_ row: FileRow) -> Bool {
        row.bytes.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> Bool in
            for part in parts where part.index < row.cells.count {
                let cell = row.cells[part.index]
                guard takes(cell.kind, UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end]), part) else {
                    return false
                }
            }
            guard let keyIndex else { return isSingle(try? joinedKey?.key(of: row)) }
            guard keyIndex < row.cells.count else { return false }
            let cell = row.cells[keyIndex]
            let text = UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end])
            if text.trimmed.elementsEqual(keyTitle) { return false }
            if keyText.digits == 0, KeyText.isKey(cell.kind, text) { return !repeated.contains(text) }
            return isSingle(try? keyText.key(cell.kind, text))
        }
    }

    private func isSingle(_ key: [UInt8]?) -> Bool { key.map { !repeated.contains($0) } ?? false }

    private func takes(_ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, _ part: Part) -> Bool {
        if kind == .text || kind == .number,
            Self.isPlainNumber(text, kind == .text ? part.column.decimal : .point, part.field.kind, part.field.scale)
        {
            return true
        }
        guard let value = try? cells.value(kind, text, for: part.field, in: part.column) else { return false }
        return (try? schema.check([(part.field.id, value)], complete: false)) != nil
    }

    /// Whether the text is like `-12.5`, and the field one for numbers of such a size.
    private static func isPlainNumber(
        _ text: UnsafeRawBufferPointer, _ sign: DecimalSign, _ kind: ValueKind, _ scale: UInt8
    ) -> Bool {
        guard kind == .int64 || kind == .double || kind == .decimal else { return false }
        var cursor = TextCursor(text)
        _ = cursor.take(UInt8(ascii: "-"))
        let whole = cursor.digits().count
        let hasFraction = cursor.take(sign.byte)
        let places = cursor.digits().count
        let placesMax = kind == .double ? places : kind == .decimal ? Int(scale) : 0
        return cursor.isAtEnd && whole > 0 && hasFraction == (places > 0) && places <= placesMax
            && whole + placesMax <= digitsMax
    }
}
