import Records
import Tabular

/// Words that only an import looks for.
extension Words {
    /// Whether the text is what an export writes for a value that its reader may not see.
    static func isWithheld(_ text: UnsafeRawBufferPointer) -> Bool {
        WithheldWord.resembles(text) ? text.first != Apostrophe.byte : isWithheldObject(text)
    }

    /// Whether the text is that mark as JSON and CSV have it, with any blanks.
    static func isWithheldObject(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") else { return false }
        let compact = text.lazy.filter { $0 > 0x20 }
        return compact.elementsEqual(CSVWriter.withheld.utf8) || compact.elementsEqual(#"{"masked":true}"#.utf8)
    }

    /// A truth value as programs and people write it, in English and Vietnamese.
    static func truth(_ text: UnsafeRawBufferPointer) -> Bool? {
        guard !text.isEmpty, text.count <= 12 else { return nil }
        if isOne(text, of: ["true", "TRUE", "1", "có", "Có"]) { return true }
        if isOne(text, of: ["false", "FALSE", "0", "không", "Không"]) { return false }
        // Diacritics count: without them "dừng" (stopped) is "đúng" (right).
        switch String(decoding: text.dropLast(text.last == UInt8(ascii: ".") ? 1 : 0), as: UTF8.self).lowercased() {
        case "true", "t", "yes", "y", "có", "co", "đúng": return true
        case "false", "f", "no", "n", "không", "khong", "sai": return false
        default: return nil
        }
    }

    /// Whether the text is the mark in a box of a form. It means yes, unless the column has another way to say that.
    static func isCross(_ text: UnsafeRawBufferPointer) -> Bool { text.count <= 2 && isOne(text, of: ["x", "X", "×"]) }

    /// Whether the text means no value in a field of this kind: the dots of statistics, or MySQL's zero date.
    static func isGap(_ text: UnsafeRawBufferPointer, in kind: ValueKind) -> Bool {
        guard text.count >= 2, kind.fixedBytes != nil else { return false }
        if text[0] == 0x2E || text[0] == 0xE2 { return isOne(text, of: ["..", "...", "…"]) }
        return text[0] == 0x30 && text[1] == 0x30 && (kind == .date || kind == .timestamp)
            && text.starts(with: "0000-00-00".utf8) && text.allSatisfy("0-:. ".utf8.contains)
    }

    /// Whether the text labels a row that sums up the others.
    static func isTotal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 4, text.count <= 24, [0x43, 0x47, 0x53, 0x54].contains(text[0] & 0xDF) else { return false }
        return ["tong", "tong cong", "tong so", "cong", "total", "grand total"].contains(
            String(decoding: text, as: UTF8.self).plainTitle)
    }
}
