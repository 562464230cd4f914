import Core
import Inference
import KhoClient
import Tabular

/// Decides what a row does to its record. It is pure, and knows only what the writer may read.
///
/// With versions it merges three states of each cell. A row without an edited cell is not compared at all.
///
///     edited   the stored value is   outcome
///     no       any                   not written
///     yes      as downloaded         changed
///     yes      as edited             unchanged
///     yes      another               conflict
struct RecordComparison: Sendable {
    enum Verdict: Equatable {
        case unchanged
        /// One, or a row's `changed` cells and then its `conflict`.
        case changes([RecordChange])
        case rejected(Reject)
    }

    private typealias Values = [(FieldID, Value)]

    var codes: CodeTable = CodeTable()
    private let dataset: DatasetDescription
    private let versions: RowVersions
    private let isWhole: Bool
    private let overwrites: Bool
    private let hasOnlyEdits: Bool
    private let downloadedKeys: Set<UInt32>
    private let isExact: Bool
    private let writeOnly: FieldMask
    private let writable: FieldMask

    /// - Parameter column: that of the file. The versions of another dataset mean nothing.
    init(_ dataset: DatasetDescription, _ column: VersionColumn?, _ options: ImportOptions) {
        self.dataset = dataset
        isWhole = options.isWhole
        overwrites = options.overwrites
        hasOnlyEdits = options.hasOnlyEdits
        downloadedKeys = options.downloadedKeys
        isExact = !options.isFromSpreadsheet && column?.dataset != dataset.code
        writeOnly = FieldMask(dataset.writeOnly)
        writable = dataset.writable
        versions = RowVersions(column, of: dataset)
    }

    var hasVersions: Bool { if case .none = versions { false } else { true } }

    var hasForeignVersions: Bool { if case .foreign = versions { true } else { false } }

    /// Nil if the file alone shows that the row is not to be written.
    func edits(in row: MappedRecord) -> EditedRow? {
        guard isWhole else { return versions.edits(among: row.values, of: row) }
        let others = dataset.schema.mask.subtracting(writeOnly).subtracting(FieldMask(row.values.map(\.0)))
        return versions.edits(among: row.values + others.intersection(writable).fields.map { ($0, .null) }, of: row)
    }

    /// The fields that must be read for these rows; nil for all.
    func fields(for rows: [EditedRow]) -> [FieldID]? {
        guard !hasVersions || versions.areOfCells, !isWhole, rows.allSatisfy({ $0.row.planned == nil }) else {
            return nil
        }
        var named = FieldMask()
        for row in rows { for index in row.edits.indices { named.insert(row.edits[index].0) } }
        return named.subtracting(writeOnly).fields
    }

    /// Whether a node is sure to refuse the row as it is, although it may change nothing that the writer must leave.
    func isNeeded(for row: MappedRecord) -> Bool {
        row.values.contains { !writable.contains($0.0) || $0.1 == .withheld }
    }

    /// - Parameter edited: a row that is planned as a deletion asks for that.
    func verdict(on edited: EditedRow, _ stored: Record?) -> Verdict {
        let row = edited.row
        if row.planned?.kind == .delete { return stored.map { removal(of: $0, row) } ?? .unchanged }
        var values = (stored == nil ? row.values : edited.edits).filter { differs($0.0, $0.1, stored) }
        if stored != nil, values.isEmpty { return .unchanged }
        let kind = versions.kind(of: edited, stored, downloaded: downloadedKeys)
        if let message = mistake(in: edited, as: kind) {
            return .rejected(Reject(line: row.line, rule: .refused, message: message))
        }
        values = codes.withCodes(values).filter { differs($0.0, $0.1, stored) }
        // A code's name in the place of the code is no edit.
        if let shown = edited.shown, stored != nil { values.removeAll { shown.had($0.1, in: $0.0) } }
        // In a conflict of a whole row, such a difference may be the other writer's.
        if kind == .conflict, values.contains(where: { writable.contains($0.0) }) {
            values.removeAll { !writable.contains($0.0) }
        }
        if stored != nil, values.isEmpty { return .unchanged }
        if let reject = reject(of: values, in: row, isNew: stored == nil) { return .rejected(reject) }
        guard let shown = edited.shown, let stored, !overwrites else {
            return .changes([change(overwrites && kind == .conflict ? .changed : kind, values, of: row, stored)])
        }
        let clean = FieldMask(values.map(\.0).filter { shown.had(value(of: $0, in: stored), in: $0) })
        var conflict = change(.conflict, values.filter { !clean.contains($0.0) }, of: row, stored)
        conflict.isEditedConflict = true
        let parts = [change(.changed, values.filter { clean.contains($0.0) }, of: row, stored), conflict]
        return .changes(parts.filter { !$0.operation.fields.isEmpty })
    }

