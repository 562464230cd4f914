import Core

/// How the bytes of a file become text. It is decided once for a file, by its byte order mark, or else by the encoding
/// that the user has named, or else as UTF-8.
///
/// `tcvn3`, `vni` and `utf8Twice` are encodings of letters, which a file of UTF-8 or UTF-16 may have too.
package struct TextForm: Equatable, Sendable {
    /// The encoding of the letters.
    package let encoding: TextEncoding
    /// The length of the byte order mark.
    package private(set) var start: Int
    /// How the characters are written; nil if each byte is a code of `encoding`.
    private var unicode: UnicodeForm?

    /// How much of a file's beginning is examined.
    static let headBytes: Int = 4_096

    /// Reads the file's beginning, and for the codes of a font all of it.
    package init(_ file: InputFile, given: TextEncoding? = nil) throws(FileRefusal) {
        try self.init(head: try file.bytes(at: 0, count: Self.headBytes), given: given)
        if unicode == nil, encoding == .tcvn3 || encoding == .vni, try Self.isUTF8(file) { unicode = .utf8 }
    }

    /// Throws if the first line has a zero byte. UTF-16 without a mark has one, and would often be valid as UTF-8.
    init(head: [UInt8], given: TextEncoding?) throws(FileRefusal) {
        let marked = UnicodeForm(marking: head)
        switch given ?? .utf8 {
        case .utf8, .utf8Twice: unicode = marked ?? .utf8
        case .utf16LittleEndian: unicode = marked ?? .utf16LittleEndian
        case .utf16BigEndian: unicode = marked ?? .utf16BigEndian
        case .windows1258, .windows1252, .tcvn3, .vni: unicode = marked
        }
        switch (given, unicode) {
        case (.tcvn3, _), (.vni, _), (.utf8Twice, _), (_, nil): encoding = given ?? .utf8
        case (_, .utf8): encoding = .utf8
        case (_, .utf16LittleEndian): encoding = .utf16LittleEndian
        case (_, .utf16BigEndian): encoding = .utf16BigEndian
        }
        start = marked?.markBytes(in: head) ?? 0
        var text: [UInt8] = []
        head[start...].withUnsafeBytes { decode($0, into: &text) }
        // A mark that was misread, `ï»¿`, has six bytes in UTF-8 and in UTF-16.
        if encoding == .utf8Twice, text.starts(with: UnicodeForm.utf8.mark) { start += 6 }
        guard text.split(maxSplits: 1, whereSeparator: { $0 == 0x0A || $0 == 0x0D }).first?.contains(0) != true else {
            throw FileRefusal(
                "the text is not UTF-8: it has zero bytes, like a workbook or UTF-16 without a byte order mark",
                line: 1, remedy: "save the file as UTF-8, or name its encoding with \(option: "encoding")")
        }
    }

    /// Whether a file in the codes of a font has characters of UTF-8 for them. One that mixes bytes with sound
    /// Vietnamese counts too, so that its texts are rejected instead of garbled.
    private static func isUTF8(_ file: InputFile) throws(FileRefusal) -> Bool {
        var isValid = true
        var offset = 0
        while offset < file.size {
            let block = try file.bytes(at: offset, count: 1 << 18)
            let isLast = offset + block.count == file.size
            let text = isLast ? block[...] : block[...(block.lastIndex { $0 < 0x80 } ?? block.count - 1)]
            let repaired = Array(String(decoding: text, as: UTF8.self).utf8)
            if repaired.withUnsafeBytes(\.hasUnicodeLetters) { return true }
            if repaired[...] != text { isValid = false }
            offset += text.count
        }
        return isValid
    }

    /// Appends bytes that end with a whole letter as UTF-8. UTF-8 is copied, valid or not.
    func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        guard let unicode else { return encoding.decode(bytes, into: &out) }
        guard !encoding.isUnicode else { return unicode.decode(bytes, into: &out) }
        var characters: [UInt8] = []
        unicode.decode(bytes, into: &characters)
        characters.withUnsafeBytes { encoding.decode($0, isUTF8: true, into: &out) }
    }

    /// The end of the last space, digit or punctuation mark from the offset on, after which no letter goes on; nil if
    /// there is none.
    func lastBreak(in bytes: UnsafeRawBufferPointer, from offset: Int) -> Int? {
        let form = unicode ?? .utf8
        let size = form.unitBytes
        let units = offset / size..<bytes.count / size
        return units.last { form.unit(at: $0 * size, in: bytes) < UInt8(ascii: "A") }.map { ($0 + 1) * size }
    }
}
