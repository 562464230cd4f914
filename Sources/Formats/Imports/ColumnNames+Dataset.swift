import Inference
import KhoClient

extension ColumnNames {
    /// The names of a dataset's columns. Write-only fields are not in the caller's exports, and keep their values in
    /// existing records.
    package init(_ dataset: DatasetDescription) {
        let fields = dataset.schemaWithPausedFields.fields.map { field in
            var field = field
            if dataset.knowsItsRecords, dataset.writeOnly.contains(field.id) { field.required = false }
            return field
        }
        self.init(
            schema: Schema(version: dataset.schema.version, fields: fields), keyName: dataset.keyName,
            keyTitle: dataset.keyTitle)
    }
}
