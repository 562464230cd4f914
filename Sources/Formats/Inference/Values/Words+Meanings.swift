import Records
import Tabular

/// Words that only an import looks for.
extension Words {
    /// Whether the text is what an export writes for a value that its reader may not see.
    static func isWithheld(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first == UInt8(ascii: "{")
            && (text.elementsEqual(CSVWriter.withheld.utf8) || text.elementsEqual(#"{"masked":true}"#.utf8))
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

    /// The number of an amount with the sign or name of the đồng; nil if the text has none.
    static func amount(_ text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard let first = text.first, let last = text.last, first > 0x39 || last > 0x39 else { return nil }
        // Most texts neither begin nor end as one of the signs does.
        guard
            first == 0xC4 || first == 0xE2 || first | 0x20 == UInt8(ascii: "v") || last == UInt8(ascii: "g")
                || last | 0x20 == UInt8(ascii: "d") || last == 0x90 || last == 0x91 || last == 0xAB
        else { return nil }
        // The short signs are parts of the long ones.
        for sign in ["đồng", "Đồng", "VND", "VNĐ", "vnd", "vnđ", "₫", "đ", "Đ"] {
            let count = sign.utf8.count
            let rest: Slice<UnsafeRawBufferPointer>
            if text.starts(with: sign.utf8) {
                rest = text.dropFirst(count)
            } else if text.suffix(count).elementsEqual(sign.utf8) {
                rest = text.dropLast(count)
            } else {
                continue
            }
            return UnsafeRawBufferPointer(rebasing: rest).trimmed
        }
        return nil
    }

    /// Whether the text labels a row that sums up the others.
    static func isTotal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 4, text.count <= 24, [0x43, 0x47, 0x53, 0x54].contains(text[0] & 0xDF) else { return false }
        return ["tong", "tong cong", "tong so", "cong", "total", "grand total"].contains(
            String(decoding: text, as: UTF8.self).folded)
    }
}
