import Core

/// The last vowel of a text, held back because marks may follow that belong to it.
struct HeldLetter: Sendable {
    /// The held vowel; 0 if there is none.
    private var scalar: UInt32 = 0

    /// Writes what was held back, and the character too unless it is a vowel.
    @inline(__always)
    mutating func take(_ next: UInt32, into out: inout [UInt8]) {
        finish(into: &out)
        if VietnameseLetter(next).isVowel { scalar = next } else { out.append(scalar: next) }
    }

    /// Puts a combining mark on the letter. False if there is no letter, or none with this mark.
    mutating func add(mark: UInt32) -> Bool {
        guard scalar != 0 else { return false }
        let letter = VietnameseLetter(scalar)
        guard let marked = letter.adding(mark) else { return false }
        scalar = marked.vowel(isCapital: isCapital)
        return true
    }

    var isCapital: Bool { scalar != 0 && VietnameseLetter(scalar).vowel(isCapital: true) == scalar }

    /// Puts both marks on the letter, or none. The second is 0 if there is only one.
    mutating func add(marks: (UInt32, UInt32)) -> Bool {
        let before = self
        if add(mark: marks.0), marks.1 == 0 || add(mark: marks.1) { return true }
        self = before
        return false
    }

    mutating func finish(into out: inout [UInt8]) {
        if scalar != 0 { out.append(scalar: scalar) }
        scalar = 0
    }
}
