import Core

/// A record's bytes looked at where they lie: the structure is checked once, nothing is copied, and a field is found
/// without decoding the others. Does not outlive the bytes.
package struct RecordView: ~Escapable {
    package let bytes: RawSpan
    /// Where its table ends and the content begins.
    let contentStart: Int
    /// The numbers of its fields as bits. Means something only if `hasLowFieldsOnly`.
    let lowFields: UInt64
    /// Whether all of its fields are below 64, as nearly always.
    let hasLowFieldsOnly: Bool

    /// Checks the structure: header, ascending ids, known kinds, lengths that add up. Not the checksum.
    @_lifetime(copy bytes)
    package init(_ bytes: RawSpan) throws(RecordError) {
        guard bytes.byteCount >= RecordLayout.headerBytes else { throw .malformed("shorter than a header") }
        guard bytes.byte(0) == RecordLayout.format else { throw .malformed("unknown format \(bytes.byte(0))") }
        let start = RecordLayout.headerBytes + Int(bytes.uint16(RecordLayout.countOffset)) * RecordLayout.entryBytes
        guard start <= bytes.byteCount else { throw .malformed("the table is longer than the record") }
        // Every read of a record comes here: one load an entry, no value made of its kind, and as few jumps as can be.
        var content = 0
        var fields: UInt64 = 0
        // What the next entry is above as a number, since it begins with its field's.
        var before: UInt64 = 0
        var entry = RecordLayout.headerBytes
        while entry < start {
            let word = bytes.uncheckedUInt64(entry)
            guard word > before else { throw .malformed("field numbers do not ascend") }
            before = word | RecordLayout.entryWithoutID
            fields |= 1 &<< (word &>> 48)
            entry &+= RecordLayout.entryBytes
            // Of 65,535 lengths below 2³¹ at the most: no sum of them is too large.
            if word &<< 16 &- RecordLayout.firstFreeKind < RecordLayout.freeKinds, word & RecordLayout.lengthSign == 0 {
                content &+= Int(UInt32(truncatingIfNeeded: word))
            } else {
                content &+= try Self.contentBytes(word)
            }
        }
        let last = before >> 48
        guard last <= Limits.fieldID else { throw .malformed("no field has the number \(last)") }
        guard content == Int(bytes.uint32(RecordLayout.contentOffset)), start + content == bytes.byteCount else {
            throw .malformed("the lengths do not add up")
        }
        self.bytes = bytes
        contentStart = start
        lowFields = fields
        hasLowFieldsOnly = last < 64
    }

    /// Bytes of the content of any entry. Throws if there is no such kind of value, or if it has no value of this length.
    @inline(never)
    private static func contentBytes(_ word: UInt64) throws(RecordError) -> Int {
        let (kind, length) = (word >> 40 & 0xFF, Int32(truncatingIfNeeded: word))
        let known = kind < 16 ? Int32(truncatingIfNeeded: RecordLayout.kindBytes &>> (kind &* 4) & 15) : RecordLayout.noKind
        if length >= 0, known == 0 || known == length && known != RecordLayout.noKind { return Int(length) }
        guard length >= RecordLayout.lengthMasked else { throw .malformed("impossible length") }
        if length == RecordLayout.lengthWithheld { return 0 }
        guard known != RecordLayout.noKind else { throw .malformed("unknown kind of value") }
        guard length < 0 else { throw .malformed("a value of kind \(kind) has \(known) bytes") }
        return 0
    }

    package var fieldCount: Int { (contentStart - RecordLayout.headerBytes) / RecordLayout.entryBytes }
    package var flags: UInt8 { bytes.byte(RecordLayout.flagsOffset) }
    package var schemaVersion: UInt32 { bytes.uint32(RecordLayout.schemaOffset) }
    package var modifiedAt: LogIndex { LogIndex(bytes.uint64(RecordLayout.indexOffset)) }
    package var modifiedTime: LogTime { LogTime(milliseconds: Int64(bitPattern: bytes.uint64(RecordLayout.timeOffset))) }
    package var checksum: UInt32 { bytes.uint32(RecordLayout.checksumOffset) }

    /// Throws if the checksum does not fit the key and the bytes: damage, or another key's record.
    @inline(__always) package func verify(key: borrowing RawSpan) throws(RecordError) {
        guard RecordLayout.checksum(key: key, record: bytes) == checksum else { throw .checksum }
    }

    /// An entry of the table and where its content lies.
    package struct Slot {
        package let id: FieldID
        /// As it stands in the table.
        let kindByte: UInt8
        /// Nil where the value is withheld.
        package var kind: ValueKind? { ValueKind(rawValue: kindByte) }
        /// Bytes of the content, or one of the negative lengths.
        package let length: Int32
        package let offset: Int
        package var isNull: Bool { length == RecordLayout.lengthNull }
    }

    func id(at place: Int) -> FieldID { FieldID(bytes.uint16(RecordLayout.headerBytes + place * RecordLayout.entryBytes)) }

    /// The entry at a place of the table whose content begins at `offset`.
    func slot(at place: Int, offset: Int) -> Slot {
        let entry = RecordLayout.headerBytes + place * RecordLayout.entryBytes
        return Slot(
            id: FieldID(bytes.uint16(entry)), kindByte: bytes.byte(entry + 2),
            length: bytes.int32(entry + 4), offset: offset)
    }

    /// Calls with each field in ascending order.
    package func forEachSlot<E: Error>(_ body: (Slot) throws(E) -> Void) throws(E) {
        var offset = contentStart
        for place in 0..<fieldCount {
            let slot = slot(at: place, offset: offset)
            try body(slot)
            offset += max(0, Int(slot.length))
        }
    }

    /// The field's entry, or nil if the record has none. Costs by the fields before it.
    package func slot(of field: FieldID) -> Slot? {
        guard !hasLowFieldsOnly || has(lowField: field) else { return nil }
        var offset = contentStart
        var entry = RecordLayout.headerBytes
        while entry < contentStart {
            let word = bytes.uncheckedUInt64(entry)
            let (id, length) = (UInt16(truncatingIfNeeded: word >> 48), Int32(truncatingIfNeeded: word))
            if id == field.rawValue { return Slot(id: field, kindByte: UInt8(truncatingIfNeeded: word >> 40), length: length, offset: offset) }
            if id > field.rawValue { return nil }
            offset &+= max(0, Int(length))
            entry &+= RecordLayout.entryBytes
        }
        return nil
    }

    /// Whether the field's number is one of `lowFields`.
    @inline(__always)
    func has(lowField field: FieldID) -> Bool { field.rawValue < 64 && lowFields & 1 &<< UInt64(field.rawValue) != 0 }

    /// The slot's content; empty where there is none.
    @_lifetime(copy self)
    package func content(_ slot: Slot) -> RawSpan {
        bytes.extracting(slot.offset..<slot.offset + max(0, Int(slot.length)))
    }

    package func value(_ slot: Slot) throws(RecordError) -> Value {
        switch slot.length {
        case RecordLayout.lengthNull: .null
        case RecordLayout.lengthWithheld: .withheld
        case RecordLayout.lengthMasked: .masked
        default:
            if let kind = slot.kind { try Value(kind: kind, content: content(slot)) } else { .withheld }
        }
    }

    /// The field's value; nil if the record has no such field.
    package func value(of field: FieldID) throws(RecordError) -> Value? {
        guard let slot = slot(of: field) else { return nil }
        return try value(slot)
    }

    /// Every field with its value, ascending.
    package func values() throws(RecordError) -> [(FieldID, Value)] {
        var all: [(FieldID, Value)] = []
        try forEachSlot { slot throws(RecordError) in all.append((slot.id, try value(slot))) }
        return all
    }
}