    private func change(_ kind: RecordChange.Kind, _ values: Values, of row: MappedRecord, _ stored: Record?)
        -> RecordChange
    {
        var operation = WriteOperation(
            kind: stored == nil ? .put : .update, dataset: dataset.id, key: row.key,
            condition: stored == nil ? .absent : .none, fields: values.map { .init($0.0, $0.1) })
        let old = stored.map { protect(&operation, replacing: values.map(\.0), of: $0) } ?? []
        return RecordChange(kind: kind, line: row.line, operation: operation, old: old)
    }

    private func value(of field: FieldID, in stored: Record) -> Value {
        writeOnly.contains(field) ? .withheld : stored[field] ?? .null
    }

    private func differs(_ field: FieldID, _ new: Value, _ stored: Record?) -> Bool {
        let old = stored.map { value(of: field, in: $0) } ?? .null
        guard old != new else { return false }
        if isExact, writable.contains(field) { return true }
        return old.afterSpreadsheet != new.afterSpreadsheet
            && (versions.areOfCells || !new.unroundedTimes.contains(old))
    }

    /// Why the writer must not even be offered to write a row that seems to conflict.
    private func mistake(in edited: EditedRow, as kind: RecordChange.Kind) -> String? {
        let row = edited.row
        guard kind.needsChoice else { return nil }
        if hasOnlyEdits, kind == .gone { return "the record was deleted meanwhile, or is outside your rights" }
        if hasOnlyEdits, row.version == nil { return "another record has this key already" }
        guard let own = versions.digest(of: row.key), downloadedKeys.contains(own) else { return nil }
        guard own != row.version?.key else {
            return edited.shown == nil ? "the row's version is damaged: download the workbook again" : nil
        }
        if row.version == nil { return "another row has this row's version: sort all columns together" }
        return "the row has the version of another row: correct its key, or sort all columns together"
    }

    private func reject(of values: Values, in row: MappedRecord, isNew: Bool) -> Reject? {
        func reject(_ field: FieldID, _ rule: Reject.Rule, _ message: String) -> Reject {
            Reject(line: row.line, column: dataset.schema.field(field)?.name, rule: rule, message: message)
        }
        if isNew, !dataset.mayAdd {
            let message = "there is no such record that you may see, and you may not add one"
            return Reject(line: row.line, rule: .refused, message: message)
        }
        for (field, value) in values {
            if value == .withheld {
                return reject(field, .withheld, "the value was withheld when the file was exported")
            }
            if !writable.contains(field) {
                return reject(field, .refused, "you may read this field, but not change it")
            }
            let isCleared = hasVersions && value == .null && dataset.keyRule.fields.contains(field)
            if !isNew, isCleared || dataset.keyRule.isContradicted(by: value, in: field, key: row.key) {
                return reject(field, .refused, "the value is a part of the key: add a new record, and delete this one")
            }
            if let message = codes.fault(of: value, in: field) {
                return reject(field, .schema(.notInCodeList), message)
            }
        }
        guard isNew else { return nil }
        let parts = dataset.keyParts.compactMap { part in values.first { $0.0 == part.id }?.1.text }
        if hasVersions, !parts.isEmpty, parts.count == dataset.keyParts.count,
            case let key = KeyJoining.joined(parts.map(KeyText.typed)), key != row.key
        {
            let message = "the key does not match its columns: it must be \(String(decoding: key, as: UTF8.self))"
            return Reject(line: row.line, rule: .refused, message: message)
        }
        let missing = dataset.schema.fields.first { field in field.required && !values.contains { $0.0 == field.id } }
        return missing.map { reject($0.id, .schema(.required), SchemaRule.required.text) }
            ?? dataset.foreseenReject(of: row)
    }

    private func removal(of stored: Record, _ row: MappedRecord) -> Verdict {
        var operation = WriteOperation(kind: .delete, dataset: dataset.id, key: row.key)
        let old = protect(&operation, replacing: stored.fields.map(\.id), of: stored)
        return .changes([RecordChange(kind: .removed, line: row.line, operation: operation, old: old)])
    }

    /// Makes the write depend on the record as it was read. Returns the values that it replaces and the writer sees.
    private func protect(
        _ operation: inout WriteOperation, replacing fields: [FieldID], of stored: Record
    ) -> [WriteOperation.Field] {
        let old = fields.map { ($0, value(of: $0, in: stored)) }.filter { $0.1 != .withheld && $0.1 != .masked }
        // With versions of cells, a later change of another field is no conflict either.
        if let index = stored.modifiedAt, !(versions.areOfCells && operation.kind == .update) {
            operation.condition = .modifiedAt(index)
        } else {
            operation.shownDigest = ShownDigest.of(old)
        }
        return old.map { .init($0.0, $0.1) }
    }
}
