import Core
import JSON
import KhoClient

/// A dataset as a caller sees it, with what is needed again and again to write its records.
package final class DatasetView: Sendable {
    package let description: DatasetDescription
    /// The rights that it was described under.
    package let policy: LogIndex
    /// The fields in the order of their numbers, as in records.
    let columns: [Column]

    struct Column: Sendable {
        let id: FieldID
        /// The name as JSON, with its colon.
        let name: [UInt8]
        /// The name as JSON.
        let text: [UInt8]
    }

    init(_ description: DatasetDescription, policy: LogIndex) {
        self.description = description
        self.policy = policy
        columns = description.schema.fields.map { field in
            var text = JSONText(.http, capacity: 0)
            text.string(field.name)
            return Column(id: field.id, name: text.bytes + [UInt8(ascii: ":")], text: text.bytes)
        }
    }

    /// The fields of these names, without the key, which every record has. Throws for one that the caller does not see.
    /// A paused one is left for the node to refuse, which logs that.
    func fields(named list: [String]) throws(Problem) -> [FieldID] {
        guard list.count <= Limits.fieldsPerDataset else {
            throw .invalid("fields: a dataset has at most \(Limits.fieldsPerDataset)")
        }
        var all: [FieldID] = []
        for name in list {
            guard let field = description.schemaWithPausedFields.field(named: name) else {
                if name.utf8.elementsEqual(description.keyName.utf8) { continue }
                throw Problem.invalid("fields: \(unknown(field: name))").lacking(MissingRight(field: name), in: self)
            }
            all.append(field.id)
        }
        return all
    }

    /// What is wrong with a name that is no field's. The same for a hidden field.
    func unknown(field name: String) -> String {
        name.utf8.elementsEqual(description.keyName.utf8)
            ? "\(name.cited) is the key, not a field"
            : "unknown field \(name.cited); see GET /v1/datasets/{dataset} for the fields"
    }
}
