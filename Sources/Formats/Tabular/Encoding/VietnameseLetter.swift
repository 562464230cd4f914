/// A letter as the rules for syllables need it, in one byte and without regard to its case: the lower five bits say
/// which one, the upper three which tone mark it has.
struct VietnameseLetter: Equatable, Sendable {
    var code: UInt8

    /// Nothing of a word: a blank, a digit, a sign.
    static let none = VietnameseLetter(code: 0)
    /// A letter of other languages, such as f, w or ß.
    static let foreign = VietnameseLetter(code: 30)
    /// A sign that TCVN3 has for a letter, such as µ for à.
    static let sign = VietnameseLetter(code: 31)

    /// The letter's number in the order of the alphabet, from 1 for a to 12 for y, then from 13 for b to 29 for x; 0,
    /// 30 and 31 as above.
    var base: UInt8 { code & 31 }
    /// The tone: none, huyền, hỏi, ngã, sắc, nặng: 0 to 5, the order of TCVN3's codes.
    var tone: UInt8 { code >> 5 }
    var isVowel: Bool { (1...12).contains(base) }

    init(code: UInt8) { self.code = code }
    init(base: UInt8, tone: UInt8) { code = base | tone << 5 }

    /// One of A to Z or a to z.
    @inline(__always)
    init(latin: UInt8) { code = Self.latin[Int(latin & 31)] }

    init(_ scalar: UInt32) {
        switch scalar {
        case 0x41...0x5A, 0x61...0x7A: self.init(latin: UInt8(scalar))
        case 0..<0x80: self = .none
        case 0x80..<0x250: self.init(code: Self.codes[Int(scalar)])
        case 0x1E00..<0x1F00: self.init(code: Self.codes[Int(scalar) - 0x1E00 + 0x250])
        case 0x2000..<0x2C00, 0xFEFF: self = .none
        default: self = .foreign
        }
    }

    /// The vowel as one character of Unicode.
    func vowel(isCapital: Bool) -> UInt32 {
        (isCapital ? Self.capitalVowels : Self.smallVowels)[Int(base - 1) * 6 + Int(tone)]
    }

    /// The vowel with a combining mark on it; nil if Vietnamese has no such letter.
    func adding(_ mark: UInt32) -> VietnameseLetter? {
        let tones: [UInt32] = [0x300, 0x309, 0x303, 0x301, 0x323]
        if let tone = tones.firstIndex(of: mark) {
            return self.tone == 0 ? VietnameseLetter(base: base, tone: UInt8(tone) + 1) : nil
        }
        let changed: UInt8? =
            switch (mark, base) {
            case (0x306, 1): 2  // ă
            case (0x302, 1): 3  // â
            case (0x302, 4): 5  // ê
            case (0x302, 7): 8  // ô
            case (0x31B, 7): 9  // ơ
            case (0x31B, 10): 11  // ư
            default: nil
            }
        return changed.map { VietnameseLetter(base: $0, tone: tone) }
    }

    /// Whether `adding` knows the character as a mark.
    static func isMark(_ scalar: UInt32) -> Bool {
        switch scalar {
        case 0x300...0x303, 0x306, 0x309, 0x31B, 0x323: true
        default: false
        }
    }

    private static let smallVowels = scalars(
        "aàảãáạăằẳẵắặâầẩẫấậeèẻẽéẹêềểễếệiìỉĩíịoòỏõóọôồổỗốộơờởỡớợuùủũúụưừửữứựyỳỷỹýỵ")
    private static let capitalVowels = scalars(
        "AÀẢÃÁẠĂẰẲẴẮẶÂẦẨẪẤẬEÈẺẼÉẸÊỀỂỄẾỆIÌỈĨÍỊOÒỎÕÓỌÔỒỔỖỐỘƠỜỞỠỚỢUÙỦŨÚỤƯỪỬỮỨỰYỲỶỸÝỴ")
    static let consonants = scalars("bcdđghklmnpqrstvx")

    /// The codes of a to z, from 1 on. They are needed most, and a literal of numbers needs no check whether it is
    /// made.
    private static let latin: [UInt8] = [
        0, 1, 13, 14, 15, 4, 30, 17, 18, 6, 30, 19, 20, 21, 22, 7, 23, 24, 25, 26, 27, 10, 28, 30, 29, 12, 30, 0, 0, 0,
        0, 0,
    ]

    private static func scalars(_ text: String) -> [UInt32] { text.unicodeScalars.map(\.value) }

    /// The codes of U+0000 to U+024F and of U+1E00 to U+1EFF.
    private static let codes: [UInt8] = {
        var codes = [UInt8](repeating: foreign.code, count: 0x350)
        func set(_ scalar: UInt32, _ code: UInt8) {
            codes[Int(scalar < 0x250 ? scalar : scalar - 0x1E00 + 0x250)] = code
        }
        for scalar in 0..<UInt32(0xC0) where !(0x41...0x5A).contains(scalar) && !(0x61...0x7A).contains(scalar) {
            set(scalar, none.code)
        }
        for scalar in scalars("¡¢£¤¥¦§¨©ª«¬\u{AD}®µ¶·¸¹»¼½¾×÷") { set(scalar, sign.code) }
        for (index, pair) in zip(smallVowels, capitalVowels).enumerated() {
            let code = VietnameseLetter(base: UInt8(index / 6) + 1, tone: UInt8(index % 6)).code
            set(pair.0, code)
            set(pair.1, code)
        }
        for (index, scalar) in consonants.enumerated() {
            set(scalar, UInt8(index) + 13)
            // Đ directly precedes đ. Every other capital is 32 code points before its small letter.
            set(scalar == 0x111 ? 0x110 : scalar - 32, UInt8(index) + 13)
        }
        // The Icelandic letter looks like Đ. Old keyboards type it, and Excel writes it where an encoding lacks Đ.
        for scalar in scalars("Ðð") { set(scalar, codes[0x111]) }
        return codes
    }()
}
