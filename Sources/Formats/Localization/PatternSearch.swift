/// Translates one finished sentence by matching the entries of a table as patterns; the most specific one wins.
///
/// A `%1` at the beginning of a pattern has no colon followed by a space, so that it does not take in the places and
/// objects before a message. Everything is compared as bytes.
struct PatternSearch {
    private let table: PhraseTable
    private let sentence: [UInt8]
    /// The offsets in the sentence of each byte.
    private var offsets = [[Int]](repeating: [], count: 256)
    /// The parts that were looked up, with their translations if they have one.
    private var known: [Range<Int>: [UInt8]?] = [:]
    /// The patterns whose texts are all in the sentence, by the first byte of a part.
    private var patterns: [UInt8: [PhraseTable.Pair]] = [:]
    /// Whether no value may take in a neighbour after `; ` or `, `, which would stay English.
    private let keepsFindingsApart: Bool
    private var depth = 0
    /// The number of patterns compared, and of offsets tried as the end of a value.
    private var steps = 0

    /// The deepest nesting of sentences. Each item of a list takes up to two, and a list may name every member.
    private static let depthMax = 128
    /// The bound of `steps`, which takes some milliseconds. Only foreign text reaches it, and then stays English.
    private static let stepsMax = 500_000

    init(table: PhraseTable, sentence: [UInt8], keepsFindingsApart: Bool) {
        self.table = table
        self.sentence = sentence
        self.keepsFindingsApart = keepsFindingsApart
        for (index, byte) in sentence.enumerated() { offsets[Int(byte)].append(index) }
    }

    /// The part's translation; nil if it has none.
    mutating func translation(of part: Range<Int>) -> [UInt8]? {
        guard !part.isEmpty, depth < Self.depthMax, steps < Self.stepsMax else { return nil }
        if let text = known[part] { return text }
        depth += 1
        defer { depth -= 1 }
        let text = search(part)
        known.updateValue(text, forKey: part)
        return text
    }

    private mutating func search(_ part: Range<Int>) -> [UInt8]? {
        let bytes = sentence[part], first = sentence[part.lowerBound], text = string(part)
        steps += part.count
        if CommandText.isCommand(bytes) { return Array(bytes) }
        if let pair = table.pair(withTemplate: [text]) { return pair.filled(with: []) }
        if let figure = Notation.time(text) ?? Notation.measure(text) { return Array(figure.utf8) }
        let candidates =
            patterns[first]
            ?? table.patterns(beginningWith: first) { has($0.beginning) && $0.marks.allSatisfy { has($0.following) } }
        patterns[first] = candidates
        var values = [[UInt8]](repeating: [], count: 10)
        // A value has at least one byte.
        for pair in candidates where pair.rank <= 2 * part.count {
            steps += 1
            guard let rest = rest(of: part, after: pair.beginning) else { continue }
            if matches(pair, from: 0, rest, &values) { return pair.filled(with: values) }
        }
        return CommandText.isOptions(bytes) ? Array(bytes) : Notation.duration(text).map { Array($0.utf8) }
    }

    private func string(_ part: Range<Int>) -> String { String(decoding: sentence[part], as: UTF8.self) }

    /// Whether the sentence has this text anywhere.
    private func has(_ literal: String) -> Bool {
        guard let first = literal.utf8.first else { return true }
        return offsets[Int(first)].contains { rest(of: $0..<sentence.count, after: literal) != nil }
    }

    /// The rest of the part; nil if the part does not begin with the literal.
    private func rest(of part: Range<Int>, after literal: String) -> Range<Int>? {
        var index = part.lowerBound
        for byte in literal.utf8 {
            guard index < part.upperBound, sentence[index] == byte else { return nil }
            index += 1
        }
        return index..<part.upperBound
    }

    /// Whether the marks from this one on match the whole part. A value ends at the first offset from which the rest
    /// matches.
    private mutating func matches(
        _ pair: PhraseTable.Pair, from index: Int, _ part: Range<Int>, _ values: inout [[UInt8]]
    ) -> Bool {
        guard index < pair.marks.count, !part.isEmpty else { return index == pair.marks.count && part.isEmpty }
        let mark = pair.marks[index], next = mark.following.utf8.first
        let stopsAtColon = index == 0 && pair.beginning.isEmpty && mark.kind == .any
        let takesAll = next == nil && !stopsAtColon && mark.kind != .word && mark.kind != .number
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
                matches(pair, from: index + 1, rest, &values),
                let text = value(part.lowerBound..<end, of: pair, at: index)
            else { continue }
            values[mark.number] = text
            return true
        }
        return false
    }

    /// What the part becomes as the value of a mark; nil if it cannot be that.
    private mutating func value(_ part: Range<Int>, of pair: PhraseTable.Pair, at index: Int) -> [UInt8]? {
        let mark = pair.marks[index]
        if mark.kind == .phrase {
            // In "$1 compared at…" the phrase is not the findings before.
            let isSubject = index == 0 && pair.beginning.isEmpty && mark.following.hasLetters
            return isSubject && keepsFindingsApart && hasFindings(part) ? nil : translation(of: part)
        }
        if mark.kind == .reason, let text = translation(of: part) { return text }
        return keepsFindingsApart && hasFindings(part) ? nil : Array(pair.written(string(part), at: index).utf8)
    }

    /// Whether it is more than one text or a list of names, such as `n1, n2`.
    private func hasFindings(_ part: Range<Int>) -> Bool {
        let ends = sentence[part].split(separator: UInt8(ascii: " ")).dropLast().map(\.last)
        let commas = ends.count { $0 == UInt8(ascii: ",") }
        return ends.contains(UInt8(ascii: ";")) || commas > 0 && commas < ends.count
    }
}
