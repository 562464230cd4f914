import Core
import Records
import Tabular

/// What a column's title says of it, and the names that are made of titles.
struct ColumnTitle {
    /// The title as the file has it.
    let written: String
    /// The title as the catalogue takes it: one line, in NFC, and not too long.
    let text: String
    /// The words and numbers, without case and accents.
    let words: [String]
    /// The words with their accents, and what they say about persons.
    let accentedWords: [Word]
    let meanings: Set<TitleTerm>

    init(_ written: String) {
        self.written = written
        text = Self.storable(written)
        words = LookAlikes.replacing(in: Self.spaced(written)).plainTitle.utf8.split(separator: 0x20).map {
            String(Substring($0))
        }
        accentedWords = Word.split(Self.spaced(text))
        meanings = TitleTerm.vocabulary.meanings(in: accentedWords, searchesInWords: true)
    }

    /// Whether the title is STT, TT or `#`.
    var isRowNumber: Bool { written == "#" || !written.isEmpty && Reading.Column(written, .none).mayNumberRows }

    // MARK: Names

    /// The keywords of conditions.
    private static let reserved: Set = [
        "and", "or", "not", "in", "is", "null", "like", "starts", "with", "true", "false",
    ]
    private static let nameBytesMax = 48

    /// A name for each title: valid, and unlike the others also to an import, which overlooks underscores.
    static func names(_ titles: [String]) -> [String] {
        var taken: Set<[UInt8]> = []
        func take(_ name: String) -> Bool { taken.insert(name.utf8.filter { $0 != UInt8(ascii: "_") }).inserted }
        // A title that is a name keeps it.
        let own = titles.map { isName($0) && !reserved.contains($0) && take($0) }
        return titles.enumerated().map { index, title in
            guard !own[index] else { return title }
            var base = slug(spaced(title), separator: "_")
            if base.isEmpty { base = "column_\(index + 1)" }
            if !isName(base) || reserved.contains(base) { base = "column_" + base }
            var (name, number) = (base, 1)
            while !take(name) {
                number += 1
                name = "\(base)_\(number)"
            }
            return name
        }
    }

    static func isName(_ text: String) -> Bool {
        text.utf8.count <= Limits.nameBytes && text.utf8.first.map { $0 &- 0x61 < 26 } == true
            && text.utf8.allSatisfy { $0 &- 0x61 < 26 || $0.decimalDigit != nil || $0 == UInt8(ascii: "_") }
    }

    /// The first words of a text in small letters of ASCII and digits; empty if it has none.
    static func slug(_ text: String, separator: String) -> String {
        let plain = String(LookAlikes.replacing(in: text).map { $0 == "²" ? "2" : $0 == "³" ? "3" : $0 })
        var slug = ""
        for word in plain.plainTitle.utf8.split(whereSeparator: { $0 >= 0x80 || $0 == 0x20 }) {
            guard slug.isEmpty || slug.utf8.count + word.count < nameBytesMax else { break }
            slug += (slug.isEmpty ? "" : separator) + String(decoding: word.prefix(nameBytesMax), as: UTF8.self)
        }
        return slug
    }

    /// The text with a blank between the words of `soGiayPhep`.
    private static func spaced(_ text: String) -> String {
        var (out, last) = ("", Character(" "))
        for character in text {
            if last.isLowercase, character.isUppercase { out += " " }
            out.append(character)
            last = character
        }
        return out
    }

    static func storable(_ text: String) -> String {
        let words = TextRules.normalised(text).unicodeScalars
            .filter { $0.properties.isWhitespace || !$0.isHidden && TextRules.isStorable(String($0), at: .newest) }
            .split(whereSeparator: \.properties.isWhitespace)
        let line = String(String.UnicodeScalarView(words.joined(separator: [" "]).prefix(Limits.nameBytes)))
        return TextRules.normalised(line)
    }
}
