import KhoClient

/// The dataset whose indexes are built, and what the acknowledged writes have made of it.
///
/// Keys are numbered by *slots*. The load fills the even slots, so writers can add keys anywhere between them. A loaded
/// record follows from its slot, and only later writes take memory.
struct Licences: Sendable {
    static let code = "giay-phep"
    static let catalogue = """
        {kind: dataset, code: \(code), owner: \(Register.agency), class: sharedOnRequest, fields: [
          {name: holder, kind: int64, sensitivity: internal},
          {name: serial, kind: int64, sensitivity: internal},
          {name: text, kind: string, sensitivity: internal}]}

        """
    private static let text = WriteOperation.Field(FieldID(3), .string(String(repeating: "licence ", count: 9)))

    let dataset: DatasetID
    let slots: Int
    /// The number of holders. Each has about 8 records, spread over all keys.
    let holders: Int
    /// The number of records.
    private(set) var count: Int
    /// The holder of each slot that was written after the load; nil if its record is deleted.
    private var written: [Int: Int?] = [:]
    /// For each holder, the slots that it was given after the load. Some may have another holder by now.
    private var given: [Int: [Int]] = [:]

    init(_ dataset: DatasetID, records: Int) {
        (self.dataset, slots, holders, count) = (dataset, 2 * records, records / 8, records)
    }

    /// The file that declares the indexes.
    static func declaration(hasUnique: Bool) -> String {
        let unique = hasUnique ? ", {fields: [serial], unique: [serial]}" : ""
        return "{kind: dataset, code: \(code), indexes: [{fields: [holder]}\(unique)]}\n"
    }

    // MARK: Keys and values

    /// Ten digits, so that keys are in the order of their slots.
    static func key(_ slot: Int) -> [UInt8] { Array(String(1_000_000_000 + slot).utf8) }

    static func slot(of key: [UInt8]) -> Int { (Int(String(decoding: key, as: UTF8.self)) ?? 0) - 1_000_000_000 }

    /// Maps numbers one to one, and in an order that has nothing to do with that of the numbers.
    static func scattered(_ number: Int) -> Int64 { Int64(number) &* 0x1E37_79B9_7F4A_7C15 & .max }

    /// A write of a slot. A delete has no holder.
    func operation(_ kind: WriteOperation.Kind, _ slot: Int, holder: Int?, serial: Int) -> WriteOperation {
        var fields: [WriteOperation.Field] = []
        if let holder {
            let serial = WriteOperation.Field(FieldID(2), .int64(Self.scattered(serial)))
            let holder = WriteOperation.Field(FieldID(1), .int64(Self.scattered(holder)))
            fields = kind == .put ? [holder, serial, Self.text] : [holder, serial]
        }
        return WriteOperation(kind: kind, dataset: dataset, key: Self.key(slot), fields: fields)
    }

    /// Puts the records in key order. Their serial numbers are their slots.
    @concurrent func load(by client: KhoClient) async throws {
        let step = 2 * Limits.batchOperations
        for first in stride(from: 0, to: slots, by: step) {
            try await client.batch(
                stride(from: first, to: min(first + step, slots), by: 2).map {
                    operation(.put, $0, holder: $0 / 2 % holders, serial: $0)
                })
        }
    }

    // MARK: What the writes imply

    /// The slot's holder; nil if the slot has no record.
    func holder(of slot: Int) -> Int? { written[slot] ?? (slot % 2 == 0 ? slot / 2 % holders : nil) }

    func isAsLoaded(_ slot: Int) -> Bool { !written.keys.contains(slot) }

    func slots(of holder: Int) -> Set<Int> {
        let loaded = Array(stride(from: 2 * holder, to: slots, by: 2 * holders))
        return Set((loaded + given[holder, default: []]).filter { self.holder(of: $0) == holder })
    }

    /// Notes an acknowledged write.
    mutating func set(_ slot: Int, to holder: Int?) {
        count += (holder == nil ? 0 : 1) - (self.holder(of: slot) == nil ? 0 : 1)
        written[slot] = .some(holder)
        if let holder { given[holder, default: []].append(slot) }
    }
}
