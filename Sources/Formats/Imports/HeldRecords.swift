import Core
import Inference
import KhoClient

/// Records of a code list that refer to codes of the same list, such as a parent unit. A node accepts such a record
/// only when the code exists, so these are written last, in the order of their references.
struct HeldRecords {
    /// The fields whose code list is the dataset itself.
    private let fields: Set<FieldID>
    private let nameFields: [FieldID]
    /// The codes and names of all rows so far.
    private var rows: CodeTable.List = CodeTable.List()
    private var records: [MappedRecord] = []
    /// The approximate size of the held records in frames.
    private(set) var bytes = 0

    init(of dataset: DatasetDescription) {
        fields = Set(dataset.schema.fields.filter { $0.codeList == dataset.id }.map(\.id))
        nameFields = dataset.nameFields
    }

    var mayHold: Bool { !fields.isEmpty }

    /// Keeps the record if it names another one; false if it can be sent at once.
    mutating func hold(_ record: MappedRecord) -> Bool {
        guard mayHold else { return false }
        if rows.codes.count < CodeTable.codesMax {
            let values = record.values
            let names = nameFields.compactMap { field in values.first { $0.0 == field }?.1.text }
            rows.add(String(decoding: record.key, as: UTF8.self), names: names)
        }
        guard !codes(record).isEmpty else { return false }
        records.append(record)
        bytes += record.wireBytes
        return true
    }

    /// Puts codes in place of names, which may be those of the file's own rows. A load checks these codes only when it
    /// is too late to send a row again.
    ///
    /// - Parameter hasAllRows: whether each row of the file was given to `hold`.
    mutating func replaceNames(by stored: CodeTable, hasAllRows: Bool) {
        var table = CodeTable()
        for field in fields where rows.codes.count < CodeTable.codesMax {
            table.lists[field] = stored.lists[field]?.updated(by: rows, areAll: hasAllRows)
        }
        for index in records.indices { records[index].values = table.withCodes(records[index].values, inOwnList: true) }
    }

    private func codes(_ record: MappedRecord) -> [[UInt8]] {
        record.values.compactMap { field, value in
            guard fields.contains(field), case let .string(code) = value else { return nil }
            return Array(code.utf8)
        }
    }

    /// Returns all records and stops holding them. Each group is in file order, and must be written before the next is
    /// sent. `circle` has the records that wait for each other, and those that wait for them.
    mutating func release() -> (groups: [[MappedRecord]], circle: [MappedRecord]) {
        let records = records
        (self.records, bytes) = ([], 0)
        let indices = Dictionary(uniqueKeysWithValues: zip(records.map(\.key), records.indices))
        var waiting = [Int](repeating: 0, count: records.count)
        var followers = [[Int]](repeating: [], count: records.count)
        for (index, record) in records.enumerated() {
            for code in codes(record) {
                guard let named = indices[code], named != index else { continue }
                waiting[index] += 1
                followers[named].append(index)
            }
        }
        var groups: [[MappedRecord]] = []
        var next = records.indices.filter { waiting[$0] == 0 }
        while !next.isEmpty {
            groups.append(next.map { records[$0] })
            var free: [Int] = []
            for follower in next.flatMap({ followers[$0] }) {
                waiting[follower] -= 1
                if waiting[follower] == 0 { free.append(follower) }
            }
            next = free.sorted()
        }
        return (groups, records.indices.filter { waiting[$0] > 0 }.map { records[$0] })
    }
}

extension MappedRecord {
    /// The record's approximate size in a frame.
    var wireBytes: Int {
        if let encoded { return 32 + key.count + encoded.byteCount }
        return values.reduce(32 + key.count) { sum, field in
            switch field.1 {
            case let .string(text): sum + 7 + text.utf8.count
            case let .bytes(bytes): sum + 7 + bytes.count
            case let .list(texts): sum + 7 + texts.reduce(0) { $0 + 2 + $1.utf8.count }
            default: sum + 16
            }
        }
    }
}
