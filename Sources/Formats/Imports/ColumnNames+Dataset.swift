import Inference
import KhoClient

extension ColumnNames {
    /// What the caller may only write stands in no export of its own, and stays where a record is there.
    package init(_ dataset: DatasetDescription) {
        let fields = dataset.schema.fields.map { field in
            var field = field
            if dataset.knowsItsRecords, dataset.writeOnly.contains(field.id) { field.required = false }
            return field
        }
        self.init(
            schema: Schema(version: dataset.schema.version, fields: fields), keyName: dataset.keyName,
            keyTitle: dataset.keyTitle)
    }
}
