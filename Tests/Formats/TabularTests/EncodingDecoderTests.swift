import Core
import Glibc
import TestSeed
import Testing

@testable import Tabular

/// Files are converted to UTF-8, whatever wrote them. Bytes are compared, since strings are equal decomposed too.
@Suite struct EncodingDecoderTests {
    typealias Samples = EncodingSamples

    private static let table: String = "ma,ten\r\nA,Xưởng mộc 🪚\r\n"
    private static let marked: [[UInt8]] = [
        Array("\u{FEFF}\(table)".utf8), Array("\u{FEFF}\u{FEFF}\(table)".utf8), Samples.utf16("\u{FEFF}" + table),
        Samples.utf16("\u{FEFF}" + table, bigEndian: true),
    ]

    @Test(arguments: marked)
    func aMarkDecidesAndIsNoText(_ bytes: [UInt8]) throws {
        for given in [nil, TextEncoding.utf8, .utf16BigEndian, .windows1258] {
            #expect(try Samples.decoded(bytes, given, block: 1) == Array(Self.table.utf8))
        }
        for options in [[], [("exact", "true"), ("format", "csv")]] {
            #expect(try FileRun(InputFile(bytes, name: "f"), .dataset(), options).values == "A Xưởng mộc 🪚")
        }
    }

    @Test(arguments: marked + [Array(table.utf8)])
    func aPipeIsReadAsAFileIs(_ bytes: [UInt8]) throws {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        defer { close(ends[0]) }
        #expect(write(ends[1], bytes, bytes.count) == bytes.count)
        close(ends[1])
        var blocks = TextBlocks(stream: ends[0], name: "pipe")
        var text: [UInt8] = []
        while try blocks.append(to: &text) {}
        #expect(text == Array(Self.table.utf8))
    }

    @Test(arguments: [table, "\r\n" + table, "Đề tài\n" + table, "A,An\n", #"{"ma":"A"}"#], [false, true])
    func utf16WithoutAMarkNeedsItsEncoding(_ text: String, bigEndian: Bool) throws {
        let bytes = Samples.utf16(text, bigEndian: bigEndian)
        #expect(try Samples.decoded(bytes, bigEndian ? .utf16BigEndian : .utf16LittleEndian) == Array(text.utf8))
        let exact = [("exact", "true"), ("format", "csv")]
        for options in [[], exact, [("columns", "ma,ten")], [("encoding", "utf-8")], [("encoding", "vni")]] {
            let run = try FileRun(InputFile(bytes, name: "f"), .dataset(), options)
            #expect(run.values == "refused")
            #expect(run.says("UTF-16 without a byte order mark"), "\(options): \(run.messages)")
        }
    }

    @Test func utf32IsRefusedAndAZeroInAValueIsNot() throws {
        #expect(throws: FileRefusal.self) { try TextBlocks.text(of: [0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0]) }
        #expect(try TextBlocks.text(of: Array("ma\n\0a".utf8)) == Array("ma\n\0a".utf8))
    }

    /// The first letter with an accent may come after many blocks of ASCII.
    @Test func theWholeFileDecidesHowAFontIsWritten() throws {
        let ascii = [UInt8](repeating: 0x0A, count: (1 << 18) - 2)
        for codes in [Array("méc".utf8), Samples.latin1("méc")] {
            #expect(try Samples.decoded(ascii + codes, .tcvn3).dropFirst(ascii.count) == Array("mộc".utf8)[...])
        }
        #expect(try Samples.decoded(Samples.latin1("«phoá»"), .vni) == Array("«phố»".utf8))
    }

    /// Lines of files that Excel and LibreOffice wrote.
    @Test func filesOfOtherProgramsAreRead() throws {
        let windows: [UInt8] = [
            0x58, 0xFD, 0xF5, 0xD2, 0x6E, 0x67, 0x20, 0x6D, 0xF4, 0xF2, 0x63, 0x20, 0x41, 0x6E, 0x20, 0x4C, 0x61, 0xF2,
            0x63, 0x2C, 0x48, 0xF4, 0xCC, 0x6E, 0x67, 0x20, 0x56, 0xE2, 0x6E, 0x2C, 0xD0, 0x61, 0xDE, 0x2C, 0x80,
        ]
        #expect(try Samples.decoded(windows, .windows1258) == Array("Xưởng mộc An Lạc,Hồng Vân,Đã,€".utf8))
        let excel: [UInt8] = [0x4D, 0, 0xE3, 0, 0x20, 0, 0x73, 0, 0xD1, 0x1E, 9, 0, 0x54, 0, 0xEA, 0, 0x6E, 0]
        #expect(try Samples.decoded(excel, .utf16LittleEndian) == Array("Mã số\tTên".utf8))
        #expect(try Samples.decoded(Array("X\u{AD}ëng méc An L¹c".utf8), .tcvn3) == Array("Xưởng mộc An Lạc".utf8))
        #expect(
            try Samples.decoded(Array("CÆ¡ sá»Ÿ má»™c An Láº¡c".utf8), .utf8Twice) == Array("Cơ sở mộc An Lạc".utf8))
        #expect(
            try Samples.decoded(Array("H\u{E0} N?i \u{93}".unicodeScalars.map { UInt8($0.value) }), .windows1252)
                == Array("Hà N?i “".utf8))
    }

