/// The words of a text that have letters with accents, and how many of them are Vietnamese syllables. Only these words
/// tell whether letters were read rightly. Letters next to a digit are no word: `2m×3m`.
struct AccentedWords {
    private(set) var count = 0
    private(set) var syllables = 0
    /// Whether the text has a letter with an accent that is none of Western Europe's, such as ơ or ộ.
    private(set) var hasVietnameseLetter = false

    var areSyllables: Bool { count > 0 && syllables == count }

    /// Bytes that are no UTF-8 count as letters of no language.
    init(_ text: UnsafeRawBufferPointer) {
        var start = 0
        var hasAccent = false
        var offset = 0
        while offset < text.count {
            let byte = text[offset]
            if byte < 0x80 {
                if !(0x61...0x7A).contains(byte | 0x20) {
                    if hasAccent { add(text, start..<offset) }
                    (start, hasAccent) = (offset + 1, false)
                }
                offset += 1
                continue
            }
            let scalar = text.scalar(at: offset)
            if !(0xC0..<0x250).contains(scalar.value), VietnameseLetter(scalar.value) == .none {
                if hasAccent { add(text, start..<offset) }
                (start, hasAccent) = (offset + scalar.length, false)
            } else {
                hasAccent = true
            }
            offset += scalar.length
        }
        if hasAccent { add(text, start..<offset) }
    }

    /// Adds a word with a character beyond ASCII.
    private mutating func add(_ text: UnsafeRawBufferPointer, _ word: Range<Int>) {
        if word.lowerBound > 0, Self.isDigit(text[word.lowerBound - 1]) { return }
        if word.upperBound < text.count, Self.isDigit(text[word.upperBound]) { return }
        var parts = SyllableParts()
        var (letters, signs) = (0, 0)
        var hasDot = false
        var offset = word.lowerBound
        while offset < word.upperBound {
            if text[offset] < 0x80 {
                parts.add(VietnameseLetter(latin: text[offset]))
                letters += 1
                offset += 1
                continue
            }
            let scalar = text.scalar(at: offset)
            offset += scalar.length
            if VietnameseLetter.isMark(scalar.value) {
                parts.add(mark: scalar.value)
                continue
            }
            let letter = VietnameseLetter(scalar.value)
            // Signs are letters in TCVN3. But µ begins many units, and hardly a word of Vietnamese.
            if scalar.value == 0xB5, letters + signs == 0 { return }
            if scalar.value == 0xB7 { hasDot = true }
            if scalar.value >= 0x100, letter.isVowel { hasVietnameseLetter = true }
            if letter == .sign { signs += 1 } else { letters += 1 }
            parts.add(letter)
        }
        // The unit N·m reads as `Nãm`.
        guard letters > 0, !(hasDot && letters == 2 && signs == 1) else { return }
        let isSyllable = parts.isSyllable
        // A single vowel is a syllable too easily.
        if isSyllable, letters + signs == 1 { return }
        count += 1
        if isSyllable { syllables += 1 }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }

    /// Counts the ASCII words that are syllables and those that are not. Abbreviations are neither.
    static func plain(_ text: UnsafeRawBufferPointer) -> (syllables: Int, others: Int) {
        var (syllables, others) = (0, 0)
        var offset = 0
        while let word = text.nextRun(from: &offset, where: { $0 >= 0x80 || (0x61...0x7A).contains($0 | 0x20) }) {
            guard word.allSatisfy({ $0 < 0x80 }), word.contains(where: { $0 >= 0x61 }) else { continue }
            if VietnameseSyllable.matches(word) { syllables += 1 } else { others += 1 }
        }
        return (syllables, others)
    }
}
