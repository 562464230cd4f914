import Core
import Inference
import KhoClient

/// How one row differs from its record, and the write that would make them equal if the record stays as it was read.
package struct RecordChange: Equatable, Sendable {
    /// The names are in the output of `kho import --diff`.
    package enum Kind: UInt8, Sendable, CaseIterable {
        case new, changed, removed
        /// These cells were edited, and have changed in the record since the download, or the record has come.
        case conflict
        /// The row was edited, and the record has gone since the download.
        case gone

        /// Whether it is written only if the writer says so.
        package var needsChoice: Bool { self == .conflict || self == .gone }
    }

    /// One value that changes.
    package typealias Cell = (field: FieldID, old: Value, new: Value)

    package let kind: Kind
    /// 0 for a record that the file lacks.
    package let line: Int
    /// It has only the values that differ.
    package let operation: WriteOperation
    /// The values that it replaces, as far as the writer may see them.
    var old: [WriteOperation.Field] = []
    /// Whether it is a `conflict` whose version shows that the writer has edited each of its cells.
    package internal(set) var isEditedConflict: Bool = false

    /// The key as text.
    package var key: String { String(decoding: operation.key, as: UTF8.self) }

    /// In the order of the file's columns.
    package var cells: [Cell] {
        switch operation.kind {
        case .put: operation.fields.map { ($0.id, .null, $0.value) }
        case .delete: old.map { ($0.id, $0.value, .null) }
        case .update:
            operation.fields.map { field in (field.id, old.first { $0.id == field.id }?.value ?? .withheld, field.value)
            }
        }
    }

    /// One write for this change and another of the same row.
    func joined(with other: RecordChange) -> RecordChange {
        var both = operation
        both.fields += other.operation.fields
        if both.shownDigest != nil { both.shownDigest = ShownDigest.of((old + other.old).map { ($0.id, $0.value) }) }
        return RecordChange(kind: kind, line: line, operation: both, old: old + other.old)
    }

    /// The write, for an `Importer`.
    var record: MappedRecord {
        var record = MappedRecord(line: line, key: operation.key, values: operation.fields.map { ($0.id, $0.value) })
        record.planned = (operation.kind, operation.condition, operation.shownDigest)
        return record
    }
}
