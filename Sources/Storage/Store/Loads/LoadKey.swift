import Core

/// The keys of the database `loads`.
///
///     a | load u64                                            → a `Load` that has not ended
///     o | load u64                                            → one that has
///     r | load u64 | section u8 | order u32 | index u64 | u16 → a `StagedPiece`
///     r | load u64 | 0 | key order | key | index u64 | u16    → one that is applied by its first key, cut to 64 bytes
///     r | load u64 | 3 | line u32 | index u64 | u16           → one of `Section.suspected`
///     j | load u64 | number u32                               → a reject: line u32 | `Rejection`
///     w | load u64 | digest 16                                → nothing; that key was written after the commit
///     e | dataset's code | 0 | digest 16                      → the time i64 of its erasure, and 1 if it is readmitted
///     x | time i64 | such a key                               → nothing; the order in which they expire
enum LoadKey {
    /// What a piece has.
    enum Section: UInt8 {
        /// Rows that no step has passed.
        case rows
        /// Rows that get another try at the end.
        case waiting
        /// The deletions of the records that an exclusive load has written.
        case written
        /// Those of them whose records share a unique value, by line.
        case suspected
    }

    static let active: [UInt8] = [UInt8(ascii: "a")], ended: [UInt8] = [UInt8(ascii: "o")]
    static let expiries: [UInt8] = [UInt8(ascii: "x")]

    static func head(_ load: LogIndex, isActive: Bool) -> [UInt8] { (isActive ? active : ended) + bytes(load.rawValue) }

    /// The prefix of a load's pieces, or of those of one section.
    static func pieces(_ load: LogIndex, _ section: Section? = nil) -> [UInt8] {
        [UInt8(ascii: "r")] + bytes(load.rawValue) + (section.map { [$0.rawValue] } ?? [])
    }

    /// The key of a batch's piece with this number.
    static func piece(
        _ number: Int, of load: LogIndex, order: UInt32, firstKey: ArraySlice<UInt8> = [], index: LogIndex
    ) -> [UInt8] {
        var out = ByteWriter(capacity: 24)
        out.write(UInt8(ascii: "r"))
        out.write(load.rawValue)
        out.write(Section.rows.rawValue)
        out.write(order)
        out.bytes += firstKey.prefix(64)
        out.write(index.rawValue)
        out.write(UInt16(number))
        return out.bytes
    }

    /// The same position without a record's key, in another section if one is given.
    static func piece(_ key: [UInt8], in section: Section? = nil) -> [UInt8] {
        var key = Array(key.prefix(14)) + key.suffix(10)
        if let section { key[9] = section.rawValue }
        return key
    }

    /// The position of a piece's row among the suspected ones.
    static func suspect(line: UInt32, ofPiece key: [UInt8]) -> [UInt8] {
        Array(key.prefix(9)) + [Section.suspected.rawValue] + bytes(line) + key.suffix(10)
    }

    /// The prefix of the keys that were written after a load's commit.
    static func laterWrites(_ load: LogIndex) -> [UInt8] { [UInt8(ascii: "w")] + bytes(load.rawValue) }

    static func rejects(_ load: LogIndex) -> [UInt8] { [UInt8(ascii: "j")] + bytes(load.rawValue) }
    static func reject(_ number: UInt32, of load: LogIndex) -> [UInt8] { rejects(load) + bytes(number) }

    /// The prefix of a dataset's erased keys. By its code, so that they outlast a dataset that is made again.
    static func erasedKeys(of code: String) -> [UInt8] { [UInt8(ascii: "e")] + code.utf8 + [0] }

    static func bytes(_ number: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: number.bigEndian) { Array($0) }
    }
}
