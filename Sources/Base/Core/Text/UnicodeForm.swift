/// How a file writes Unicode. A byte order mark at its beginning says which form it has; without one it is UTF-8.
package enum UnicodeForm: CaseIterable, Sendable {
    case utf8, utf16LittleEndian, utf16BigEndian

    /// The byte order mark: U+FEFF in this form.
    package var mark: [UInt8] {
        switch self {
        case .utf8: [0xEF, 0xBB, 0xBF]
        case .utf16LittleEndian: [0xFF, 0xFE]
        case .utf16BigEndian: [0xFE, 0xFF]
        }
    }

    /// The form whose mark begins the bytes; nil if they have none.
    package init?(marking bytes: [UInt8]) {
        guard let form = Self.allCases.first(where: { bytes.starts(with: $0.mark) }) else { return nil }
        self = form
    }

    /// The length of the marks that begin the bytes. A program that converts a file may add a second one.
    package func markBytes(in bytes: [UInt8]) -> Int {
        let mark = mark
        var count = 0
        while bytes[count...].starts(with: mark) { count += mark.count }
        return count
    }

    /// The text of a whole file in UTF-8, without its mark. The caller validates it.
    package static func text(of bytes: [UInt8]) -> [UInt8] {
        guard let form = UnicodeForm(marking: bytes) else { return bytes }
        var text: [UInt8] = []
        bytes[form.markBytes(in: bytes)...].withUnsafeBytes { form.decode($0, into: &text) }
        return text
    }

    /// Appends the bytes as UTF-8. UTF-8 is copied unchecked, and invalid UTF-16 becomes `[UInt8].noText`.
    package func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        guard self != .utf8 else { return out.append(contentsOf: bytes) }
        var units = (0..<bytes.count / 2).lazy.map { unit(at: 2 * $0, in: bytes) }.makeIterator()
        var codec = UTF16()
        while case let result = codec.decode(&units), result != .emptyInput {
            if case .scalarValue(let scalar) = result {
                out.append(scalar: scalar.value)
            } else {
                out.append([UInt8].noText)
            }
        }
        if !bytes.count.isMultiple(of: 2) { out.append([UInt8].noText) }
    }

    /// The length of a code unit.
    package var unitBytes: Int { self == .utf8 ? 1 : 2 }

    /// The code unit that begins at this byte.
    package func unit(at offset: Int, in bytes: UnsafeRawBufferPointer) -> UInt16 {
        switch self {
        case .utf8: UInt16(bytes[offset])
        case .utf16LittleEndian: UInt16(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt16.self))
        case .utf16BigEndian: UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt16.self))
        }
    }
}

extension [UInt8] {
    /// A byte that UTF-8 never has. It replaces whatever is no text in its encoding, so that validation fails there.
    /// U+FFFD would pass as text.
    package static var noText: UInt8 { 0xFF }

    /// Appends a code point in UTF-8, or `noText` for a value that is none.
    package mutating func append(scalar value: UInt32) {
        guard let scalar = Unicode.Scalar(value) else { return append(Self.noText) }
        UTF8.encode(scalar) { append($0) }
    }
}
