/// A record whose fields are read by name.
public struct KhoRecord: Sendable, CustomStringConvertible {
    private let record: Record
    /// The fields that were asked for, as they were named when the record was read.
    private let columns: [FieldDefinition]
    /// The id under which the disclosure log has the answer that brought the record; 0 if that needed no line.
    public let disclosure: UInt64

    init(_ record: Record, _ columns: [FieldDefinition], disclosure: UInt64) {
        self.disclosure = disclosure
        self.record = record
        self.columns = columns
    }

    /// The record's key.
    public var key: String { String(decoding: record.key, as: UTF8.self) }
    /// The log index of its last change, for `WriteCondition.modifiedAt`; nil if the caller does not see all of it.
    public var modifiedAt: LogIndex? { record.modifiedAt }
    /// What `WriteCondition.modifiedAt` takes: `modifiedAt`, or else an opaque number if the caller has read the record
    /// by its key, and may read and write all of its fields. Nil otherwise.
    public var version: LogIndex? { record.version }
    /// The log's time of its last change; nil if the caller does not see all of it.
    public var modifiedTime: LogTime? { record.modifiedTime }

    /// Every field that was asked for and that the caller sees, those without a value too.
    public var fields: [(name: String, value: Value)] { columns.map { ($0.name, record[$0.id] ?? .null) } }

    /// The field's value: `.null` if it has none, `.withheld` if the caller may not see it in this record. Throws
    /// `invalid` for a name that is not among `fields`.
    public subscript(name: String) -> Value {
        get throws(KhoError) {
            guard let column = columns.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else {
                let names = columns.map(\.name).joined(separator: ", ")
                throw .invalid("the record has no field \"\(name)\"; it was read with [\(names)]")
            }
            return record[column.id] ?? .null
        }
    }

    /// The key and the fields, for people.
    public var description: String {
        "\(key): [" + fields.map { "\($0.name): \($0.value.text ?? "\($0.value)")" }.joined(separator: ", ") + "]"
    }
}
