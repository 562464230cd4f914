import Core
import Records
import Store

/// The dataset `bulk` and its indexes, by docs/reference/access-and-queries.md. It lists at most one index, of `name`
/// or of `fold(name)`. No two names differ only by folding.
struct ModelBulk {
    /// An index that is in force.
    struct Index {
        let number: UInt32
        let definition: Document
        var isBuilt: Bool

        var isUnique: Bool { definition["unique"] != nil }
    }

    private var names: [String: Value] = [:]
    /// Each record's last write.
    private var writes: [String: (schemaVersion: UInt32, index: LogIndex, time: LogTime)] = [:]
    /// Each even version has the field `extra`, under a new number.
    var schemaVersion: UInt32 = 1
    private(set) var listed: Index?
    /// The unique index that stays until `listed` is built.
    private(set) var replaced: Index?

    /// Lists another index, or none. Returns whether that is a new one, which takes the number.
    mutating func list(_ definition: Document?, number: UInt32) -> Bool {
        let kept: Index? = replaced?.definition == definition ? replaced : nil
        let isSmall: Bool = names.count <= Limits.indexStepRecords
        let next: Index? = kept ?? definition.map { Index(number: number, definition: $0, isBuilt: isSmall) }
        let stays: Bool = listed?.isUnique == true && next?.isUnique == true && next?.isBuilt == false
        replaced = stays ? listed : nil
        listed = next
        return next?.number == number
    }

    /// Makes a declared index ready. Returns whether that drops the replaced index.
    mutating func makeReady(_ number: UInt32) -> Bool {
        if replaced?.number == number { replaced?.isBuilt = true }
        if listed?.number == number { listed?.isBuilt = true }
        return listed?.isBuilt == true && replaced.take() != nil
    }

    /// Whether the first record was written under today's schema.
    var isFilled: Bool { writes["1000"]?.schemaVersion == schemaVersion }

    /// The digest of the stored records, once none has a deleted field.
    var sweptDigest: RecordsDigest {
        writes.sorted { $0.key < $1.key }.reduce(RecordsDigest()) { sum, record in
            let (key, write) = (Array(record.key.utf8), record.value)
            var fields: [(FieldID, Value, ValueKind)] = [(Policy.name, names[record.key] ?? .null, .string)]
            if write.schemaVersion == schemaVersion, schemaVersion % 2 == 0 {
                fields.append((FieldID(UInt16(schemaVersion / 2 + 1)), .null, .string))
            }
            var whole = ByteWriter()
            whole.write(StewardsWorkload.bulk.rawValue)
            whole.write(raw: key)
            let bytes: [UInt8] = RecordCodec.encode(
                key: key, schemaVersion: write.schemaVersion, modifiedAt: write.index, time: write.time, fields: fields)
            return sum &+ RecordsDigest(key: whole.bytes.span.bytes, record: bytes.span.bytes)
        }
    }

    /// Whether the operation gives its record a name that the index, if it is unique and ready, has of another one.
    func isDuplicate(_ operation: WriteOperation, in index: Index?) -> Bool {
        guard let index, index.isUnique, index.isBuilt, let name = operation.value(of: Policy.name),
            name != names[String(decoding: operation.key, as: UTF8.self)]
        else { return false }
        return names.values.contains(name)
    }

    /// Applies one put or deletion, or puts without names. Returns false for a duplicate.
    mutating func write(_ operations: [WriteOperation], at entry: LogEntry) -> Bool {
        if isDuplicate(operations[0], in: listed) || isDuplicate(operations[0], in: replaced) { return false }
        for operation in operations {
            let name: Value = operation.value(of: Policy.name) ?? .null
            let key: String = String(decoding: operation.key, as: UTF8.self)
            names[key] = operation.kind == .delete ? nil : name
            writes[key] = operation.kind == .delete ? nil : (schemaVersion, entry.index, entry.time)
        }
        return true
    }
}
