import Core

/// What an index, an order or a comparison uses: a field's value, or its folded text.
package struct Column: Hashable, Sendable {
    package var field: FieldID
    package var isFolded: Bool

    package init(_ field: FieldID, isFolded: Bool = false) { (self.field, self.isFolded) = (field, isFolded) }

    /// `name` or `fold(name)`.
    package func text(_ name: String) -> String { isFolded ? "fold(\(name))" : name }

    /// The field's name in `name` or `fold(name)`, whatever blanks are around the parts and in either case of `fold`.
    package static func parts(of text: String) -> (name: String, isFolded: Bool) {
        func trimmed(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
            var bytes = bytes.drop { $0 == 0x20 }
            while bytes.last == 0x20 { bytes.removeLast() }
            return bytes
        }
        let whole = trimmed(Array(text.utf8)[...])
        let rest = trimmed(whole.dropFirst(4))
        guard whole.prefix(4).map({ $0 | 0x20 }).elementsEqual("fold".utf8), rest.first == UInt8(ascii: "("),
            rest.last == UInt8(ascii: ")")
        else { return (String(decoding: whole, as: UTF8.self), false) }
        return (String(decoding: trimmed(rest.dropFirst().dropLast()), as: UTF8.self), true)
    }
}
