import Core
import Inference
import KhoClient
import Tabular

/// What follows from `importTerms`. Without them, only a node knows what the writer may do.
extension DatasetDescription {
    /// The fields that the caller may write, in some records at the least.
    package var writable: FieldMask { importTerms.map { FieldMask($0.writable) } ?? .all }

    /// Whether the caller may replace and delete records.
    package var writesWhole: Bool { importTerms?.writesWhole ?? true }

    /// Whether the caller may add records.
    package var mayAdd: Bool { writesWhole || importTerms?.addsRecords == true }

    /// Whether the caller may import its own export, at the latest after a pause. Its workbooks then have versions.
    package var isEditable: Bool { actions.contains(.write) || pause(of: .write) != nil }

    /// What a workbook of this dataset says of itself.
    ///
    /// - Parameters:
    ///   - time: before the first record is read, in milliseconds since 1970.
    ///   - key: nil for a workbook without versions.
    ///   - index: of the log; the workbook has every write up to it.
    package func workbookSource(time: Int64, isVietnamese: Bool, key: VersionKey?, index: LogIndex) -> WorkbookSource {
        var source = WorkbookSource(
            name: name, code: code, owner: owner, summary: summary, time: time, fields: schema.fields,
            keyTitle: keyTitle, isVietnamese: isVietnamese)
        source.versionKey = key
        if summary?.figures != nil { source.index = index }
        return source
    }

    /// That of the caller's workbooks for editing.
    package var versionKey: VersionKey? { importTerms.map { VersionKey($0.agencyKey) } }

    /// The key that has made a column's versions, if the caller has it and they have a digest for each cell.
    package func versionKey(of column: VersionColumn) -> VersionKey? {
        column.fields != nil && versionKey?.tag == column.keyTag ? versionKey : nil
    }

    /// The fields of which a key is made, if a file has no column for it.
    package var keyParts: [FieldDefinition] { (importTerms?.keyParts ?? []).compactMap(schemaWithPausedFields.field) }

    /// Whether a value that comes from this dataset could reach more readers in the other one, or go unlogged there.
    package func isMoreRestricted(than other: DatasetDescription) -> Bool {
        func highest(_ dataset: DatasetDescription) -> Sensitivity {
            dataset.schema.fields.map(\.sensitivity).reduce(dataset.hasPersonalKey ? .personal : .public, max)
        }
        let names = ColumnNames(other)
        func isLoosened(_ heading: String, of sensitivity: Sensitivity) -> Bool {
            switch names.target(of: heading) {
            case .field(let field): field.sensitivity < sensitivity
            case .key: sensitivity >= .personal && !other.hasPersonalKey
            default: false
            }
        }
        return sharing.rawValue > other.sharing.rawValue || hasPersonalKey && !other.hasPersonalKey
            || highest(self) > highest(other)
            || schema.fields.contains { own in [own.name, own.title].contains { isLoosened($0, of: own.sensitivity) } }
            || hasPersonalKey && [keyName, keyTitle ?? ""].contains { isLoosened($0, of: .personal) }
    }
}
