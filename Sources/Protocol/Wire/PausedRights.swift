import Core
import Records

/// Actions and fields that a description lacks only because an agreement is paused.
package struct PausedRights: Equatable, Sendable {
    /// When they come back, as `2027-03-02T17:00:00Z`.
    package let until: String
    package let actions: DatasetActions
    package let fields: [FieldDefinition]

    package init(until: String, actions: DatasetActions, fields: [FieldDefinition]) {
        (self.until, self.actions, self.fields) = (until, actions, fields)
    }

    // Layout: until string16 | actions u8 | count u16, field…

    func encode(into out: inout ByteWriter) {
        out.write16(until)
        out.write(actions.rawValue)
        out.write(UInt16(fields.count))
        for field in fields { field.encode(into: &out) }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        until = try reader.readString16()
        actions = DatasetActions(rawValue: try reader.readUInt8())
        var fields: [FieldDefinition] = []
        for _ in 0..<(try reader.readCount16(minimumSize: 18)) { fields.append(try FieldDefinition(from: &reader)) }
        self.fields = fields
    }

    /// What a node answers to a request that needs them.
    fileprivate var error: WireError {
        var error: WireError = .paused
        error.detail = "until " + until
        return error
    }
}

extension DatasetDescription {
    /// `PAUSED`, if only a pause keeps the field of this name out of `schema`.
    package func pause(ofField name: String) -> WireError? {
        pausedRights.first { $0.fields.contains { $0.name.utf8.elementsEqual(name.utf8) } }?.error
    }

    /// `PAUSED`, if only a pause keeps one of these out of `actions`.
    package func pause(of actions: DatasetActions) -> WireError? {
        pausedRights.first { !$0.actions.isDisjoint(with: actions) }?.error
    }

    /// The schema with the paused fields, none of which is required. Writes and filters are made by it, since only a
    /// node knows whether the pause is all that forbids them.
    package var schemaWithPausedFields: Schema {
        guard !pausedRights.isEmpty else { return schema }
        var fields: [FieldDefinition] = schema.fields
        for var field in pausedRights.flatMap(\.fields) where !fields.contains(where: { $0.id == field.id }) {
            field.required = false
            fields.append(field)
        }
        return Schema(version: schema.version, fields: fields)
    }
}
