import Core

/// What an index, an order or a comparison uses: a field's value, or its folded text.
package struct Column: Hashable, Sendable {
    package var field: FieldID
    /// Nil for the value itself. The two foldings of a field are different columns.
    package var folding: Folding?

    package init(_ field: FieldID, folding: Folding?) { (self.field, self.folding) = (field, folding) }

    package init(_ field: FieldID, isFolded: Bool = false) { self.init(field, folding: isFolded ? .two : nil) }

    package var isFolded: Bool { folding != nil }

    /// The same column, by this folding if it is folded.
    package func with(_ folding: Folding) -> Column { Column(field, folding: isFolded ? folding : nil) }

    /// `name` or `fold(name)`.
    package func text(_ name: String) -> String { isFolded ? "fold(\(name))" : name }

    /// Whether a filter or an order has `fold(` in any spelling, be it inside a literal.
    package static func mayBeFolded(in text: String) -> Bool {
        var last: UInt32 = 0
        for byte in text.utf8 where byte > 0x20 {
            // The four bytes of "fold".
            if byte == UInt8(ascii: "("), last == 0x666F_6C64 { return true }
            last = last << 8 | UInt32(byte | 0x20)
        }
        return false
    }

    /// The field's name in `name` or `fold(name)`, whatever blanks are around the parts and in either case of `fold`.
    package static func parts(of text: String) -> (name: String, isFolded: Bool) {
        if let name = argument(of: "fold", in: text) { return (name, true) }
        return (String(decoding: trimmed(Array(text.utf8)[...]), as: UTF8.self), false)
    }

    /// The name in `function(name)`; nil for another text.
    static func argument(of function: String, in text: String) -> String? {
        let whole = trimmed(Array(text.utf8)[...])
        let rest = trimmed(whole.dropFirst(function.utf8.count))
        guard whole.prefix(function.utf8.count).map({ $0 | 0x20 }).elementsEqual(function.utf8),
            rest.first == UInt8(ascii: "("), rest.last == UInt8(ascii: ")")
        else { return nil }
        return String(decoding: trimmed(rest.dropFirst().dropLast()), as: UTF8.self)
    }

    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var bytes = bytes.drop { $0 == 0x20 }
        while bytes.last == 0x20 { bytes.removeLast() }
        return bytes
    }
}
