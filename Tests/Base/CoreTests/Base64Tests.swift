import Testing

@testable import Core

@Suite struct Base64Tests {
    // RFC 4648, 10.
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
        ("foobar", "Zm9vYmFy"),
    ])
    func theStandardsExamples(_ plain: String, _ text: String) {
        #expect(Base64.encode(Array(plain.utf8)) == text)
        #expect(Base64.decode(Array(text.utf8).span) == Array(plain.utf8))
        #expect(Base64.decode(Array(text.utf8.filter { $0 != UInt8(ascii: "=") }).span) == Array(plain.utf8))
    }

    @Test func everyByteInEitherAlphabet() {
        for count in [254, 255, 256] {
            let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ 251) }
            #expect(Base64.decode(Array(Base64.encode(bytes).utf8).span) == bytes)
            #expect(Base64.decode(Array(Base64.encodeURL(bytes).utf8).span) == bytes)
        }
        #expect(Base64.encode([0xFB, 0xFF]) == "+/8=")
        #expect(Base64.encodeURL([0xFB, 0xFF]) == "-_8")
    }

    /// Also bits beyond the last byte, which would give one value several texts.
    @Test(arguments: [
        "Z", "Zg=", "Zg===", "=", "==", "====", "Zm9v=", "Zg==Zg==", "Zm 9v", "Zm9v\n", "Zm9.", "Zh==", "Zm9", "Zmé",
    ])
    func whatIsNoBase64(_ text: String) { #expect(Base64.decode(Array(text.utf8).span) == nil) }
}
