/// In which encoding a Vietnamese file is written. The raw values are those of the command line.
package enum TextEncoding: String, CaseIterable, Sendable {
    case utf8 = "utf-8"
    case utf16LittleEndian = "utf-16le"
    case utf16BigEndian = "utf-16be"
    /// Vietnamese Windows: a tone mark is a character of its own, after its letter.
    case windows1258 = "windows-1258"
    /// Western Windows. It has no letter for most Vietnamese sounds: programs write a question mark instead.
    case windows1252 = "windows-1252"
    /// The fonts .VnTime, .VnArial and their like, also called ABC: one byte a letter.
    case tcvn3 = "tcvn3"
    /// The fonts VNI-Times, VNI-Helve and their like: the marks appear after the letter.
    case vni
    /// UTF-8 that a program took for Windows-1252, Windows-1258 or Latin-1, and saved as UTF-8 once more.
    case utf8Twice = "utf-8-twice"

    /// The encoding that the first bytes of a file prove, and how many of them are a byte order mark, no text.
    ///
    /// UTF-16 without a mark is found by its zero bytes, which no other text has. Nil if nothing is certain. At most
    /// the first 4,096 bytes are examined; the last of them may be cut off anywhere.
    package static func certain(_ start: [UInt8]) -> (encoding: TextEncoding, markBytes: Int)? {
        if start.starts(with: [0xEF, 0xBB, 0xBF]) { return (.utf8, 3) }
        // UTF-32 begins like UTF-16, and is not read.
        if start.starts(with: [0xFF, 0xFE, 0, 0]) { return nil }
        if start.starts(with: [0xFF, 0xFE]) { return (.utf16LittleEndian, 2) }
        if start.starts(with: [0xFE, 0xFF]) { return (.utf16BigEndian, 2) }
        let start = start.prefix(4096)
        guard start.count >= 4, start.contains(0) else { return nil }
        if isUTF16(start, high: 1) { return (.utf16LittleEndian, 0) }
        if isUTF16(start, high: 0) { return (.utf16BigEndian, 0) }
        return nil
    }

    /// Whether all of it is text as UTF-16, and a third of it ASCII. `high` is the offset of a unit's upper byte.
    private static func isUTF16(_ bytes: ArraySlice<UInt8>, high: Int) -> Bool {
        var ascii = 0
        var awaitsLowSurrogate = false
        for offset in stride(from: 0, to: bytes.count - 1, by: 2) {
            let unit = UInt16(bytes[offset + high]) << 8 | UInt16(bytes[offset + 1 - high])
            guard awaitsLowSurrogate == (0xDC00...0xDFFF).contains(unit) else { return false }
            awaitsLowSurrogate = (0xD800...0xDBFF).contains(unit)
            switch unit {
            case 0x09, 0x0A, 0x0D, 0x20..<0x7F: ascii += 1
            // Controls, private letters and what never becomes a letter: a binary file has them within a few bytes.
            case 0..<0xA0, 0xE000...0xF8FF, 0xFDD0...0xFDEF, 0xFFF0...0xFFFF: return false
            default: break
            }
        }
        return ascii * 3 >= bytes.count / 2
    }
}