    /// Bytes, and characters in UTF-8 and UTF-16, in blocks of any size.
    @Test(arguments: [1, 2, 3, 5, 7, 4_096])
    func allLettersSurvive(block: Int) throws {
        let small = "àảãáạăằẳẵắặâầẩẫấậđèẻẽéẹêềểễếệìỉĩíịòỏõóọôồổỗốộơờởỡớợùủũúụưừửữứựỳỷỹýỵ, ĂÂĐÊÔƠƯ “nghị” họ… a-b?"
        let text = small + small.uppercased()
        func check(_ bytes: [UInt8], _ encoding: TextEncoding, _ expected: String) throws {
            let decoded = try Samples.decoded(bytes, encoding, block: block)
            #expect(decoded == Array(expected.utf8), "\(encoding): \(String(decoding: decoded, as: UTF8.self))")
        }
        func units(_ text: String) -> [UInt8] { Samples.utf16("\u{FEFF}" + text, bigEndian: true) }
        try check(Array(text.utf8), .utf8, text)
        try check(units(text + "🪚"), .utf16BigEndian, text + "🪚")
        try check(Array(Samples.twice("\u{FEFF}" + text).utf8), .utf8Twice, text)
        try check(units(Samples.twice("\u{FEFF}" + text)), .utf8Twice, text)
        try check(Array(Samples.vni(text).utf8), .vni, text)
        try check(Array(Samples.tcvn3(small).utf8), .tcvn3, small)
        try check(units(Samples.tcvn3(small)), .tcvn3, small)
        let signs: [Character: UInt8] = ["“": 0x93, "”": 0x94, "…": 0x85]
        func raw(_ text: String) -> [UInt8] {
            text.flatMap { letter in signs[letter].map { [$0] } ?? Samples.latin1(String(letter)) }
        }
        try check(raw(Samples.tcvn3(small)), .tcvn3, small)
        try check(raw(Samples.vni(text)), .vni, text)
        let letters = small.uppercased().filter(\.isLetter) + small.filter(\.isLetter)
        try check(Samples.windows1258(letters), .windows1258, letters)
    }

    /// TCVN3 has no capitals with tone marks.
    @Test func capitalsOfFontsComeOutSmall() throws {
        #expect(try Samples.decoded(Array("Hµ NéI, ý Yªn".utf8), .tcvn3) == Array("Hà NộI, ý Yên".utf8))
    }

    @Test func whatIsNoTextIsFoundLater() throws {
        func isValid(_ bytes: [UInt8], _ encoding: TextEncoding) throws -> Bool {
            String(validating: try Samples.decoded(bytes, encoding), as: UTF8.self) != nil
        }
        #expect(try !isValid([0x61, 0, 0x62], .utf16LittleEndian))
        #expect(try !isValid([0x3D, 0xD8, 0x61, 0], .utf16LittleEndian))
        #expect(try !isValid([0x3D, 0xD8], .utf16LittleEndian))
        #expect(try !isValid([0x00, 0xDC, 0x61, 0], .utf16LittleEndian))
        #expect(try !isValid([0x61, 0x81], .windows1252))
        #expect(try !isValid([0x61, 0x8A], .windows1258))
        // Letters that were right, among those of a font.
        for encoding in [TextEncoding.tcvn3, .vni, .utf8Twice] {
            #expect(try !isValid(Array("Hà Nội".utf8), encoding), "\(encoding)")
        }
        #expect(try !isValid(Array("Nội,".utf8) + Samples.latin1("méc"), .tcvn3))
        #expect(try !isValid(Array("HÃ Nam".utf8), .utf8Twice))
        #expect(try !isValid([0x61, 0xC3], .utf8Twice))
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
                for mark in [[], UnicodeForm.utf16LittleEndian.mark] {
                    let whole = try? Samples.decoded(mark + bytes, encoding)
                    let block = Int.random(in: 1...4, using: &random)
                    let parts = try? Samples.decoded(mark + bytes, encoding, block: block)
                    #expect(whole == parts, "seed \(seed), \(encoding), blocks of \(block): \(mark + bytes)")
                    _ = whole?.withUnsafeBytes { LetterDamage.of($0) }
                }
            }
            bytes.withUnsafeBytes { _ = (LetterDamage.of($0), VietnameseSyllable.matches($0)) }
        }
    }
}
