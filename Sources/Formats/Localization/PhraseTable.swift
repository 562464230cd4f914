/// English sentences with their translations. Both may hold marks for values:
///
///     dataset %1 has no record %2 that you may see
///     tập dữ liệu %1 không có bản ghi %2 mà bạn được xem
///
/// `%1` is any text, `@1` a text without a space and `#1` a number; these are copied, figures in Vietnamese notation.
/// `$1` is a phrase of Kho's own, which is translated too; if it cannot be, the whole sentence is not. `&1` is a reason
/// that may come from a library: it is translated if it can be, and copied if not.
///
/// A `Message` is looked up by its template. A finished sentence is matched against the entries as patterns.
struct PhraseTable: Sendable {
    /// What a mark with a digit stands for.
    enum Value: UInt8 {
        case any = 0x25  // %
        case word = 0x40  // @
        case number = 0x23  // #
        case phrase = 0x24  // $
        case reason = 0x26  // &

        /// Whether such a value can have this byte.
        func takes(_ byte: UInt8) -> Bool {
            switch self {
            case .any, .phrase, .reason: true
            case .word: byte != UInt8(ascii: " ")
            case .number: (0x30...0x39).contains(byte) || ",.".utf8.contains(byte)
            }
        }
    }

    /// A mark and the text after it, up to the next one.
    struct Mark: Sendable {
        var kind: Value
        /// The mark's digit, 1 to 9.
        var number: Int
        var following: String
    }

    /// One entry, with its English cut at the marks.
    struct Pair: Sendable {
        /// The text before the first mark.
        let beginning: String
        let marks: [Mark]
        let translation: String
        /// How specific the pattern is: two points for each byte that must be there, and one for each value that must
        /// be translatable.
        let rank: Int

        /// The translation with its marks filled. `values` has the text of each mark by its number.
        func filled(with values: [[UInt8]]) -> [UInt8] {
            let (beginning, marks) = PhraseTable.cut(translation)
            return marks.reduce(Array(beginning.utf8)) { $0 + values[$1.number] + $1.following.utf8 }
        }
    }

    private let pairs: [Pair]
    /// Indexes in `pairs` by the text around their marks, joined by NUL.
    private let templates: [String: Int]
    /// Indexes of the pairs with marks, by their first byte; at 0 those that begin with a mark.
    private let patterns: [[Int]]

    init(_ entries: [POFile.Entry]) {
        var pairs: [Pair] = []
        var templates: [String: Int] = Dictionary(minimumCapacity: entries.count)
        var patterns = [[Int]](repeating: [], count: 256)
        for entry in entries {
            let (beginning, marks) = Self.cut(entry.id)
            var (template, rank) = (beginning, 2 * beginning.utf8.count)
            for mark in marks {
                template += "\0" + mark.following
                rank += 2 * mark.following.utf8.count + (mark.kind == .phrase ? 1 : 0)
            }
            // Of two entries with one template, the one with more values and fewer phrases.
            if templates[template].map({ rank < pairs[$0].rank }) ?? true { templates[template] = pairs.count }
            if !marks.isEmpty { patterns[Int(beginning.utf8.first ?? 0)].append(pairs.count) }
            pairs.append(Pair(beginning: beginning, marks: marks, translation: entry.translation, rank: rank))
        }
        (self.pairs, self.templates, self.patterns) = (pairs, templates, patterns)
    }

    /// The entry that has exactly these texts around its marks.
    func pair(withTemplate literals: [String]) -> Pair? {
        let pair = templates[literals.joined(separator: "\0")].map { pairs[$0] }
        return pair?.marks.count == literals.count - 1 ? pair : nil
    }

    /// The chosen entries with marks that can match a text with this first byte, the most specific first.
    func patterns(beginningWith byte: UInt8, where isChosen: (Pair) -> Bool) -> [Pair] {
        (patterns[Int(byte)] + (byte == 0 ? [] : patterns[0])).filter { isChosen(pairs[$0]) }
            .sorted { pairs[$0].rank != pairs[$1].rank ? pairs[$0].rank > pairs[$1].rank : $0 < $1 }.map { pairs[$0] }
    }

    /// The translation of a finished sentence; nil if there is none. A command line is the same in each language.
    ///
    /// - Parameter asFindings: `; ` and `, ` separate findings, and are not a part of a user's text.
    func translation(of sentence: String, asFindings: Bool = false) -> String? {
        var search = PatternSearch(table: self, sentence: Array(sentence.utf8), keepsFindingsApart: asFindings)
        return search.translation(of: 0..<sentence.utf8.count).map { String(decoding: $0, as: UTF8.self) }
    }

    /// The text before the first mark, and the marks. By pointer, since every start of `kho` in Vietnamese cuts all
    /// entries.
    static func cut(_ text: String) -> (beginning: String, marks: [Mark]) {
        var copy = text
        return copy.withUTF8 { buffer in
            guard let bytes = buffer.baseAddress else { return (text, []) }
            var (beginning, marks) = (text, [Mark]())
            var (start, offset) = (0, 1)
            func finishPart(at end: Int) {
                let part = String(
                    decoding: UnsafeBufferPointer(start: bytes + start, count: end - start), as: UTF8.self)
                if marks.isEmpty { beginning = part } else { marks[marks.count - 1].following = part }
            }
            let count = buffer.count
            while offset < count {
                if bytes[offset] <= 0x39, bytes[offset] >= 0x31, let kind = Value(rawValue: bytes[offset - 1]) {
                    finishPart(at: offset - 1)
                    marks.append(Mark(kind: kind, number: Int(bytes[offset] - 0x30), following: ""))
                    start = offset + 1
                }
                offset += 1
            }
            if !marks.isEmpty { finishPart(at: count) }
            return (beginning, marks)
        }
    }
}
