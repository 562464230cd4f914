import Records

/// Words that stand for something else in a cell. All are compared as bytes.
enum Words {
    /// What databases write for no value, in any field.
    static func isNull(_ text: UnsafeRawBufferPointer) -> Bool {
        (text.count == 4 || text.count == 2) && text[0] > 0x39 && isOne(text, of: ["NULL", "null", "Null", "\\N"])
    }

    /// What programs and people write for no value where a number, a date or a truth value belongs. In a text it may be
    /// one: provinces are abbreviated so.
    static func isNullOutsideTexts(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count > 0, text.count <= 4, text[0] | 0x20 == UInt8(ascii: "n") || text[0] == 0x2D || text[0] == 0xE2
        else { return false }
        return isOne(text, of: ["NA", "N/A", "n/a", "NaN", "nan", "None", "-", "–", "—"])
    }

    /// What a spreadsheet shows instead of a value that it could not compute, or has no room for.
    static func isError(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 3, text[0] == UInt8(ascii: "#") else { return false }
        return text.allSatisfy { $0 == UInt8(ascii: "#") }
            || isOne(
                text,
                of: [
                    "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NULL!", "#NUM!", "#SPILL!", "#CALC!", "#FIELD!",
                    "#GETTING_DATA", "#N/A N/A", "#ERROR!",
                ])
    }

    /// What an export writes for a value that its reader may not see.
    static func isWithheld(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first == UInt8(ascii: "{")
            && (text.elementsEqual(CSVWriter.withheld.utf8) || text.elementsEqual(#"{"masked":true}"#.utf8))
    }

    private static func isOne(_ text: UnsafeRawBufferPointer, of words: [StaticString]) -> Bool {
        guard text.count <= 16 else { return false }
        return words.contains { word in
            word.utf8CodeUnitCount == text.count && (0..<text.count).allSatisfy { text[$0] == word.utf8Start[$0] }
        }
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

    /// The mark in a box of a form. It means yes, unless the column has another way to say that.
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

    /// What people write in front of a row that sums up the others.
    static func isTotal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 4, text.count <= 24, [0x43, 0x47, 0x53, 0x54].contains(text[0] & 0xDF) else { return false }
        return ["tong", "tong cong", "tong so", "cong", "total", "grand total"].contains(
            String(decoding: text, as: UTF8.self).folded)
    }

    /// What stands between the marks of `="00123"`, as people write a text so that a spreadsheet keeps its zeros.
    static func formulaText(_ text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard text.count >= 3, text[0] == UInt8(ascii: "="), text[1] == 0x22, text[text.count - 1] == 0x22 else {
            return nil
        }
        let inner = UnsafeRawBufferPointer(rebasing: text[2..<(text.count - 1)])
        return inner.contains(0x22) ? nil : inner
    }

    /// `1.2E+11` as spreadsheets write a number of many digits: the last ones are lost.
    static func isShortenedNumber(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 5, text.count <= 24, text[text.count - 1] &- 0x30 < 10, text[0] &- 0x30 < 10 else {
            return false
        }
        var cursor = TextCursor(text)
        guard cursor.digits().count == 1 else { return false }
        if cursor.take(UInt8(ascii: ".")) || cursor.take(UInt8(ascii: ",")) {
            guard cursor.digits().count > 0 else { return false }
        }
        return cursor.take("E+") && cursor.digits().count >= 2 && cursor.isAtEnd
    }
}
