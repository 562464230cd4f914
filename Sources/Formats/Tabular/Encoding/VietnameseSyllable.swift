/// The rule by which damaged letters are found: every word of Vietnamese is one syllable, and of all ways to put
/// letters together few make one.
///
/// Both ways to place a tone mark are right, `hòa` and `hoà`, and any mix of capitals. Names of minorities, such as
/// `Krông`, and loanwords mostly are no syllables.
package enum VietnameseSyllable {
    /// Whether a word in UTF-8, composed or decomposed, is a syllable.
    package static func matches(_ word: UnsafeRawBufferPointer) -> Bool {
        var parts = SyllableParts()
        var offset = 0
        while offset < word.count {
            let scalar = word.scalar(at: offset)
            offset += scalar.length
            if VietnameseLetter.isMark(scalar.value) {
                parts.add(mark: scalar.value)
            } else {
                let letter = VietnameseLetter(scalar.value)
                parts.add(letter == .none ? .foreign : letter)
            }
        }
        return parts.isSyllable
    }
}

/// Takes a word letter by letter, and says whether it is a syllable: an initial, one to three vowels, a final.
struct SyllableParts {
    /// The consonants before and after the vowels, five bits each, and the vowels, four bits each.
    private var initial: UInt32 = 0
    private var vowels: UInt32 = 0
    private var final: UInt32 = 0
    private var vowelCount: UInt32 = 0
    private var tone: UInt8 = 0
    /// The index of the vowel with the tone mark, from 0.
    private var toneIndex: UInt32 = 0
    /// Whether the word has something that no syllable has.
    private(set) var isForeign = false

    @inline(__always)
    mutating func add(_ letter: VietnameseLetter) {
        let base = UInt32(letter.base)
        if letter.isVowel {
            if final != 0 { isForeign = true }
            if letter.tone != 0 {
                if tone != 0 { isForeign = true }
                (tone, toneIndex) = (letter.tone, vowelCount)
            }
            vowels = vowels << 4 | base
            vowelCount &+= 1
        } else if base < VietnameseLetter.foreign.base, base != 0 {
            if vowels == 0 { initial = initial << 5 | base } else { final = final << 5 | base }
        } else {
            isForeign = true
        }
    }

    /// Adds a combining mark on the last vowel.
    mutating func add(mark: UInt32) {
        let last = VietnameseLetter(base: UInt8(vowels & 15), tone: 0)
        guard vowels != 0, final == 0, let letter = last.adding(mark), letter.tone == 0 || tone == 0 else {
            return isForeign = true
        }
        vowels = vowels & ~15 | UInt32(letter.base)
        if letter.tone != 0 { (tone, toneIndex) = (letter.tone, vowelCount - 1) }
    }

    var isSyllable: Bool {
        guard !isForeign, (1...4).contains(vowelCount) else { return false }
        let rules = SyllableRules.shared
        var (vowels, count, toneIndex) = (vowels, vowelCount, toneIndex)
        var before = rules.initials(initial)
        let first = vowels >> (4 * (count - 1))
        let isGi = initial == SyllableRules.g && first == SyllableRules.i
        if isGi || initial == SyllableRules.q && first == SyllableRules.u && count > 1 {
            before = SyllableRules.anyVowel
            // The u of `qu` and the i of `gi` belong to the initial, but for `gì` and `giếng`. Many people set the tone
            // mark on them: `qúy`.
            let isGiê = isGi && count == 2 && vowels == SyllableRules.iê && final != 0
            if count > 1, !isGiê {
                count -= 1
                vowels &= 1 << (4 * count) - 1
                toneIndex = toneIndex == 0 ? 0 : toneIndex - 1
            }
        }
        guard count <= 3, before & rules.kind(ofFirst: vowels >> (4 * (count - 1))) != 0 else { return false }
        return rules.allows(vowels, final: final, tone: tone, toneIndex: toneIndex)
    }
}
