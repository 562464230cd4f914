import Tabular

/// An array of one dimension as PostgreSQL writes it: `{mộc,"ăn uống"}`.
enum ArrayText {
    static func looksLikeOne(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first == UInt8(ascii: "{") && text.last == UInt8(ascii: "}")
    }

    /// The elements; nil if the text is no such array, or an element is null.
    static func elements(_ text: UnsafeRawBufferPointer) -> [[UInt8]]? {
        var cursor = TextCursor(text)
        guard cursor.take(UInt8(ascii: "{")) else { return nil }
        var elements: [[UInt8]] = []
        if cursor.next != UInt8(ascii: "}") {
            repeat {
                cursor.skipBlanks()
                guard let element = cursor.take(0x22) ? quoted(&cursor) : bare(&cursor) else { return nil }
                elements.append(element)
            } while cursor.take(UInt8(ascii: ","))
        }
        return cursor.take(UInt8(ascii: "}")) && cursor.isAtEnd ? elements : nil
    }

    private static func quoted(_ cursor: inout TextCursor) -> [UInt8]? {
        var element: [UInt8] = []
        while !cursor.take(0x22) {
            _ = cursor.take(UInt8(ascii: "\\"))
            guard !cursor.isAtEnd else { return nil }
            element.append(cursor.next)
            cursor.position += 1
        }
        return element
    }

    private static func bare(_ cursor: inout TextCursor) -> [UInt8]? {
        let start = cursor.position
        while !cursor.isAtEnd, !"{},\"".utf8.contains(cursor.next) { cursor.position += 1 }
        let element = UnsafeRawBufferPointer(rebasing: cursor.text[start..<cursor.position]).trimmed
        return element.isEmpty || Words.isNull(element) ? nil : Array(element)
    }
}
