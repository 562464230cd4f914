/// The codes of the fonts, as in two programs that convert them, UniKey (`data.cpp`) and xvnkb (`vni.h`). The codes of
/// TCVN3 are also those of TCVN 5712:1993, without its capitals.
enum FontLetters {
    /// The character of a code of TCVN3; `noScalar` where it has none. Signs are those of Windows.
    static func tcvn3(_ code: UInt8) -> UInt32 { code < 0x80 ? UInt32(code) : tcvn3Upper[Int(code) - 0x80] }

    /// The letter or sign of a code of VNI; `noScalar` for marks and where it has none.
    static func vni(_ code: UInt8) -> UInt32 { code < 0x80 ? UInt32(code) : vniUpper[Int(code) - 0x80] }

    /// The combining marks that a code of VNI sets on the letter before it, the second perhaps 0. Small and capital
    /// marks are the same ones.
    static func vniMarks(_ code: UInt8) -> (UInt32, UInt32)? {
        guard code >= 0xC0 else { return nil }
        let marks = vniMarks[Int(code & 0x1F)]
        return marks.0 == 0 ? nil : marks
    }

    /// The characters of TCVN3 from 0xA1 on.
    private static let tcvn3Letters = """
        ĂÂÊÔƠƯĐăâêôơưđ¯°±²³´àảãáạºằẳẵắ¿______ặầẩẫấậè_ẻẽéẹềểễếệìỉ___ĩíịò_ỏõóọồổỗốộờởỡớợù_ủũúụừửữứựỳỷỹýỵ_
        """
    private static let tcvn3Upper = signs(to: 0xA1) + scalars(tcvn3Letters)

    /// The characters of VNI from 0xC0 on.
    private static let vniLetters = """
        ______Ỉ_____ÌÍỴ__ĐỊĨƠ_Ư×______________ỉ_____ìíỵ__địĩơ_ư÷________
        """
    private static let vniUpper = signs(to: 0xC0) + scalars(vniLetters)

    /// The marks, by the lower five bits of the code: à á â ã ä å, è é ê ë, ï, õ, ø ù ú û ü.
    private static let vniMarks: [(UInt32, UInt32)] = {
        let (grave, hook, tilde, acute, dot) = (
            UInt32(0x300), UInt32(0x309), UInt32(0x303), UInt32(0x301), UInt32(0x323)
        )
        let (circumflex, breve) = (UInt32(0x302), UInt32(0x306))
        var marks = [(UInt32, UInt32)](repeating: (0, 0), count: 32)
        for (index, tone) in [grave, acute, 0, tilde, dot, hook].enumerated() { marks[index] = (circumflex, tone) }
        for (index, tone) in [(0x08, grave), (0x09, acute), (0x0A, 0), (0x0B, dot), (0x1A, hook), (0x1C, tilde)] {
            marks[index] = (breve, tone)
        }
        for (index, tone) in [(0x0F, dot), (0x15, tilde), (0x18, grave), (0x19, acute), (0x1B, hook)] {
            marks[index].0 = tone
        }
        return marks
    }()

    private static func signs(to end: UInt8) -> [UInt32] {
        (0x80..<end).map { WindowsCharacters.western[$0] ?? .noScalar }
    }

    private static func scalars(_ text: String) -> [UInt32] {
        text.unicodeScalars.map { $0 == "_" ? .noScalar : $0.value }
    }
}
