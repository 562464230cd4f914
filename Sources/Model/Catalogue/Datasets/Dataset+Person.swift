import Core
import Records

/// The member `person` of a dataset's document. It names a field, or the keys by `key` or by the key's name. Where a
/// field is called `key`, that word means the field, and the keys have only their own name.
extension Dataset {
    /// What the dataset's document has under `person`.
    package var personName: String? {
        switch person {
        case nil: nil
        case .key: schema.field(named: "key") == nil ? "key" : keyName
        case let .field(field): schema.field(field)?.name
        }
    }

    /// The person that a document gives this dataset, which is made of the rest of it. Without the member it is that of
    /// `old`. Throws unless it is a personal string.
    func person(describedBy reader: DocumentReader, replacing old: Dataset?) throws(CatalogueError) -> Person? {
        var person = old?.person
        if reader.members.contains(where: { $0.name == "person" }) {
            guard let name = try reader.optionalText("person") else { return nil }
            person = try self.person(named: name, fields: try reader.array("fields") ?? [], old: old)
        }
        switch person {
        case nil: break
        case .key:
            guard keySensitivity >= .personal else {
                throw Self.refusal("the keys are \(keySensitivity.name); write keySensitivity: personal")
            }
        case let .field(id):
            guard let field = schema.field(id) else {
                throw Self.refusal("the field \(old?.schema.field(id)?.name ?? "") would be deleted; keep it")
            }
            guard field.kind == .string else {
                throw Self.refusal("\(field.name) is of kind \(field.kind.name); name a personal string")
            }
            guard field.sensitivity >= .personal else {
                throw Self.refusal("\(field.name) is \(field.sensitivity.name); give it sensitivity: personal")
            }
        }
        return person
    }

    /// Resolves the name in `person`. A field is also found by its `renamedFrom`, so that a file need not change in two
    /// places.
    private func person(named name: String, fields: [Document], old: Dataset?) throws(CatalogueError) -> Person {
        if let field = schema.field(named: name) { return .field(field.id) }
        let newName = fields.first { $0["renamedFrom"]?.string == name }?["name"]?.string
        let renamed = newName.flatMap { schema.field(named: $0) }.map { Person.field($0.id) }
        if let renamed, renamed == old?.person { return renamed }
        if name == "key" || name.utf8.elementsEqual(keyName.utf8) { return .key }
        guard let renamed else {
            let hint = NearestName.hint(name, among: schema.fields.map(\.name) + ["key"])
            throw CatalogueError(
                path: "person",
                message: "expected a personal string among the fields, key, or null for no person\(hint)")
        }
        return renamed
    }

    private static func refusal(_ text: String) -> CatalogueError {
        CatalogueError(path: "person", message: text + ", or write person: null")
    }
}
