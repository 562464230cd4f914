@_spi(_Unicode) import Swift

/// A text as MATCH compares it: without regard to case, white space, and the vowel on which a tone mark is written.
///
/// "Hoà" equals "HÒA", since the tone belongs to the same run of vowels. "Dũng" differs from "Dung" and from "Đũng".
package struct LooseText: Equatable, Sendable {
    /// The decomposed text in small letters, without white space and tone marks.
    private var letters: [Unicode.Scalar] = []
    /// Each tone mark, after the index in `letters` at which its run of vowels begins.
    private var tones: [Int] = []

    private static let toneMarks: [UInt32] = [0x300, 0x301, 0x303, 0x309, 0x323]
    private static let apostrophes: [Unicode.Scalar] = ["\u{2018}", "\u{2019}", "\u{2BC}"]

    /// Costs some 30 ns for each character.
    package init(_ text: String) {
        var run = 0
        var isInRun = false
        for scalar in text.lowercased()._nfd {
            if Self.toneMarks.contains(scalar.value) {
                tones += [run, Int(scalar.value)]
            } else if scalar.properties.isWhitespace || scalar.properties.isDefaultIgnorableCodePoint {
                isInRun = false
            } else {
                let isVowel = "aeiouy".unicodeScalars.contains(scalar)
                // A horn, a breve or a circumflex is part of its vowel.
                if scalar.properties.canonicalCombiningClass == .notReordered {
                    if !isVowel || !isInRun { run = letters.count }
                    isInRun = isVowel
                }
                // Eth looks like Vietnamese Đ in capitals, and keyboards confuse the two.
                // Word processors curl the apostrophe of names such as H'Hen.
                letters.append(scalar == "ð" ? "đ" : Self.apostrophes.contains(scalar) ? "'" : scalar)
            }
        }
    }
}
