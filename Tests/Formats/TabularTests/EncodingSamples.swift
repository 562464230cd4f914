import Testing

@testable import Tabular

/// Vietnamese names, and what programs make of them. The codes of TCVN3 are those that glibc's iconv gives for TCVN 5712,
/// those of VNI are xvnkb's.
enum EncodingSamples {
    /// All names of provinces, districts and communes, and the same with what they are: `Xã An Lạc`.
    static let placeNames: (short: [String], full: [String]) = {
        let path = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
        guard let file = try? InputFile(path: "/\(path)/Sources/Base/Resources/administrative-units.csv"),
            let bytes = try? file.bytes(at: 0, count: file.size)
        else { return ([], []) }
        let rows = bytes.split(separator: UInt8(ascii: "\n")).dropFirst().map { line in
            line.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map {
                String(decoding: $0, as: UTF8.self)
            }
        }
        return (rows.map { $0[2] }, rows.map { $0[4] })
    }()

    /// The names that a wrong encoding changes, each once, in the order of the file.
    static let accentedNames: [String] = {
        var seen: Set<String> = []
        return placeNames.short.filter { $0.utf8.contains { $0 >= 0x80 } && seen.insert($0).inserted }
    }()

    private static let letters = Array("àảãáạăằẳẵắặâầẩẫấậđèẻẽéẹêềểễếệìỉĩíịòỏõóọôồổỗốộơờởỡớợùủũúụưừửữứựỳỷỹýỵ")
    private static let tcvn3Letters = Array(
        "µ¶·¸¹¨»¼½¾Æ©ÇÈÉÊË®ÌÎÏÐÑªÒÓÔÕÖ×ØÜÝÞßáâãä«åæçèé¬êëìíîïñòóô\u{AD}õö÷øùúûüýþ".unicodeScalars)
    private static let vniLetters = """
        aø aû aõ aù aï aê aè aú aü aé aë aâ aà aå aã aá aä ñ eø eû eõ eù eï eâ eà eå eã eá eä ì æ ó í ò \
        oø oû oõ où oï oâ oà oå oã oá oä ô ôø ôû ôõ ôù ôï uø uû uõ uù uï ö öø öû öõ öù öï yø yû yõ yù î
        """.split(separator: " ")
    private static let tcvn3Capitals: [Character: Character] = [
        "Ă": "¡", "Â": "¢", "Ê": "£", "Ô": "¤", "Ơ": "¥", "Ư": "¦", "Đ": "§",
    ]

    /// As a program of Windows shows text in TCVN3.
    static func tcvn3(_ text: String) -> String {
        let codes = Dictionary(uniqueKeysWithValues: zip(letters, tcvn3Letters.map(Character.init)))
        return String(text.map { tcvn3Capitals[$0] ?? codes[$0] ?? codes[Character($0.lowercased())] ?? $0 })
    }

    /// As a program of Windows shows text in VNI.
    static func vni(_ text: String) -> String {
        let codes = Dictionary(uniqueKeysWithValues: zip(letters, vniLetters))
        return text.map { codes[$0].map(String.init) ?? codes[Character($0.lowercased())]?.uppercased() ?? String($0) }
            .joined()
    }

    /// UTF-8 that was read as Windows-1252.
    static func twice(_ text: String) -> String {
        let signs = Array("€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)
        var result = String.UnicodeScalarView()
        for byte in text.utf8 {
            result.append((0x80..<0xA0).contains(byte) ? signs[Int(byte) - 0x80] : Unicode.Scalar(byte))
        }
        return String(result)
    }

    /// The bytes of Windows-1258: a letter with two marks is two bytes.
    static func windows1258(_ text: String) -> [UInt8] {
        let rows = [
            "aàảãáạ", "ăằẳẵắặ", "âầẩẫấậ", "eèẻẽéẹ", "êềểễếệ", "iìỉĩíị", "oòỏõóọ", "ôồổỗốộ", "ơờởỡớợ", "uùủũúụ",
            "ưừửữứự", "yỳỷỹýỵ",
        ]
        let bases: [Character: UInt8] = ["ă": 0xE3, "â": 0xE2, "ê": 0xEA, "ô": 0xF4, "ơ": 0xF5, "ư": 0xFD, "đ": 0xF0]
        let tones: [UInt8] = [0xCC, 0xD2, 0xDE, 0xEC, 0xF2]
        return text.flatMap { letter -> [UInt8] in
            let small = Character(letter.lowercased())
            let shift: UInt8 = small == letter ? 0 : 0x20
            let row = rows.lazy.map(Array.init).first { $0.contains(small) } ?? [small]
            let base = bases[row[0]] ?? row[0].asciiValue ?? 0x3F
            let tone = row.firstIndex(of: small) ?? 0
            return [base - shift] + (tone == 0 ? [] : [tones[tone - 1]])
        }
    }

    /// The bytes of characters up to U+00FF.
    static func latin1(_ text: String) -> [UInt8] { text.unicodeScalars.map { UInt8($0.value) } }

    /// The text of a file that is read in blocks of so many bytes.
    static func decoded(_ bytes: [UInt8], _ encoding: TextEncoding?, block: Int = 4_096) throws -> [UInt8] {
        let file = InputFile(bytes, name: "f")
        var blocks = TextBlocks(file, try TextForm(file, given: encoding), blockBytes: block)
        var text: [UInt8] = []
        while try blocks.append(to: &text) {}
        return text
    }

    /// UTF-16 with a byte order mark only if the text begins with one.
    static func utf16(_ text: String, bigEndian: Bool = false) -> [UInt8] {
        text.utf16.flatMap { bigEndian ? [UInt8($0 >> 8), UInt8($0 & 0xFF)] : [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    static func damage(_ text: String) -> LetterDamage? { Array(text.utf8).withUnsafeBytes { LetterDamage.of($0) } }
}
