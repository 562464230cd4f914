import Core
import TestSeed
import Testing

@testable import Tabular

/// Files are converted to UTF-8, whatever wrote them. Bytes are compared, since strings are equal decomposed too.
@Suite struct EncodingDecoderTests {
    typealias Samples = EncodingSamples

    @Test func marksAndZeroBytesAreCertain() {
        func certain(_ bytes: [UInt8]) -> String? {
            TextEncoding.certain(bytes).map { "\($0.encoding.rawValue) \($0.markBytes)" }
        }
        #expect(certain([0xEF, 0xBB, 0xBF, 0x61]) == "utf-8 3")
        #expect(certain([0xFF, 0xFE, 0x4D, 0, 0xE3, 0]) == "utf-16le 2")
        #expect(certain([0xFE, 0xFF, 0, 0x4D]) == "utf-16be 2")
        let text = "mã số\tTên cơ sở\r\nCS-0001\tXưởng mộc 🪚 An Lạc"
        let little = text.utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
        let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8(truncatingIfNeeded: $0)] }
        for end in 10...little.count {
            #expect(certain(Array(little[..<end])) == "utf-16le 0", "\(end) bytes")
            #expect(certain(Array(big[..<end])) == "utf-16be 0", "\(end) bytes")
        }
        #expect(certain(Array(text.utf8)) == nil)
        #expect(certain([]) == nil)
    }

    @Test func binaryFilesAreNoText() {
        let heads: [[UInt8]] = [
            [0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0],  // UTF-32
            [0x50, 0x4B, 3, 4, 0x14, 0, 6, 0, 8, 0, 0, 0, 0x21, 0],  // a workbook
            [0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1, 0, 0, 0, 0],  // Excel 97
            [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A, 0, 0, 0, 0x0D],  // PNG
            [0x7F, 0x45, 0x4C, 0x46, 2, 1, 1, 0],  // ELF
            Array("ma_so,ten\0\0\0\0\0\0".utf8),
        ]
        for head in heads { #expect(TextEncoding.certain(head) == nil, "\(head)") }
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<1000 {
            let bytes = (0..<256).map { _ in UInt8.random(in: 0...0x7F, using: &random) } + [0]
            #expect(TextEncoding.certain(bytes) == nil, "seed \(seed)")
        }
    }

    /// Lines of files that Excel and LibreOffice wrote.
    @Test func filesOfOtherProgramsAreRead() {
        let windows: [UInt8] = [
            0x58, 0xFD, 0xF5, 0xD2, 0x6E, 0x67, 0x20, 0x6D, 0xF4, 0xF2, 0x63, 0x20, 0x41, 0x6E, 0x20, 0x4C, 0x61, 0xF2,
            0x63, 0x2C, 0x48, 0xF4, 0xCC, 0x6E, 0x67, 0x20, 0x56, 0xE2, 0x6E, 0x2C, 0xD0, 0x61, 0xDE, 0x2C, 0x80,
        ]
        #expect(Samples.decoded(windows, .windows1258) == Array("Xưởng mộc An Lạc,Hồng Vân,Đã,€".utf8))
        let excel: [UInt8] = [0x4D, 0, 0xE3, 0, 0x20, 0, 0x73, 0, 0xD1, 0x1E, 9, 0, 0x54, 0, 0xEA, 0, 0x6E, 0]
        #expect(Samples.decoded(excel, .utf16LittleEndian) == Array("Mã số\tTên".utf8))
        #expect(Samples.decoded(Array("X\u{AD}ëng méc An L¹c".utf8), .tcvn3) == Array("Xưởng mộc An Lạc".utf8))
        #expect(Samples.decoded(Array("CÆ¡ sá»Ÿ má»™c An Láº¡c".utf8), .utf8Twice) == Array("Cơ sở mộc An Lạc".utf8))
        #expect(
            Samples.decoded(Array("H\u{E0} N?i \u{93}".unicodeScalars.map { UInt8($0.value) }), .windows1252)
                == Array("Hà N?i “".utf8))
    }

    /// Bytes, and characters in UTF-8 and UTF-16, in blocks of any size.
    @Test(arguments: [1, 2, 3, 5, 7, Int.max])
    func allLettersSurvive(block: Int) {
        let small = "àảãáạăằẳẵắặâầẩẫấậđèẻẽéẹêềểễếệìỉĩíịòỏõóọôồổỗốộơờởỡớợùủũúụưừửữứựỳỷỹýỵ, ĂÂĐÊÔƠƯ “nghị” họ… a-b?"
        let text = small + small.uppercased()
        func check(_ bytes: [UInt8], _ encoding: TextEncoding, file: TextEncoding? = nil, _ expected: String) {
            let decoded = Samples.decoded(bytes, encoding, file: file, block: block)
            #expect(
                decoded == Array(expected.utf8),
                "\(encoding) in \(file ?? .utf8): \(String(decoding: decoded, as: UTF8.self))")
        }
        func units(_ text: String) -> [UInt8] {
            text.utf16.flatMap { [UInt8($0 >> 8), UInt8(truncatingIfNeeded: $0)] }
        }
        check(Array(text.utf8), .utf8, text)
        check(units(text + "🪚"), .utf16BigEndian, text + "🪚")
        check(Array(Samples.twice(text).utf8), .utf8Twice, text)
        check(units(Samples.twice("\u{FEFF}" + text)), .utf8Twice, file: .utf16BigEndian, text)
        check(Array(Samples.vni(text).utf8), .vni, text)
        check(Array(Samples.tcvn3(small).utf8), .tcvn3, small)
        check(units(Samples.tcvn3(small)), .tcvn3, file: .utf16BigEndian, small)
        let signs: [Character: UInt8] = ["“": 0x93, "”": 0x94, "…": 0x85]
        func raw(_ text: String) -> [UInt8] {
            text.flatMap { letter in signs[letter].map { [$0] } ?? Samples.latin1(String(letter)) }
        }
        check(raw(Samples.tcvn3(small)), .tcvn3, small)
        check(raw(Samples.vni(text)), .vni, text)
        let letters = small.uppercased().filter(\.isLetter) + small.filter(\.isLetter)
        check(Samples.windows1258(letters), .windows1258, letters)
    }

    /// TCVN3 has no capitals with tone marks.
    @Test func capitalsOfFontsComeOutSmall() {
        #expect(Samples.decoded(Array("Hµ NéI, ý Yªn".utf8), .tcvn3) == Array("Hà NộI, ý Yên".utf8))
    }

    @Test func whatIsNoTextIsFoundLater() {
        func isValid(_ bytes: [UInt8], _ encoding: TextEncoding) -> Bool {
            String(validating: Samples.decoded(bytes, encoding), as: UTF8.self) != nil
        }
        #expect(!isValid([0x61, 0, 0x62], .utf16LittleEndian))
        #expect(!isValid([0x3D, 0xD8, 0x61, 0], .utf16LittleEndian))
        #expect(!isValid([0x3D, 0xD8], .utf16LittleEndian))
        #expect(!isValid([0x00, 0xDC, 0x61, 0], .utf16LittleEndian))
        #expect(!isValid([0x61, 0x81], .windows1252))
        #expect(!isValid([0x61, 0x8A], .windows1258))
        // Letters that were right, among those of a font.
        for encoding in [TextEncoding.tcvn3, .vni, .utf8Twice] {
            #expect(!isValid(Array("Hà Nội".utf8), encoding), "\(encoding)")
        }
        #expect(!isValid(Array("HÃ Nam".utf8), .utf8Twice))
        #expect(!isValid([0x61, 0xC3], .utf8Twice))
    }

    /// Random bytes, among them many that letters are made of: nothing stops, and blocks make no difference.
    @Test func anyBytesAreTaken() {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        let frequent: [UInt8] =
            Array("aeiouyqgnh ?".utf8) + [0xC3, 0xC2, 0xE1, 0xBA, 0xBB, 0xCC, 0x80, 0x81, 0xA3, 0xB5, 0xF9, 0xE2, 0xEF]
        for _ in 0..<300 {
            let bytes = (0..<Int.random(in: 0...40, using: &random)).map { _ in
                Bool.random(using: &random)
                    ? frequent[Int.random(in: 0..<frequent.count, using: &random)]
                    : UInt8.random(in: 0...255, using: &random)
            }
            for encoding in TextEncoding.allCases {
                for file in [nil, TextEncoding.utf16LittleEndian] {
                    let whole = Samples.decoded(bytes, encoding, file: file)
                    let block = Int.random(in: 1...4, using: &random)
                    let same = whole == Samples.decoded(bytes, encoding, file: file, block: block)
                    #expect(same, "seed \(seed), \(encoding), blocks of \(block): \(bytes)")
                    if String(validating: whole, as: UTF8.self) != nil {
                        _ = whole.withUnsafeBytes { LetterDamage.of($0) }
                    }
                }
            }
            bytes.withUnsafeBytes { _ = (LetterDamage.of($0), VietnameseSyllable.matches($0)) }
            _ = EncodingGuessTests.guess([bytes])
        }
    }
}
