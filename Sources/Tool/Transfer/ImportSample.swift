import Console
import Core
import Inference
import KhoClient
import Records

/// The first records of a dry run, with the values that an import would store.
package struct ImportSample {
    /// A list of `{line, key, fields}`. A field that keeps its value is not among the fields.
    package let document: Document
    private let columns: [Table.Column]

    /// - Parameter cleared: fields that the file does not name and that become null.
    package init(_ records: [MappedRecord], of dataset: DatasetDescription, cleared: [FieldDefinition]) {
        func value(of field: FieldDefinition, in record: MappedRecord) -> Value? {
            record.values.first { $0.0 == field.id }?.1 ?? (cleared.contains { $0.id == field.id } ? Value.null : nil)
        }
        let fields = dataset.schema.fields.filter { field in records.contains { value(of: field, in: $0) != nil } }
        columns = RecordRows(dataset: dataset, fields: fields).columns
        document = .array(
            records.map { record in
                let values = fields.compactMap { field in
                    value(of: field, in: record).map { Document.Member(field.name, RecordRows.document(of: $0)) }
                }
                return [
                    "line": .int(Int64(record.line)), "key": .string(RecordRows.text(of: record.key)),
                    "fields": .object(values),
                ]
            })
    }

    /// The table for people, as `kho scan` would show the records.
    package var report: Report {
        Report(schema: "kho.import/1", body: ["sample": document], rows: "sample", columns: columns)
    }
}
