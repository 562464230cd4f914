/// How the letters of a text were damaged before it came here. The text itself is valid UTF-8.
package enum LetterDamage: Sendable, Equatable {
    /// Written in the codes of these fonts, which a program took for letters of Windows: `méc An L¹c`, `moäc An Laïc`.
    case tcvn3, vni
    /// UTF-8 that was read as Windows-1252 or the like: `XÆ°á»Ÿng má»™c`.
    case utf8Twice
    /// Saved in an encoding that lacks most Vietnamese letters, as Excel's plain CSV is: `Xu?ng m?c`. They are lost.
    case questionMarks

    /// What happened to one text, such as a cell; nil if it looks right.
    ///
    /// A text is suspect if one of its words with accents is no Vietnamese syllable, and if all are once it is read in
    /// another way. Names of minorities and loanwords are no syllables either way. Costs one pass over the text, and
    /// less if a letter appears in it that no damage makes, as most Vietnamese letters; only texts with odd words cost
    /// more.
    package static func of(_ text: UnsafeRawBufferPointer) -> LetterDamage? {
        let content = Content(text)
        if content.hasQuestionMark, LostLetters.areIn(text) { return .questionMarks }
        return content.hasAccents ? misreading(of: text) : nil
    }

    private static func misreading(of text: UnsafeRawBufferPointer) -> LetterDamage? {
        guard let couldBeUTF8 = couldBeMisread(text) else { return nil }
        var buffer: [UInt8] = []
        if couldBeUTF8 {
            let words = words(of: text, as: .utf8Twice, &buffer)
            if words.hasVietnameseLetter || words.areSyllables { return .utf8Twice }
        }
        let words = AccentedWords(text)
        if words.syllables == words.count { return nil }
        for (damage, encoding) in [(LetterDamage.vni, TextEncoding.vni), (.tcvn3, .tcvn3)] {
            let words = Self.words(of: text, as: encoding, &buffer)
            guard words.areSyllables else { continue }
            // In other languages a word with accents may happen to fit, as in `Kalmar län`. The others do not.
            let plain = AccentedWords.plain(text)
            return plain.others * 2 <= plain.syllables + words.syllables ? damage : nil
        }
        return nil
    }

    private static func words(
        of text: UnsafeRawBufferPointer, as encoding: TextEncoding, _ buffer: inout [UInt8]
    ) -> AccentedWords {
        buffer.removeAll(keepingCapacity: true)
        encoding.decode(text, isUTF8: true, into: &buffer)
        return buffer.withUnsafeBytes { AccentedWords($0) }
    }

    /// Whether each character is one that a program puts for a byte of another encoding; nil if not. True if these
    /// bytes are UTF-8: in a good text hardly a letter has the right sign after it.
    private static func couldBeMisread(_ text: UnsafeRawBufferPointer) -> Bool? {
        var isUTF8 = true
        /// How many more bytes the character has that the bytes make.
        var missing = 0
        var offset = 0
        while offset < text.count {
            if text[offset] < 0x80 {
                if missing > 0 { isUTF8 = false }
                offset += 1
                continue
            }
            let scalar = text.scalar(at: offset)
            offset += scalar.length
            if !isUTF8, scalar.value < 0x100 { continue }
            guard let byte = byte(for: scalar.value) else { return nil }
            if byte & 0xC0 == 0x80 {
                if missing == 0 { isUTF8 = false }
                missing -= 1
            } else {
                if missing > 0 || byte < 0xC2 || byte > 0xF4 { isUTF8 = false }
                missing = (~byte).leadingZeroBitCount - 1
            }
        }
        return isUTF8 && missing == 0
    }

    /// The byte for which a program put the character. Of the letters that Windows-1258 has instead of 1252's only
    /// those two count with which letters in UTF-8 begin: the others appear in most good texts.
    @inline(__always)
    private static func byte(for scalar: UInt32) -> UInt8? {
        switch scalar {
        case 0..<0x100: UInt8(scalar)
        case 0x102, 0x300: WindowsCharacters.byte(of: scalar)
        case 0x103, 0x110, 0x111, 0x1A0, 0x1A1, 0x1AF, 0x1B0, 0x301...0x323, 0x20AB: nil
        default: WindowsCharacters.byte(of: scalar)
        }
    }

    /// What a text has beside ordinary ASCII, found eight bytes at a time.
    private struct Content {
        var hasAccents = false
        var hasQuestionMark = false

        init(_ text: UnsafeRawBufferPointer) {
            let (lowest, highest): (UInt64, UInt64) = (0x0101_0101_0101_0101, 0x8080_8080_8080_8080)
            var (high, marks): (UInt64, UInt64) = (0, 0)
            var offset = 0
            while offset + 8 <= text.count {
                let bytes = text.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
                let unlike = bytes ^ (lowest * 0x3F)
                high |= bytes
                // The highest bit of each byte that is a question mark; perhaps of one above it, which is examined
                // again.
                marks |= (unlike &- lowest) & ~unlike
                offset += 8
            }
            while offset < text.count {
                high |= UInt64(text[offset])
                if text[offset] == 0x3F { marks |= 0x80 }
                offset += 1
            }
            hasAccents = high & highest != 0
            hasQuestionMark = marks & highest != 0
        }
    }
}