extension RawSpan {
    /// Where it was just checked that `offset` and the seven bytes behind it are inside: in the loops over a table that every read of a record goes through.
    @inline(__always)
    func uncheckedUInt64(_ offset: Int) -> UInt64 { UInt64(bigEndian: unsafe unsafeLoadUnaligned(fromUncheckedByteOffset: offset, as: UInt64.self)) }

    // Offsets are inside the span: the structure of a record is checked before its parts are read.
    func byte(_ offset: Int) -> UInt8 { unsafe unsafeLoadUnaligned(fromByteOffset: offset, as: UInt8.self) }
    func uint16(_ offset: Int) -> UInt16 { UInt16(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: offset, as: UInt16.self)) }
    func uint32(_ offset: Int) -> UInt32 { UInt32(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: offset, as: UInt32.self)) }
    func uint64(_ offset: Int) -> UInt64 { UInt64(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self)) }
    func int32(_ offset: Int) -> Int32 { Int32(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: offset, as: Int32.self)) }
}

extension RecordView {
    /// Where a search through the table has come to.
    package struct TableOffset {
        fileprivate var entry = RecordLayout.headerBytes
        fileprivate var offset: Int
    }

    /// For a first search.
    package var start: TableOffset { TableOffset(offset: contentStart) }

    /// The field's entry, or nil if the record has none; sought from the place where the last search ended. So fields that are asked for in ascending order cost one
    /// pass over the table. Any other order is as right, and slower.
    package func slot(of field: FieldID, from place: inout TableOffset) -> Slot? {
        if place.entry > RecordLayout.headerBytes, bytes.uint16(place.entry - RecordLayout.entryBytes) >= field.rawValue { place = start }
        while place.entry < contentStart {
            let word = bytes.uncheckedUInt64(place.entry)
            let (id, length) = (UInt16(truncatingIfNeeded: word >> 48), Int32(truncatingIfNeeded: word))
            if id == field.rawValue {
                return Slot(id: field, kindByte: UInt8(truncatingIfNeeded: word >> 40), length: length, offset: place.offset)
            }
            if id > field.rawValue { return nil }
            place.offset &+= max(0, Int(length))
            place.entry &+= RecordLayout.entryBytes
        }
        return nil
    }
}
