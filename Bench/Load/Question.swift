import Core

/// What is asked of a `Register` by other fields than the key. Its literal comes from a record, so it finds at least
/// that.
package enum Question: String, Sendable, CaseIterable {
    /// The record of a citizen's number, under the row condition of a commune.
    case citizen
    /// 100 records from a day on, ordered by day, under the row condition of a commune.
    case day
    /// 20 records whose folded holder begins with a text, ordered by that.
    case name
    /// The records of each commune.
    case count

    /// Whether the commune asks. Otherwise a reader of all records does. Both see eight of ten fields.
    package var isOfCommune: Bool { self == .citizen || self == .day }

    /// Records of an answer at most; 0 for no limit.
    package var limit: Int {
        switch self {
        case .day: 100
        case .name: 20
        case .citizen, .count: 0
        }
    }

    /// Appends the literal that belongs to a record, or to the nearest one before it that the commune sees.
    package func writeLiteral(for record: UInt64, into out: inout ByteWriter) {
        let (communes, asking) = (UInt64(Register.communes.count), UInt64(Register.askingCommune))
        let own = (max(record, asking) - asking) / communes * communes + asking
        switch self {
        case .citizen: Register.write(Register.citizenField, of: own, into: &out)
        case .day: Register.write(Register.dayField, of: own, into: &out)
        case .name: Register.writeName(of: record, asPrefix: true, into: &out)
        case .count: break
        }
    }

    /// Kho's filter up to its literal, and the order of the scan or the group of the count.
    var kho: (filter: String, column: String) {
        switch self {
        case .citizen: ("f\(Register.citizenField) = ", "")
        case .day: ("f\(Register.dayField) >= ", "f\(Register.dayField)")
        case .name: ("fold(f\(Register.holderField)) STARTS WITH ", "fold(f\(Register.holderField))")
        case .count: ("", "f\(Register.communeField)")
        }
    }
}
