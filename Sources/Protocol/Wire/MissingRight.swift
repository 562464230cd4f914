import Core
import Records

/// What a call needs and its client's description lacks. The client refuses such a call itself, and names the lack in
/// a DESCRIBE, so that the node can log the refusal.
///
///     actions u8 | field bytes16
package struct MissingRight: Equatable, Sendable {
    /// The call needs one of these; empty if it lacks none.
    package let actions: DatasetActions
    /// The field's name, cut to `Limits.nameBytes`; empty if it lacks none.
    package let field: [UInt8]

    /// The lack of all of these actions.
    package init(_ actions: DatasetActions) { (self.actions, field) = (actions, []) }

    /// The lack of the field of this name.
    package init(field name: String) { (actions, field) = ([], Array(name.utf8.prefix(Limits.nameBytes))) }

    /// The lack of the first of these names that the schema has no field for; nil if it has all.
    package init?(among names: [String]?, in schema: Schema) {
        guard let name = names?.first(where: { schema.field(named: $0) == nil }) else { return nil }
        self.init(field: name)
    }

    func encode(into out: inout ByteWriter) {
        out.write(actions.rawValue)
        out.write16(field)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        actions = DatasetActions(rawValue: try reader.readUInt8())
        field = try reader.copiedBytes16(max: Limits.nameBytes)
    }
}
