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
        /// The last key that its build has passed.
        var cursor: String = ""
        var isBuilt: Bool = false
        /// The keys that were hinted, or got a name since the first hint; nil before that.
        var ahead: Set<String>?

        func has(_ key: String) -> Bool { isBuilt || key <= cursor || ahead?.contains(key) == true }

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
        let next: Index? = kept ?? definition.map { Index(number: number, definition: $0) }
        replaced = listed?.isUnique == true && next?.isUnique == true && next?.isBuilt == false ? listed : nil
        listed = next
        _ = step(number)
        return next?.number == number
    }

    /// Makes a step of a build. Returns whether that drops the replaced index.
    mutating func step(_ number: UInt32, records: Int = Limits.indexStepRecords) -> Bool {
        if let index = replaced, index.number == number { replaced = advanced(index, by: records) }
        if let index = listed, index.number == number { listed = advanced(index, by: records) }
        return listed?.isBuilt == true && replaced.take() != nil
    }

    /// Indexes the records of a hint.
    mutating func follow(_ hint: IndexHint) {
        let keys = Set(hint.copiedKeys.map { String(decoding: $0, as: UTF8.self) })
        if let index = listed, index.number == hint.index { listed?.ahead = keys.union(index.ahead ?? []) }
        if let index = replaced, index.number == hint.index { replaced?.ahead = keys.union(index.ahead ?? []) }
    }

    /// Moves each cursor from a deleted key to the last one before it.
    mutating func moveCursorsBack() {
        let keys: [String] = names.keys.sorted()
        if let cursor = listed?.cursor { listed?.cursor = keys.last { $0 <= cursor } ?? "" }
        if let cursor = replaced?.cursor { replaced?.cursor = keys.last { $0 <= cursor } ?? "" }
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

    private func advanced(_ index: Index, by records: Int) -> Index {
        guard !index.isBuilt else { return index }
        var next: Index = index
        let rest: [String] = names.keys.filter { $0 > index.cursor }.sorted()
        next.cursor = rest.prefix(records).last ?? index.cursor
        next.isBuilt = rest.count <= records || rest.allSatisfy(index.has)
        return next
    }

    /// Whether the operation gives its record a name that the index, if it is unique, has of another one.
    func isDuplicate(_ operation: WriteOperation, in index: Index?) -> Bool {
        guard let index, index.isUnique, let name = operation.value(of: Policy.name),
            name != names[String(decoding: operation.key, as: UTF8.self)]
        else { return false }
        return names.contains { $0.value == name && index.has($0.key) }
    }

    /// Applies one put or deletion, or puts without names. Returns false for a duplicate.
    mutating func write(_ operations: [WriteOperation], at entry: LogEntry) -> Bool {
        if isDuplicate(operations[0], in: listed) || isDuplicate(operations[0], in: replaced) { return false }
        for operation in operations {
            let name: Value = operation.value(of: Policy.name) ?? .null
            let key: String = String(decoding: operation.key, as: UTF8.self)
            if names[key] != name {
                listed?.ahead?.insert(key)
                replaced?.ahead?.insert(key)
            }
            names[key] = operation.kind == .delete ? nil : name
            writes[key] = operation.kind == .delete ? nil : (schemaVersion, entry.index, entry.time)
        }
        return true
    }
}
