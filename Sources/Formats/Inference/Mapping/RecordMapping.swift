import Catalogue
import Core
import Records
import Tabular

/// Makes records of a dataset from the rows of a file. Remembers keys to find one that comes twice: all of them, some
/// 50 bytes each, or those that a first pass has found more than once.
package struct RecordMapping: Sendable {
    package enum Outcome: Sendable, Equatable {
        case record(MappedRecord)
        /// One reject for each fault, and at least one.
        case rejected([Reject])
    }

    package let names: ColumnNames
    package private(set) var reading: Reading
    /// Makes the key where no column has it.
    var joinedKey: JoinedKey?
    private var columns: [ColumnMapping] = []
    /// Fields that a record must have although the file lacks their column.
    private let required: [FieldDefinition]
    private let repeated: KeyHashes?
    private var lines: [KeyDigest: UInt32] = [:]
    /// The fast check; nil if each row has to be mapped.
    var check: RowCheck?
    /// Set by `map` to the key of a row that it rejects, if that is readable.
    var rejectedKey: [UInt8]?
    /// The fields that become null where an object of JSON lacks their member.
    var filled: [FieldID] = []

    /// - Parameter requiresAll: a record without a value for a required field is rejected here; otherwise the file may
    ///   speak of some fields only.
    /// - Parameter repeated: keys that come more than once; nil if nobody has looked.
    package init(_ reading: Reading, names: ColumnNames, requiresAll: Bool, repeated: KeyHashes? = nil) {
        self.names = names
        self.reading = reading
        self.repeated = repeated
        required = requiresAll ? names.schema.fields.filter(\.required) : []
        mapColumns()
    }

    mutating func keep(_ keys: [[UInt8]]) {
        reading.storedKeys.formUnion(keys)
        mapColumns()
    }

    mutating func keepWithheld() {
        reading.keepsWithheld = true
        mapColumns()
    }

    private mutating func mapColumns() {
        columns = reading.columns.map { ColumnMapping($0, of: reading, names: names) }
    }

    /// Adds columns that the file named only now, as objects of JSON may.
    package mutating func add(columns: ArraySlice<Reading.Column>) {
        reading.columns += columns
        check = nil
        self.columns += columns.map { ColumnMapping($0, of: reading, names: names) }
    }

    package mutating func map(_ row: FileRow) -> Outcome {
        var draft = RecordDraft(line: row.line, fields: EncodedFields(capacity: row.bytes.count + 16 * columns.count))
        if let reject = wrongWidth(row) { return .rejected([reject]) }
        if reading.totalLine > 0, row.line == reading.totalLine {
            draft.reject(names.keyName, .missingKey, "the row looks like the total of the others")
            return .rejected(draft.rejects)
        }
        do throws(KeyText.Failure) { draft.key = try joinedKey?.key(of: row) } catch {
            draft.reject(names.keyName, error.rule, error.message)
        }
        let absent = FileCell(kind: reading.isJSON ? .missing : .null, start: 0, end: 0)
        row.bytes.withUnsafeBytes { [columns] bytes in
            for (index, column) in columns.enumerated() {
                let cell = index < row.cells.count ? row.cells[index] : absent
                column.take(cell.kind, UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end]), into: &draft)
            }
        }
        return finish(draft)
    }

    /// What `map` finds wrong with the row; nothing for a record.
    mutating func rejects(of row: FileRow) -> [Reject] {
        if let check, row.line != reading.totalLine, wrongWidth(row) == nil, check.passes(row) { return [] }
        guard case let .rejected(rejects) = map(row) else { return [] }
        return rejects
    }

    private func wrongWidth(_ row: FileRow) -> Reject? {
        let width = reading.columns.count
        guard !reading.isJSON, row.cells.count != width else { return nil }
        let isLonger = row.cells.count > width
        let restIsEmpty = isLonger && row.cells[width...].allSatisfy { $0.start == $0.end && $0.kind != .quoted }
        guard reading.isExact || isLonger && !restIsEmpty || row.cells.count < reading.widthMin else { return nil }
        return Reject(
            line: row.line, rule: .cells, message: "the line has \(row.cells.count) cells, but the header has \(width)")
    }

    /// Checks what concerns the record as a whole.
    private mutating func finish(_ draft: consuming RecordDraft) -> Outcome {
        for field in required where !draft.fields.mask.contains(field.id) {
            guard !draft.rejects.contains(where: { $0.column == field.name }) else { continue }
            draft.reject(field.name, .schema(.required), SchemaRule.required.text)
        }
        if draft.key == nil, !draft.rejects.contains(where: { $0.column == names.keyName }) {
            draft.reject(names.keyName, .missingKey, KeyText.Failure.missing.message)
        }
        if let key = draft.key, isWatched(key), let first = lines[KeyDigest(key)] {
            let message = "line \(first) has the same key; only the first line with a key is imported"
            draft.reject(names.keyName, .duplicateKey, message)
        }
        // A line that is not taken does not keep a later one with its key from being taken.
        guard draft.rejects.isEmpty, let key = draft.key else {
            rejectedKey = draft.key
            return .rejected(draft.rejects)
        }
        for field in filled where !draft.fields.mask.contains(field) { draft.fields.add(field, .null) }
        if isWatched(key) { lines[KeyDigest(key)] = UInt32(clamping: draft.line) }
        return .record(MappedRecord(line: draft.line, key: key, draft.fields))
    }

    /// Whether the key may come another time.
    private func isWatched(_ key: [UInt8]) -> Bool { repeated?.contains(key) ?? true }
}
