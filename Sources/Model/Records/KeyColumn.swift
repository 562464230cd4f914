import Core

/// The record's key as a string column of a filter.
package enum KeyColumn {
    /// Stands for the key in a `Condition`. The numbers of fields begin at 1.
    package static let id: FieldID = FieldID(0)

    /// Returns the key's name in filters. If a filter cannot spell the dataset's name for it, that is `key`, or `KEY`
    /// beside a field named `key`.
    package static func name(_ keyName: String, beside schema: Schema) -> String {
        if ConditionLexer.isName(keyName) { return keyName }
        return schema.field(named: "key") == nil ? "key" : "KEY"
    }

    /// Returns the key's column if this is its name in filters. `KEY` works wherever `key` does.
    package static func resolve(_ name: String, keyName: String, beside schema: Schema) -> FieldDefinition? {
        let isAlias: Bool = name == "KEY" && !ConditionLexer.isName(keyName)
        guard isAlias || name.utf8.elementsEqual(Self.name(keyName, beside: schema).utf8) else { return nil }
        return FieldDefinition(id: id, name: name, kind: .string)
    }
}

extension Limits {
    /// Keys that a filter names by `=`, `<>` and `IN`. The disclosure log looks all of them up in one step.
    package static let filterKeys: Int = 256
}
