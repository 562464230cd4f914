/// Translates one finished sentence by matching the entries of a table as patterns; the most specific one wins.
///
/// A `%1` at the beginning of a pattern has no colon followed by a space, so that it does not take in the places and
/// objects before a message. Everything is compared as bytes.
struct PatternSearch {
    private let table: PhraseTable
    private let sentence: [UInt8]
    /// Parts of the sentence that have no translation.
    private var failed: Set<Range<Int>> = []
    /// The table's patterns by the first byte of a part.
    private var patterns: [UInt8: [PhraseTable.Pair]] = [:]
    private var depth = 0
    /// Patterns that were compared, and places at which a value could end.
    private var steps = 0

    /// Sentences within each other: place, object, member, message and a suggestion are five.
    private static let depthMax = 8
    /// Parts that are looked up; no sentence of Kho has more.
    private static let partsMax = 200
    /// Some milliseconds. Only what others wrote is so long, and then it stays English.
    private static let stepsMax = 200_000

    init(table: PhraseTable, sentence: [UInt8]) {
        self.table = table
        self.sentence = sentence
    }

    /// Nil if the part has none.
    mutating func translation(of part: Range<Int>) -> [UInt8]? {
        guard !part.isEmpty, depth < Self.depthMax, failed.count < Self.partsMax, !failed.contains(part) else {
            return nil
        }
        let text = sentence[part], first = sentence[part.lowerBound]
        if CommandText.isCommand(text) { return Array(text) }
        if let pair = table.pair(withTemplate: [String(decoding: text, as: UTF8.self)]) { return pair.filled(with: []) }
        depth += 1
        defer { depth -= 1 }
        let candidates = patterns[first] ?? table.patterns(beginningWith: first)
        patterns[first] = candidates
        var values = [[UInt8]](repeating: [], count: 10)
        // A value has at least one byte.
        for pair in candidates where pair.rank <= 2 * part.count {
            steps += 1
            guard steps < Self.stepsMax else { return nil }
            guard let rest = rest(of: part, after: pair.beginning) else { continue }
            if matches(pair.marks[...], rest, isFirst: pair.beginning.isEmpty, &values) {
                return pair.filled(with: values)
            }
        }
        if CommandText.isOptions(text) { return Array(text) }
        failed.insert(part)
        return nil
    }

    /// Nil if the part does not begin with the literal.
    private func rest(of part: Range<Int>, after literal: String) -> Range<Int>? {
        var place = part.lowerBound
        for byte in literal.utf8 {
            guard place < part.upperBound, sentence[place] == byte else { return nil }
            place += 1
        }
        return place..<part.upperBound
    }

    /// Whether the marks match the whole part. A value ends at the first place from which the rest matches.
    private mutating func matches(
        _ marks: ArraySlice<PhraseTable.Mark>, _ part: Range<Int>, isFirst: Bool = false, _ values: inout [[UInt8]]
    ) -> Bool {
        guard let mark = marks.first, !part.isEmpty else { return marks.isEmpty && part.isEmpty }
        let next = mark.following.utf8.first, stopsAtColon = isFirst && mark.kind == .any
        let takesAll = next == nil && !stopsAtColon && (mark.kind == .any || mark.kind == .phrase)
        var end = takesAll ? part.upperBound : part.lowerBound + 1
        while end <= part.upperBound {
            defer { end += 1 }
            steps += 1
            guard steps < Self.stepsMax, mark.kind.takes(sentence[end - 1]) else { return false }
            if stopsAtColon, end - part.lowerBound >= 2, sentence[end - 2] == 0x3A, sentence[end - 1] == 0x20 {
                return false
            }
            guard end == part.upperBound ? next == nil : sentence[end] == next,
                let rest = rest(of: end..<part.upperBound, after: mark.following),
                matches(marks.dropFirst(), rest, &values)
            else { continue }
            let value = part.lowerBound..<end
            if let text = mark.kind == .phrase ? translation(of: value) : Array(sentence[value]) {
                values[mark.number] = text
                return true
            }
        }
        return false
    }
}
