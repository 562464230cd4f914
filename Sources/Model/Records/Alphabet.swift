import Core
@_spi(_Unicode) import Swift

/// The order of the Vietnamese alphabet, as CLDR's collation `vi` defines it: a ă â b c d đ e ê … o ô ơ … u ư … z.
///
/// Letters decide first, then tone marks from left to right, then capitals. So a text's key has three parts:
///
///     key       letters 0 | marks 0 | capitals 0, cut to `keyBytesMax`
///     letter    its weight; a character outside the tables has its code point after that, in three bytes
///     mark      255 − the bytes of letters so far, and its weight
///     capital   255 − the bytes of letters so far
///
/// No key begins with another. Nothing stores keys, but page tokens hold them and pass between releases.
package enum Alphabet {
    /// The room of a column in a page token, less the byte that tells it from null.
    package static let keyBytesMax: Int = Limits.indexColumnBytes - 1

    /// The items in the order of their names, which are NFC. Items whose names have one key keep their order.
    package static func sorted<Item>(_ items: [Item], by name: (Item) -> String) -> [Item] {
        let keys = items.map { key(of: name($0)) }
        return items.indices.sorted { keys[$0].lexicographicallyPrecedes(keys[$1]) }.map { items[$0] }
    }

    /// The key of a text in NFC.
    package static func key(of text: String) -> [UInt8] {
        var (text, key) = (text, [UInt8]())
        text.withUTF8 { appendKey(of: UnsafeRawBufferPointer($0), to: &key) }
        return key
    }

    /// Appends the key of valid UTF-8 in NFC. No allocation but that of `out`.
    package static func appendKey(of text: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        let table = table
        var (letters, marks, capitals) = (Part(), Part(), Part())
        var offset = 0
        while offset < text.count, letters.count < keyBytesMax {
            let value = Fold.codePoint(in: text, at: &offset)
            let weights = value < table.count ? table[Int(value)] : weights(of: value)
            if weights.letter != 0 { letters.append(weights.letter) }
            if weights.letter == otherSymbol || weights.letter == otherLetter {
                for shift: UInt32 in [16, 8, 0] { letters.append(UInt8(truncatingIfNeeded: value >> shift)) }
            }
            let place = UInt8(255 - letters.count)
            if weights.marks.0 != 0 { marks.append(place, weights.marks.0) }
            if weights.marks.1 != 0 { marks.append(place, weights.marks.1) }
            if weights.isCapital { capitals.append(place) }
        }
        let end = out.count + keyBytesMax
        letters.write(to: &out)
        marks.write(to: &out)
        capitals.write(to: &out)
        if out.count > end { out.removeLast(out.count - end) }
    }

    /// One part of a key. It drops what no key has room for.
    private struct Part {
        private var bytes: InlineArray<113, UInt8> = InlineArray(repeating: 0)
        private(set) var count: Int = 0

        mutating func append(_ byte: UInt8) {
            guard count < bytes.count else { return }
            bytes[count] = byte
            count += 1
        }

        mutating func append(_ first: UInt8, _ second: UInt8) {
            append(first)
            append(second)
        }

        func write(to out: inout [UInt8]) {
            withUnsafeBytes(of: bytes) { out.append(contentsOf: $0[..<count]) }
            out.append(0)
        }
    }

    // MARK: Tables

    /// What a character adds to each part of a key; 0 for nothing.
    private struct Weights {
        var letter: UInt8 = 0
        var marks: (UInt8, UInt8) = (0, 0)
        /// A capital, or a typographer's form of a space or a quotation mark.
        var isCapital: Bool = false
    }

    private static let symbols: [Unicode.Scalar] = Array(
        "\t\n\u{B}\u{C}\r _-–—,;:!?.'\"()[]{}@*/\\&#%`^°+<=>|~$".unicodeScalars)
    private static let letters: [Unicode.Scalar] = Array("0123456789aăâbcdđeêfghijklmnoôơpqrstuưvwxyz".unicodeScalars)
    /// The five tones (huyền, hỏi, ngã, sắc, nặng), then the marks of other languages. All further ones tie after them.
    private static let marks: [UInt32] = [
        0x300, 0x309, 0x303, 0x301, 0x323, 0x306, 0x302, 0x30C, 0x30A, 0x308, 0x30B, 0x307, 0x327, 0x328, 0x304,
    ]
    /// What counts as the capital of another character. Ð (U+00D0) is often typed for Đ, as `Folding` knows too.
    private static let variants: [Unicode.Scalar: Unicode.Scalar] = [
        "\u{A0}": " ", "‘": "'", "’": "'", "“": "\"", "”": "\"", "Ð": "đ", "ð": "đ",
    ]
    private static let otherSymbol: UInt8 = 100, firstLetter: UInt8 = 101, otherLetter: UInt8 = 200

    /// Ends after the Vietnamese letters and the common dashes and quotation marks.
    private static let table: [Weights] = (0..<0x2030).map(weights(of:))

    private static func weights(of value: UInt32) -> Weights {
        guard let scalar = Unicode.Scalar(value) else { return Weights() }
        switch value {
        case 0x00...0x08, 0x0E...0x1F, 0x7F...0x9F: return Weights()
        case 0x300...0x36F: return Weights(marks: (weight(ofMark: scalar), 0))
        case ..<0x250, 0x1E00...0x1EFF, 0x2010...0x201F: if let listed = listedWeights(of: scalar) { return listed }
        default: break
        }
        guard let folded = Folding.two.replacement(of: scalar) else { return Weights() }
        return Weights(letter: folded == " " ? otherSymbol : otherLetter)
    }

    /// Nil unless the character is in the tables, or is a letter of them with marks.
    private static func listedWeights(of scalar: Unicode.Scalar) -> Weights? {
        var parts = Array(String(variants[scalar] ?? scalar).lowercased()._nfd)
        var weights = Weights(isCapital: variants[scalar] != nil || scalar.properties.isUppercase)
        if let symbol = symbols.firstIndex(of: parts[0]) {
            weights.letter = UInt8(symbol + 1)
            return weights
        }
        let base = parts.removeFirst()
        guard var letter = letters.firstIndex(of: base) else { return nil }
        // The breve of ă, the circumflex of â, ê and ô, and the horn of ơ and ư make letters of their own.
        for (index, mark) in parts.enumerated() {
            let composed = Array((String(base) + String(mark))._nfc)
            guard composed.count == 1, let own = letters.firstIndex(of: composed[0]) else { continue }
            letter = own
            parts.remove(at: index)
            break
        }
        weights.letter = firstLetter + UInt8(letter)
        weights.marks = (parts.first.map(weight(ofMark:)) ?? 0, parts.dropFirst().first.map(weight(ofMark:)) ?? 0)
        return weights
    }

    private static func weight(ofMark mark: Unicode.Scalar) -> UInt8 {
        UInt8((marks.firstIndex(of: mark.value) ?? marks.count) + 1)
    }
}
