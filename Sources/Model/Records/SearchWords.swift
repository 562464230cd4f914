import Core

/// The literal of `CONTAINS WORDS`: distinct folded words, and the search for them in a text.
package struct SearchWords: Equatable, Sendable {
    /// Some of the words, as bits by their indices.
    typealias Subset = UInt16

    /// The words, each followed by a blank.
    private let bytes: [UInt8]
    /// The offset of each word in `bytes`.
    private var starts: SIMD16<UInt16> = .zero
    let all: Subset

    private static let blank: UInt8 = 0x20

    /// Returns the distinct folded words of a text, in its order.
    package static func split(_ text: String) -> [String] {
        var seen: Set<ArraySlice<UInt8>> = []
        return Array(Fold.text(text).utf8).split(separator: blank).filter { seen.insert($0).inserted }
            .map { String(decoding: $0, as: UTF8.self) }
    }

    /// Returns nil unless the literal has 1 to `Limits.filterWords` words.
    ///
    /// - Parameter literal: of at most `Limits.conditionTextBytes`.
    init?(_ literal: String) {
        let words: [String] = Self.split(literal)
        guard (1...Limits.filterWords).contains(words.count) else { return nil }
        var bytes: [UInt8] = []
        for (index, word) in words.enumerated() {
            starts[index] = UInt16(bytes.count)
            bytes += word.utf8
            bytes.append(Self.blank)
        }
        self.bytes = bytes
        all = Subset((1 << words.count as Int) - 1)
    }

    /// The words, with a blank between two.
    var text: String { String(decoding: bytes.dropLast(), as: UTF8.self) }

    /// Returns those of the wanted words that are no whole words of the UTF-8 text. One pass, no allocation.
    func missing(_ wanted: Subset, in text: UnsafeRawBufferPointer) -> Subset {
        var missing: Subset = wanted
        // The missing words that begin like the `length` bytes since the last blank.
        var (candidates, length): (Subset, Int) = (wanted, 0)
        @inline(__always) func take(_ byte: UInt8) -> Bool {
            var rest: Subset = candidates
            while rest != 0 {
                let index: Int = rest.trailingZeroBitCount
                if bytes[Int(starts[index]) &+ length] != byte { candidates ^= 1 &<< Subset(index) }
                rest &= rest &- 1
            }
            length &+= 1
            guard byte == Self.blank else { return true }
            missing ^= candidates
            (candidates, length) = (missing, 0)
            return missing != 0
        }
        Fold.forEachByte(of: text, take)
        _ = take(Self.blank)
        return missing
    }
}

extension Limits {
    /// Distinct words of one `CONTAINS WORDS`. Each is a bit of `SearchWords.Subset`.
    package static let filterWords: Int = 16
    /// `CONTAINS WORDS` of a filter that name one column. Each folds it anew, and a search may need one for each word.
    static let filterWordSearches: Int = filterWords
}
