import Core
import Records

/// What an import needs to know beyond a dataset's description, so that it reads no records but those of its file.
///
///     count u16, writable field u16 … | writes whole u8 | reads more u8 | compares values u8, always 1 |
///     records left u32, 2^32 − 1 for no limit | version key string16 | count u16, key part u16 … | is empty u8 |
///     digits u16 | count u16, digits of a part u16 … | compares by scan u8 | last erasure u64 |
///     adds records u8 | agency key string16
package struct ImportTerms: Equatable, Sendable {
    /// The fields that the principal may write, in some records at the least.
    package var writable: [FieldID] = []
    /// Whether these are all of the dataset's, as replacing and deleting a record need.
    package var writesWhole: Bool = false
    /// Whether it may add records although it does not write whole ones.
    package var addsRecords: Bool = false
    /// Whether it may write, and an export may show it values that it must not write, or withhold some.
    package var readsMore: Bool = false
    /// The personal records that it can still look up today; nil without a limit.
    package var recordsLeft: UInt32?
    /// A keyed digest of what it sees, which shows whether its rights have changed between two descriptions.
    package var versionKey: [UInt8] = []
    /// The secret of the versions in its workbooks. It depends only on the dataset and the agency.
    package var agencyKey: [UInt8] = []
    /// The fields of which a key is made; empty if there are none, or the principal does not know them all.
    package var keyParts: [FieldID] = []
    /// Whether a scan would show it no record.
    package var isEmpty: Bool = false
    /// Of the first keys that a scan would show it.
    package var digits: KeyDigits = KeyDigits()
    /// Whether a `shownDigest` is of what a scan shows, and not a GET.
    package var comparesByScan: Bool = false
    /// The index of the dataset's last erasure; 0 unless the principal is of its owner.
    package var lastErasure: UInt64 = 0

    /// Terms that allow nothing.
    package init() {}

    func encode(into out: inout ByteWriter) {
        func write(_ numbers: [UInt16]) {
            out.write(UInt16(numbers.count))
            for number in numbers { out.write(number) }
        }
        write(writable.map(\.rawValue))
        out.write(writesWhole)
        out.write(readsMore)
        out.write(true)
        out.write(recordsLeft ?? .max)
        out.write16(versionKey)
        write(keyParts.map(\.rawValue))
        out.write(isEmpty)
        out.write(UInt16(digits.whole))
        write(digits.parts.map { UInt16($0) })
        out.write(comparesByScan)
        out.write(lastErasure)
        out.write(addsRecords)
        out.write16(agencyKey)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        writable = try reader.readNumbers().map { FieldID($0) }
        writesWhole = try reader.readBool()
        readsMore = try reader.readBool()
        guard try reader.readBool() else { throw .invalid(at: reader.position - 1, "values are not compared") }
        let left = try reader.readUInt32()
        recordsLeft = left == .max ? nil : left
        versionKey = try reader.copiedBytes16()
        keyParts = try reader.readNumbers().map { FieldID($0) }
        isEmpty = try reader.readBool()
        digits.whole = Int(try reader.readUInt16())
        digits.parts = try reader.readNumbers().map { Int($0) }
        comparesByScan = try reader.readBool()
        lastErasure = try reader.readUInt64()
        addsRecords = try reader.readBool()
        agencyKey = try reader.copiedBytes16()
        guard (writable + keyParts).allSatisfy({ $0.rawValue <= Limits.fieldID }) else {
            throw .invalid(at: reader.position, "impossible field number")
        }
    }
}

extension ByteReader {
    fileprivate mutating func readNumbers() throws(DecodingError) -> [UInt16] {
        var numbers: [UInt16] = []
        for _ in 0..<(try readCount16(minimumSize: 2)) { numbers.append(try readUInt16()) }
        return numbers
    }
}
