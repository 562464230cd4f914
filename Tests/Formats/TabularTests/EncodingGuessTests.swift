import Core
import Testing

@testable import Tabular

/// The encoding of texts that are not UTF-8 is found by the syllables that they make.
@Suite struct EncodingGuessTests {
    typealias Samples = EncodingSamples

    static func guess(_ texts: [[UInt8]]) -> TextEncoding? {
        var guess = EncodingGuess()
        for text in texts { text.withUnsafeBytes { guess.add($0) } }
        return guess.encoding
    }

    @Test func twoPlaceNamesAreEnough() {
        let names = Samples.accentedNames
        let writers: [(TextEncoding, (String) -> [UInt8])] = [
            (.windows1258, Samples.windows1258), (.tcvn3, { Samples.latin1(Samples.tcvn3($0)) }),
            (.vni, { Samples.latin1(Samples.vni($0)) }),
        ]
        var random = SeededRandom(seed: 1)
        for (encoding, write) in writers {
            let right = (0..<1000).count { _ in
                let texts = (0..<2).map { _ in write(names[Int.random(in: 0..<names.count, using: &random)]) }
                return Self.guess(texts) == encoding
            }
            #expect(right >= 980, "\(encoding)")
        }
    }

    /// Excel's plain CSV outside Vietnam.
    @Test func questionMarksTellWesternWindows() {
        #expect(Self.guess(["Thu?ng Hòa", "Lê Th? Vân"].map(Samples.latin1)) == .windows1252)
    }

    @Test func otherBytesAreNotGuessed() {
        #expect(Self.guess([]) == nil)
        #expect(Self.guess([Array("Ha Noi".utf8)]) == nil)
        // UTF-8 that a program cut off in the middle of a letter.
        #expect(Self.guess([Array("Xưởng mộc An Lạc".utf8.prefix(12)), Array("Hồng Vân".utf8.prefix(3))]) == nil)
        #expect(Self.guess([[0x4D, 0xFC, 0x6C, 0x6C, 0x65, 0x72]]) == nil)
        var random = SeededRandom(seed: 2)
        #expect(
            Self.guess((0..<100).map { _ in (0..<100).map { _ in UInt8.random(in: 0...255, using: &random) } }) == nil)
    }

    @Test func timeIsBounded() {
        let text = [UInt8](repeating: 0xE0, count: 1 << 20)
        #expect(Self.guess([[UInt8]](repeating: text, count: 10_000)) == nil)
    }
}
