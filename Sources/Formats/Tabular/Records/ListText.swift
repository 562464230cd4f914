import Core
import JSON

/// A list in one cell: `a|b`, or an array of JSON where an import would read that as something else.
enum ListText {
    /// The text of a list whose elements are laid out as in a record.
    static func text(of list: UnsafeRawBufferPointer) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(list.count)
        var offset = 0
        while let element = CellContent.element(of: list, at: &offset) {
            if offset != element.count + 2 { text.append(UInt8(ascii: "|")) }
            text += element
        }
        let isPlain = text.withUnsafeBytes {
            // In a workbook each line of a cell is an element.
            Self.isPlain(list, joined: $0) && LetterDamage.of($0) == nil && !$0.contains(0x0A)
        }
        return isPlain ? text : Array(json(list).utf8)
    }

    /// Whether the elements are read again from the text that they make with bars between them. Damaged letters are not
    /// looked for.
    static func isPlain(_ list: UnsafeRawBufferPointer, joined text: UnsafeRawBufferPointer) -> Bool {
        guard !list.isEmpty else { return true }
        var offset = 0
        while let element = CellContent.element(of: list, at: &offset) {
            guard isPlain(element) else { return false }
        }
        // A bracket begins an array, and a brace what the reader may not see.
        return text[0] != UInt8(ascii: "[") && text[0] != UInt8(ascii: "{") && !MisreadText.isWord(text)
            && (text.count > 4 || !Words.isNullOutsideTexts(text)) && Words.formulaText(text) == nil
    }

    /// Whether the element is without white space at an end and without what may separate elements, and not empty.
    private static func isPlain(_ element: UnsafeRawBufferPointer) -> Bool {
        guard !element.isEmpty, element.trimmed.count == element.count else { return false }
        for byte in element
        where byte == UInt8(ascii: "|") || byte == UInt8(ascii: ",") || byte == UInt8(ascii: ";") { return false }
        return true
    }

    static func json(_ list: UnsafeRawBufferPointer) -> String {
        var elements: [Document] = []
        var offset = 0
        while let element = CellContent.element(of: list, at: &offset) {
            elements.append(.string(String(decoding: element, as: UTF8.self)))
        }
        return JSONWriter.compact(.array(elements))
    }
}
