/// Guesses the encoding of texts that are not valid UTF-8: it reads them in each, and counts Vietnamese syllables.
///
/// It reads the first 64 KiB of text, so that memory and time are bounded however much is added.
package struct EncodingGuess: Sendable {
    /// If several fit equally well, the first counts: good text in the codes of a font hardly ever is in Windows' too.
    private static let candidates: [TextEncoding] = [.windows1258, .windows1252, .tcvn3, .vni]
    private static let bytesMax = 65_536

    private var bytes = 0
    private var texts = 0
    /// Texts with question marks instead of letters, which only Windows-1252 lacks.
    private var textsWithLosses = 0
    /// For each candidate, the words with accents, and how many of them are syllables.
    private var words = [Int](repeating: 0, count: candidates.count)
    private var syllables = [Int](repeating: 0, count: candidates.count)
    private var buffer: [UInt8] = []

    package init() {}

    /// Adds a whole text, such as a cell.
    package mutating func add(_ text: UnsafeRawBufferPointer) {
        guard bytes < Self.bytesMax else { return }
        let text = UnsafeRawBufferPointer(rebasing: text.prefix(Self.bytesMax - bytes))
        bytes += text.count
        texts += 1
        for (offset, encoding) in Self.candidates.enumerated() {
            buffer.removeAll(keepingCapacity: true)
            var decoder = TextDecoder(encoding)
            decoder.decode(text, into: &buffer)
            decoder.finish(into: &buffer)
            let found = buffer.withUnsafeBytes { AccentedWords($0) }
            words[offset] += found.count
            syllables[offset] += found.syllables
            if encoding == .windows1252, buffer.withUnsafeBytes({ LostLetters.areIn($0) }) { textsWithLosses += 1 }
        }
    }

    /// The encoding in which most words with accents are syllables; nil if in none half of them are.
    package var encoding: TextEncoding? {
        if textsWithLosses * 10 > texts { return .windows1252 }
        let plausible = Self.candidates.indices.filter { syllables[$0] > 0 && syllables[$0] * 2 >= words[$0] }
        let best = plausible.max { syllables[$0] * words[$1] < syllables[$1] * words[$0] }
        return best.map { Self.candidates[$0] }
    }
}
