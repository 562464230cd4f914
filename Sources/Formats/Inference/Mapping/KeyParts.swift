import Core
import Records
import Tabular

/// The columns that a key is made of, while the first pass looks for them.
///
/// The first part stands for the key wherever a header, a total or a signature is recognised. A part that is no field
/// of the dataset is surveyed as a text field, so that lost digits and letters are found in it as in any other.
struct KeyParts {
    /// One field for each part, in the key's order.
    let fields: [FieldDefinition]
    /// The names by which the file's columns are found. The first part is their key.
    let names: ColumnNames
    /// A placeholder for a column that has the dataset's key, which the file must not have too.
    private let ownKey: FieldDefinition

    /// No field of a dataset has this number.
    private static let noField = FieldID(0)

    /// - Parameter columns: at least one; each the name or title of a field, or a heading of the file.
    init(_ columns: [String], of dataset: ColumnNames) throws(FileRefusal) {
        // A title that the key shares with a field means the field: the key has no column.
        let title = dataset.keyTitle.flatMap { dataset.isAmbiguous($0) ? nil : $0 }
        let known = ColumnNames(schema: dataset.schema, keyName: dataset.keyName, keyTitle: title)
        let ownKey = Self.text(dataset.keyName, title: title ?? "")
        var fields: [FieldDefinition] = []
        for column in columns {
            let target = known.target(of: column)
            guard target.isNamed || !known.isAmbiguous(column) else {
                throw FileRefusal(
                    "two fields of the dataset have this name", column: column,
                    remedy: "\(option: "key-from") takes names of fields")
            }
            // Typed without accents, it names a heading with any.
            let heading = Self.text(column, title: column.utf8.allSatisfy { $0 < 0x80 } ? "" : column)
            let field = target.field ?? (target == .key ? ownKey : heading)
            guard !fields.contains(field) else {
                throw FileRefusal(
                    "the key has this column twice", column: column, remedy: "name it once in \(option: "key-from")")
            }
            fields.append(field)
        }
        let first = fields[0]
        let others = dataset.schema.fields + fields.filter { $0.id == Self.noField && $0 != ownKey } + [ownKey]
        let schema = Schema(version: 0, fields: others.filter { $0 != first })
        names = ColumnNames(schema: schema, keyName: first.name, keyTitle: first.title)
        (self.fields, self.ownKey) = (fields, ownKey)
    }

    private static func text(_ name: String, title: String) -> FieldDefinition {
        FieldDefinition(id: noField, name: name, title: title, kind: .string, sensitivity: .public)
    }

    /// Whether a column that `names` gives this target is a part.
    func contains(_ target: Reading.Target) -> Bool { target == .key || target.field.map(fields.contains) == true }

    /// The column of each part. Throws if one is missing, or if the file has keys of its own.
    func indices(in survey: Survey) throws(FileRefusal) -> [Int] {
        let columns = survey.columns.map(\.column)
        if !fields.contains(ownKey), let key = columns.first(where: { $0.target == .field(ownKey) }) {
            throw FileRefusal(
                "the file has a column for the key already", column: key.name,
                remedy: "leave out \(option: "key-from"), or add \(option: "ignore", key.name)")
        }
        var indices: [Int] = []
        for field in fields where survey.rows > 0 {
            guard let index = columns.firstIndex(where: { $0.target == .field(field) }) else {
                let hint = NearestName.hint(field.name, among: columns.map(\.name))
                throw FileRefusal(
                    "the file has no column \"\(field.name)\" for the key\(hint)",
                    remedy: "\(option: "key-from") takes the file's headings or names of fields")
            }
            indices.append(index)
        }
        return indices
    }

    /// Makes the key of a reading that was decided from `Survey.withJoinedKey`, and leaves in the reading only what
    /// is stored.
    func finish(_ reading: inout Reading, at indices: [Int], _ survey: Survey) -> JoinedKey {
        reading.columns.removeLast()
        let key = JoinedKey(reading, indices: indices)
        for (index, column) in reading.columns.enumerated()
        where column.target.field?.id == Self.noField || survey.isIgnored(column.name) {
            reading.columns[index].target = .none
        }
        return key
    }
}
