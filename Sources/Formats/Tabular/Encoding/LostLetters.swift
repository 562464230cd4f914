/// Finds question marks that stand for letters which an encoding did not have: `N?i` for `Nội`.
///
/// A word is damaged if Vietnamese letters instead of its question marks make a syllable of it. Ordinary questions,
/// also without a blank after them, and addresses such as `a?b=c` are not taken for damage.
enum LostLetters {
    /// Bounds on the work: the most words with question marks that are examined, and what one of them may have.
    private static let wordsMax = 64
    private static let marksMax = 2
    private static let wordBytesMax = 16

    private static let mark = UInt8(ascii: "?")

    static func areIn(_ text: UnsafeRawBufferPointer) -> Bool {
        var words = 0
        var offset = 0
        while words < wordsMax, let chunk = text.nextRun(from: &offset, where: { $0 > 0x20 }) {
            // Digits and these signs are those of codes and addresses.
            guard chunk.contains(mark),
                !chunk.contains(where: { (0x30...0x3A).contains($0) || "/=&@_%#+*".utf8.contains($0) })
            else { continue }
            var inChunk = 0
            while words < wordsMax, let word = chunk.nextRun(from: &inChunk, where: { $0 == mark || !$0.isSeparator }) {
                guard word.contains(mark) else { continue }
                words += 1
                if isDamaged(word, endsChunk: inChunk == chunk.count, endsText: offset == text.count) { return true }
            }
        }
        return false
    }

    private static func isDamaged(_ word: UnsafeRawBufferPointer, endsChunk: Bool, endsText: Bool) -> Bool {
        guard word.count <= wordBytesMax, word.count(where: { $0 == mark }) <= marksMax else { return false }
        if word.first == mark, word.count < 3 { return false }
        if word.last == mark {
            // After a whole word it ends a question. After an initial it stands for a vowel, as in `Phú Th?`; but a
            // question may end with an abbreviation.
            let initial = word.dropLast()
            let isAbbreviation = initial.count < 2 || initial.last.map { $0 < 0x60 } ?? true
            guard endsChunk, !(endsText && isAbbreviation), initial.allSatisfy(isConsonant) || isQu(initial) else {
                return false
            }
        }
        return completes(SyllableParts(), word, from: 0)
    }

    private static func isConsonant(_ byte: UInt8) -> Bool { (13...29).contains(VietnameseLetter(UInt32(byte)).base) }

    private static func isQu(_ initial: Slice<UnsafeRawBufferPointer>) -> Bool {
        initial.count == 2 && initial.first.map { $0 | 0x20 } == 0x71 && initial.last.map { $0 | 0x20 } == 0x75
    }

    /// Whether some letters instead of the question marks make a syllable.
    private static func completes(_ parts: SyllableParts, _ word: UnsafeRawBufferPointer, from start: Int) -> Bool {
        var parts = parts
        var offset = start
        while offset < word.count {
            if word[offset] == mark {
                return candidates.contains { letter in
                    var parts = parts
                    parts.add(letter)
                    return completes(parts, word, from: offset + 1)
                }
            }
            let scalar = word.scalar(at: offset)
            offset += scalar.length
            parts.add(VietnameseLetter(scalar.value))
        }
        return parts.isSyllable
    }

    /// What Windows-1252 does not have: all vowels with the tone nặng, which fits each final, and ă, ơ, ư and đ.
    private static let candidates: [VietnameseLetter] =
        (1...12).map { VietnameseLetter(base: $0, tone: 5) }
        + [2, 9, 11, 16].map { VietnameseLetter(base: $0, tone: 0) }
}

extension UInt8 {
    /// Whether a byte of UTF-8 is a character of ASCII that is no letter.
    fileprivate var isSeparator: Bool { self < 0x80 && !(0x61...0x7A).contains(self | 0x20) }
}

extension UnsafeRawBufferPointer {
    /// The next run of bytes that satisfy `isSuch`; nil if none is left. Moves `offset` past it.
    func nextRun(from offset: inout Int, where isSuch: (UInt8) -> Bool) -> UnsafeRawBufferPointer? {
        while offset < count, !isSuch(self[offset]) { offset += 1 }
        let start = offset
        while offset < count, isSuch(self[offset]) { offset += 1 }
        return start == offset ? nil : UnsafeRawBufferPointer(rebasing: self[start..<offset])
    }
}
