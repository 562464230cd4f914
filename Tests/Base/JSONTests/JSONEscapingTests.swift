import Core
import JSON
import TestSeed
import Testing

/// The bytes of each rule are released output.
@Suite struct JSONEscapingTests {
    /// The text between the quotation marks. Checks that both ways to write agree and keep to the room that is promised.
    private func escaped(_ text: some Sequence<UInt8>, _ rule: JSONEscaping) -> [UInt8] {
        let text = Array(text)
        var out: [UInt8] = []
        text.withUnsafeBytes { rule.quote($0, into: &out) }
        #expect(out.count <= JSONEscaping.growthMax * text.count + 2 && out.first == 0x22 && out.last == 0x22)
        let direct = [UInt8](unsafeUninitializedCapacity: out.count + 1) { room, count in
            guard let start = room.baseAddress else { return }
            var end = start
            text.withUnsafeBytes { rule.quote($0, at: &end) }
            count = end - start
        }
        #expect(direct == out)
        return Array(out.dropFirst().dropLast())
    }

    private func expect(_ text: String, _ rule: JSONEscaping, _ written: String) {
        let found = escaped(text.utf8, rule)
        #expect(found == Array(written.utf8), "\(rule): \(String(decoding: found, as: UTF8.self).debugDescription)")
    }

    @Test func everyControlCharacterIsEscaped() {
        let controls = String(decoding: 0..<0x20 as Range<UInt8>, as: UTF8.self)
        let long =
            #"\u0000\u0001\u0002\u0003\u0004\u0005\u0006\u0007\u0008\u0009\u000a\u000b\u000c\u000d\u000e\u000f"#
            + #"\u0010\u0011\u0012\u0013\u0014\u0015\u0016\u0017\u0018\u0019\u001a\u001b\u001c\u001d\u001e\u001f"#
        let withLineFeed = long.replacing(#"\u000a"#, with: #"\n"#)
        expect(controls, .minimal, long)
        expect(controls, .audit, long)
        expect(controls, .script, long.uppercased().replacing("U", with: "u"))
        expect(controls, .http, withLineFeed)
        expect(
            controls, .terminal, withLineFeed.replacing(#"\u0009"#, with: #"\t"#).replacing(#"\u000d"#, with: #"\r"#))
    }

    @Test(arguments: JSONEscaping.allCases)
    func printableTextStays(_ rule: JSONEscaping) {
        expect("", rule, "")
        expect(#"a"b\c/'>&~"#, rule, #"a\"b\\c/'>&~"#)
        expect("\"\u{301}", rule, "\\\"\u{301}")
        expect("Đất ở e\u{301}\u{A0}漢😀\u{FFFD}", rule, "Đất ở e\u{301}\u{A0}漢😀\u{FFFD}")
        expect("</script>", rule, rule == .script ? #"\u003C/script>"# : "</script>")
    }

    /// DEL, all C1 controls, all bidirectional controls, and the separators of lines and paragraphs.
    @Test(arguments: JSONEscaping.allCases)
    func controlsAboveASCIIAreEscapedForPeople(_ rule: JSONEscaping) throws {
        let ranges: [ClosedRange<UInt32>] = [
            0x7F...0x9F, 0x61C...0x61C, 0x200E...0x200F, 0x2028...0x202E, 0x2066...0x2069,
        ]
        for value in ranges.joined() {
            let text = String(try #require(Unicode.Scalar(value)))
            let escape = "\\u" + Hex.encode([UInt8(value >> 8), UInt8(value & 0xFF)])
            expect("ạ\(text)b", rule, "ạ\(rule == .audit || rule == .terminal ? escape : text)b")
        }
    }

    @Test(arguments: [
        ("\u{AD}", #"\u00ad"#), ("\u{200B}\u{200D}", #"\u200b\u200d"#),
        ("\u{2060}\u{2065}\u{206A}", #"\u2060\u2065\u206a"#),
        ("\u{FEFF}", #"\ufeff"#), ("\u{E000}", #"\ue000"#), ("\u{FFFF}", #"\uffff"#), ("\u{E0041}", #"\udb40\udc41"#),
        ("\u{10FFFF}", #"\udbff\udfff"#),
    ])
    func hiddenCharactersAreEscapedForTerminalsOnly(_ text: String, _ escape: String) {
        for rule in JSONEscaping.allCases { expect(text, rule, rule == .terminal ? escape : text) }
    }

    /// Stray, cut off, overlong, a surrogate, beyond Unicode.
    @Test(
        arguments: [
            [0x80], [0xFF], [0xC2], [0xE2, 0x80], [0xF0, 0x9F, 0x98], [0xC0, 0x80], [0xC0, 0xA2], [0xE0, 0x80, 0x80],
            [0xED, 0xA0, 0x80], [0xF4, 0x90, 0x80, 0x80], [0xF8, 0x88, 0x80, 0x80, 0x80],
        ] as [[UInt8]], JSONEscaping.allCases)
    func bytesThatAreNotUTF8AreCopiedAndHideNoQuotationMark(_ bytes: [UInt8], _ rule: JSONEscaping) {
        #expect(escaped(bytes, rule) == bytes)
        #expect(escaped(bytes + #""abc"#.utf8, rule) == bytes + #"\"abc"#.utf8)
    }

    /// Long texts are searched eight bytes at a time.
    @Test(arguments: JSONEscaping.allCases)
    func aCharacterIsEscapedAlikeAtEveryOffset(_ rule: JSONEscaping) {
        for scalar in ((0...0xA0) + [0x200B, 0x2028] as [UInt32]).compactMap(Unicode.Scalar.init) {
            let (alone, written) = (Array(String(scalar).utf8), escaped(String(scalar).utf8, rule))
            for offset in 0...8 {
                let (before, after) = ([UInt8](repeating: 0x61, count: offset), [UInt8](repeating: 0x21, count: 9))
                #expect(escaped(before + alone + after, rule) == before + written + after)
            }
        }
    }

    @Test(arguments: JSONEscaping.allCases)
    func theReaderGetsTheSameText(_ rule: JSONEscaping) throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<200 {
            let scalars = (0..<20).compactMap { _ in
                Unicode.Scalar(
                    UInt32.random(in: 0...0x10FFFF, using: &random) >> Int.random(in: 0...16, using: &random))
            }
            let text = String(String.UnicodeScalarView(scalars))
            let read = try JSONReader.document([0x22] + escaped(text.utf8, rule) + [0x22], file: "text").string
            #expect(read?.utf8.elementsEqual(text.utf8) == true, "seed \(seed)")
        }
    }
}
