import Core

// The members in which newer formats of objects end.

/// Numbers as values of tagged members.
extension FixedWidthInteger where Self: UnsignedInteger {
    var bigEndianBytes: [UInt8] {
        (0..<Self.bitWidth / 8).reversed().map { UInt8(truncatingIfNeeded: self >> (8 * $0)) }
    }

    /// Returns nil unless there are as many bytes as the type has.
    init?(bigEndianBytes bytes: [UInt8]) {
        guard bytes.count == Self.bitWidth / 8 else { return nil }
        self = bytes.reduce(0) { $0 << 8 | Self($1) }
    }
}

extension ByteWriter {
    /// The members that are set: count u8, then tag u8 and value bytes16 of each, by ascending tags.
    mutating func write<Tag: RawRepresentable<UInt8>>(tagged: [(tag: Tag, value: [UInt8])]) {
        write(UInt8(tagged.count))
        for (tag, value) in tagged {
            write(tag.rawValue)
            write16(value)
        }
    }
}

extension ByteReader {
    mutating func readTagged<Tag: RawRepresentable<UInt8>>(
        _: Tag.Type
    ) throws(DecodingError) -> [(tag: Tag, value: [UInt8])] {
        let count = try readUInt8()
        guard count > 0 else { throw .invalid(at: position - 1, "tagged members are at least one") }
        var members: [(tag: Tag, value: [UInt8])] = []
        for _ in 0..<count {
            // An unknown member may narrow a right, so it is never skipped.
            guard let tag = Tag(rawValue: try readUInt8()), tag.rawValue > members.last?.tag.rawValue ?? 0 else {
                throw .invalid(at: position - 1, "unknown or repeated tag")
            }
            members.append((tag, try copiedBytes16()))
        }
        return members
    }

    /// The value of a tagged member that was just read, as a text.
    func text(of value: [UInt8]) throws(DecodingError) -> String {
        guard !value.isEmpty, let text = String(validating: value, as: UTF8.self) else {
            throw .invalid(at: position, "expected a text in UTF-8")
        }
        return text
    }
}
