import Records
import Wire

// What `kho` and the gateway need to word a refusal of an order or a group. The node still decides.
extension DatasetDescription {
    /// The field or the key that a filter names so. A paused field counts, so that the node can tell of its pause.
    package func filterColumn(named name: String) -> FieldDefinition? {
        let schema: Schema = schemaWithPausedFields
        return schema.field(named: name) ?? KeyColumn.resolve(name, keyName: keyName, beside: schema)
    }

    /// The fields by which this caller can count.
    package var groupFields: [FieldDefinition] {
        schema.fields.filter { $0.makesGroups(mayScan: actions.contains(.scan)) && !writeOnly.contains($0.id) }
    }
}

extension [FieldDefinition] {
    /// The field that says what a record is called, by the usual names of such fields; else the first text.
    package func nameField(inEnglish: Bool = false) -> FieldDefinition? {
        let texts = filter { $0.kind == .string && $0.codeList == nil }
        let english = inEnglish ? ["full_name_en", "name_en", "ten_tieng_anh"] : []
        for name in english + ["full_name", "ten_day_du", "name", "ten"] {
            if let field = texts.first(where: { $0.name == name }) { return field }
        }
        return texts.first { $0.name.hasPrefix("ten_") || $0.name.hasSuffix("_name") } ?? texts.first
    }
}
