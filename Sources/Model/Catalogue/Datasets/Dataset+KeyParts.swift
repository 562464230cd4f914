import Core
import Records

/// The member `keyFrom` of a dataset's document.
extension Dataset {
    /// The fields that an import joins into the key, if its file has no column for that. See also `KeyRule`.
    package var keyParts: [FieldID] {
        get { care.keyParts }
        set { care.keyParts = newValue }
    }

    /// What the keys are at the least: as sensitive as their parts, and personal if they are the person's number.
    var leastKeySensitivity: Sensitivity {
        keyParts.compactMap { schema.field($0)?.sensitivity }.reduce(person == .key ? .personal : .public, max)
    }

    /// Whether it is about persons, and its class shows its keys without an agreement.
    var mayPublishPersons: Bool { sharing != .sharedOnRequest && !personalFields.isEmpty }

    /// Makes the keys as sensitive as they are at the least, and ends a class that would then show them.
    mutating func protectKeys() {
        guard keySensitivity < leastKeySensitivity else { return }
        keySensitivity = leastKeySensitivity
        if let most = sharing.showsUpTo, keySensitivity > most { sharing = .sharedOnRequest }
    }

    /// The parts that a document gives this dataset, which is made of the rest of it. Without the member they are those
    /// of `old`, unless one is deleted. A field is also found by its `renamedFrom`.
    func keyParts(describedBy reader: DocumentReader, replacing old: Dataset?) throws(CatalogueError) -> [FieldID] {
        guard reader.members.contains(where: { $0.name == "keyFrom" }) else {
            return old.flatMap { $0.keyParts.allSatisfy(schema.mask.contains) ? $0.keyParts : nil } ?? []
        }
        let fields = try reader.array("fields") ?? []
        var parts: [FieldID] = []
        for name in try reader.array("keyFrom") ?? [] {
            let current = fields.first { $0["renamedFrom"] == name }?["name"] ?? name
            guard let field = current.string.flatMap({ schema.field(named: $0) }), !parts.contains(field.id) else {
                throw CatalogueError(path: "keyFrom[\(parts.count)]", message: "expected the names of different fields")
            }
            parts.append(field.id)
        }
        return parts
    }
}
