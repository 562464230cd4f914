import Core
import Inference
import KhoClient
import Tabular

/// A row that must be compared with its record.
struct EditedRow: Sendable {
    let row: MappedRecord
    /// The values that its writer means to set in an existing record.
    var edits: [(FieldID, Value)]
    /// Nil unless the row has its own version, with a digest for each cell.
    var shown: ShownRow?
}

/// What the versions of a file tell of its rows. It is pure.
enum RowVersions: Sendable {
    /// Also if they are those of another dataset.
    case none
    /// A digest for each of these fields. `deleted` are those that the writer's schema no longer has.
    case cells(VersionKey, fields: [FieldID], deleted: [FieldID])
    /// Made with another secret, or without a digest for each cell. They show only that a record existed.
    case foreign

    init(_ column: VersionColumn?, of dataset: DatasetDescription) {
        guard let column, column.dataset == dataset.code else {
            self = .none
            return
        }
        guard let key = dataset.versionKey(of: column), let fields = column.fields?.fields else {
            self = .foreign
            return
        }
        self = .cells(key, fields: fields, deleted: fields.filter { dataset.schema.field($0) == nil })
    }

    var areOfCells: Bool { if case .cells = self { true } else { false } }

    /// `RowVersion.key` of the row's own version; nil without the secret.
    func digest(of key: [UInt8]) -> UInt32? {
        switch self {
        case .cells(let secret, _, _): secret.digest(of: key)
        case .none, .foreign: nil
        }
    }

    /// The row with those of the values that may be edits; nil if the file alone shows that there are none.
    func edits(among values: [(FieldID, Value)], of row: MappedRecord) -> EditedRow? {
        guard case .cells(let secret, let fields, let deleted) = self, row.planned == nil else {
            return EditedRow(row: row, edits: values)
        }
        guard let shown = ShownRow(row.version, of: row.key, fields: fields, secret: secret) else {
            // An added row's empty cells have never had a value.
            return EditedRow(row: row, edits: values.filter { $0.1.afterSpreadsheet != .null })
        }
        let edits = values.filter { field, value in
            guard !shown.had(value, in: field) else { return false }
            // A new field may have the name of a deleted one, and so its column.
            return fields.contains(field) || !deleted.contains { shown.had(value, in: $0) }
        }
        return edits.isEmpty ? nil : EditedRow(row: row, edits: edits, shown: shown)
    }

    /// For a row that differs from its record. With versions of cells, `changed` may have single cells that conflict.
    ///
    /// - Parameter downloaded: `RowVersion.key` of all versions in the file.
    func kind(of edited: EditedRow, _ stored: Record?, downloaded: Set<UInt32>) -> RecordChange.Kind {
        let row = edited.row
        if case .none = self { return stored == nil ? .new : .changed }
        if edited.shown != nil { return stored == nil ? .gone : .changed }
        guard let own = digest(of: row.key) else {
            return stored != nil ? .conflict : row.version == nil ? .new : .gone
        }
        // The writer has added the row, or has sorted the other columns without the versions.
        return stored != nil ? .conflict : downloaded.contains(own) ? .gone : .new
    }
}
