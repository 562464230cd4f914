/// Words that stand for something else in a cell. All are compared as bytes.
@usableFromInline package enum Words {
    /// Whether the text is what databases write for no value, in any field.
    @inlinable package static func isNull(_ text: UnsafeRawBufferPointer) -> Bool {
        (text.count == 4 || text.count == 2) && text[0] > 0x39 && isOne(text, of: ["NULL", "null", "Null", "\\N"])
    }

    /// Whether the text is what programs and people write for no value where a number, a date or a truth value belongs.
    /// In a text it may be one: provinces are abbreviated so.
    @inlinable package static func isNullOutsideTexts(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count > 0, text.count <= 4, text[0] | 0x20 == UInt8(ascii: "n") || text[0] == 0x2D || text[0] == 0xE2
        else { return false }
        return isOne(text, of: ["NA", "N/A", "n/a", "NaN", "nan", "None", "-", "–", "—"])
    }

    /// The error that `convert.py` gives a cell of an .xls whose zero may stand for a text.
    package static let doubtfulZero: String = "#ZERO?"

    /// Whether the text is what a spreadsheet shows for a value that it cannot compute or fit into the cell.
    @inlinable package static func isError(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 3, text[0] == UInt8(ascii: "#") else { return false }
        return text.allSatisfy { $0 == UInt8(ascii: "#") }
            || isOne(
                text,
                of: [
                    "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NULL!", "#NUM!", "#SPILL!", "#CALC!", "#FIELD!",
                    "#GETTING_DATA", "#N/A N/A", "#ERROR!",
                ])
    }

    /// Whether the text equals one of the words, which have at most 16 bytes.
    @inlinable package static func isOne(_ text: UnsafeRawBufferPointer, of words: [StaticString]) -> Bool {
        guard text.count <= 16 else { return false }
        return words.contains { word in
            word.utf8CodeUnitCount == text.count && (0..<text.count).allSatisfy { text[$0] == word.utf8Start[$0] }
        }
    }

    /// The text between the quotation marks of `="00123"`, as people write a text so that a spreadsheet keeps its
    /// zeros.
    @inlinable package static func formulaText(_ text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard text.count >= 3, text[0] == UInt8(ascii: "="), text[1] == 0x22, text[text.count - 1] == 0x22 else {
            return nil
        }
        let inner = UnsafeRawBufferPointer(rebasing: text[2..<(text.count - 1)])
        return inner.contains(0x22) ? nil : inner
    }

    /// Whether the text is like `1.2E+11`, a long number whose last digits a spreadsheet has dropped.
    @inlinable package static func isShortenedNumber(_ text: UnsafeRawBufferPointer) -> Bool {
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
