/// The parts of a scan's order: `name`, `fold(name)` or `vi(name)`, then `ASC`, `DESC` or nothing.
///
/// The words are in either case, and blanks may be around the parts. Whatever else is written counts as a name.
package struct WrittenOrder {
    /// Of a field or the key.
    package let name: String
    package let isFolded: Bool
    /// Whether it is by `Alphabet`.
    package let isAlphabetical: Bool
    package let isDescending: Bool

    package init(_ text: String) {
        var words = Array(text.utf8).split(separator: 0x20)
        let last = words.count > 1 ? words[words.count - 1].map { $0 | 0x20 } : []
        isDescending = last.elementsEqual("desc".utf8)
        if isDescending || last.elementsEqual("asc".utf8) { words.removeLast() }
        let column = String(decoding: Array(words.joined(separator: [0x20])), as: UTF8.self)
        let (folded, alphabetical) = (Column.parts(of: column), Column.argument(of: "vi", in: column))
        name = alphabetical ?? folded.name
        isFolded = folded.isFolded
        isAlphabetical = alphabetical != nil
    }

    /// `vi(name)`.
    package static func alphabetical(_ name: String) -> String { "vi(\(name))" }
}
