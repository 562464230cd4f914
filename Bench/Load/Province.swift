import Core

/// The citizens of a province. Each field is a function of the record's number, so every answer can be predicted.
///
/// Numbers and names advance with the key and then start over. A load in key order thus changes few index pages at a
/// time, which makes it fast. Reads gain no shared page from that: a commune's records are 99 keys apart.
package enum Province {
    /// The names of the fields of `DataShape`. Those of a `Register` are at their indexes.
    package static let fields: [String] = [
        "note", "household", "citizen", "commune", "born", "name", "address", "occupation", "file", "remarks",
    ]
    /// The fields that a commune sees.
    package static let shownFields: [String] = Array(fields.prefix(DataShape.shownFields))
    /// The fields whose reads are logged.
    package static let personalFields: [String] = ["citizen", "born", "name", "address"]
    /// The purpose of the communes' agreement.
    package static let purpose: String = "Giải quyết thủ tục hành chính"
    /// The most records that a search by name returns.
    package static let namesLimit: Int = 20
    /// The average bytes of number, commune, birth date and name together.
    static let registerBytes: Int = 42
    static let communes: UInt64 = UInt64(Register.communes.count)

    /// Appends a field from `Register.citizenField` to `Register.holderField`.
    static func write(_ field: Int, of record: UInt64, into out: inout ByteWriter) {
        switch field {
        case Register.citizenField: DataShape.writeDigits(citizen(of: record), 12, into: &out)
        case Register.dayField: Register.writeDay(of: record, in: 1940..<2026, into: &out)
        case Register.holderField: Register.writeName(Int(record / communes), asPrefix: false, into: &out)
        default: Register.write(field, of: record, into: &out)
        }
    }

    /// The citizen's number, which ends with 0. It is unique among 100,000,000 records. No real number begins with 999,
    /// so no citizen's answer shows these reads.
    static func citizen(of record: UInt64) -> UInt64 {
        999_000_000_000 + record % 1_000_000 * 1_000 + record / 1_000_000 * 10
    }
}
