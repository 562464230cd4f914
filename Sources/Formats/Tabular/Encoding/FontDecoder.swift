/// Text whose letters are those of a font; in other fonts the same codes are other letters, `An L¹c` for `An Lạc`. The
/// codes may be bytes, or characters in UTF-8 (`FontCodes`).
///
/// TCVN3 has capitals of ă, â, đ, ê, ô, ơ and ư only. All others have the codes of the small letters, and fonts of
/// capitals such as .VnTimeH show them as capitals. The font is not in the text, so these letters come out small:
/// `Ý Yên` as `ý Yên`, and `HÀ NỘI` as `Hà NộI`.
struct FontDecoder: LetterDecoder {
    enum Font { case tcvn3, vni }

    private let font: Font
    private var codes = FontCodes()
    private var letter = HeldLetter()

    init(_ font: Font) { self.font = font }

    mutating func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        var letter = letter
        switch font {
        case .tcvn3: codes.read(bytes) { out.append(scalar: $0.map(FontLetters.tcvn3) ?? UTF8Scalar.invalid) }
        case .vni: codes.read(bytes) { Self.addVNI($0, &letter, &out) }
        }
        self.letter = letter
    }

    mutating func finish(into out: inout [UInt8]) {
        var letter = letter
        switch font {
        case .tcvn3: codes.finish { out.append(scalar: $0.map(FontLetters.tcvn3) ?? UTF8Scalar.invalid) }
        case .vni: codes.finish { Self.addVNI($0, &letter, &out) }
        }
        letter.finish(into: &out)
        self.letter = letter
    }

    private static func addVNI(_ code: UInt8?, _ letter: inout HeldLetter, _ out: inout [UInt8]) {
        guard let code else { return letter.take(UTF8Scalar.invalid, into: &out) }
        // Fonts have small marks for small letters. Capitals appear with either.
        let fits = code >= 0xE0 || letter.isCapital
        if fits, let marks = FontLetters.vniMarks(code), letter.add(marks: marks) { return }
        letter.take(FontLetters.vni(code), into: &out)
    }
}
