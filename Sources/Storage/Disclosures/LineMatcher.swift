import Core
import JSON
import Records

/// Decides which lines a query finds, and what is shown of them.
struct LineMatcher {
    private let query: LogQuery
    private let showsAll: Bool
    /// The spellings of each: as typed, and in NFC.
    private let persons: [[UInt8]]
    private let keys: [[UInt8]]
    /// The folded words of each.
    private let personWords: Set<String>
    private let keyWords: Set<String>
    /// A line that is found contains one pattern of each group, unless its filter folds.
    private let groups: [[BytePattern]]
    /// It has, for each group, all terms of one of its lists.
    private let terms: [[[Term]]]

    /// - Parameter showsAll: false hides every key, number and filter value but those of the query.
    init(_ query: LogQuery, showsAll: Bool) {
        func spellings(_ text: String?) -> [[UInt8]] {
            guard let text else { return [] }
            let (typed, composed) = (Array(text.utf8), Array(TextRules.normalised(text).utf8))
            return typed == composed ? [typed] : [composed, typed]
        }
        (self.query, self.showsAll) = (query, showsAll)
        (persons, keys) = (spellings(query.person.map(LogQuery.bare)), spellings(query.key.map(LogQuery.bare)))
        personWords = Set(SearchWords.split(query.person ?? ""))
        keyWords = Set(SearchWords.split(query.key ?? ""))
        let codes = [query.id.map { Hex.encode($0) }, query.agreement, query.consumer, query.dataset]
        let folded: [[[Term]]] = [personWords, keyWords].map { $0.isEmpty ? [] : [$0.map { Term($0.utf8) }] }
        terms = zip([persons, keys] + codes.map(spellings), folded + codes.map { _ in [] })
            .filter { !$0.0.isEmpty }.map { $0.map(Term.all) + $1 }
        groups = ([persons, keys] + codes.map(spellings)).filter { !$0.isEmpty }.map { group in
            group.map { text in
                var quoted: [UInt8] = []
                text.withUnsafeBytes { JSONEscaping.audit.quote($0, into: &quoted) }
                return BytePattern(Array(quoted.dropFirst().dropLast()))
            }
        }
    }

    /// For each block, false if no line of it can be found by its own text; nil if the summary is damaged.
    func blocks(in summary: FileSummary) -> [Bool]? {
        var known: [(term: Term, blocks: [Bool])] = []
        for term in terms.joined().joined() where !known.contains(where: { $0.term == term }) {
            guard let blocks = summary.blocks(with: term) else { return nil }
            known.append((term, blocks))
        }
        return summary.contents.blocks.indices.map { block in
            terms.allSatisfy { group in
                group.contains { $0.allSatisfy { term in known.contains { $0.term == term && $0.blocks[block] } } }
            }
        }
    }

    /// False if the line cannot be one that is found. Much cheaper than parsing it.
    func mayMatch(_ bytes: UnsafeRawBufferPointer) -> Bool {
        if groups.allSatisfy({ group in group.contains { $0.occurs(in: bytes) } }) { return true }
        guard !(personWords.isEmpty && keyWords.isEmpty), let start = Self.filterMember.end(in: bytes) else {
            return false
        }
        return Self.mayFold(UnsafeRawBufferPointer(rebasing: bytes[start...]))
    }

    /// False if `isUnnamedRead` is, and much cheaper than parsing.
    func mayBeUnnamedRead(_ bytes: UnsafeRawBufferPointer) -> Bool {
        Self.readEvent.occursInOpening(of: bytes) && !Self.personsMember.occurs(in: bytes)
    }

    /// Whether the line shows records without their persons, and meets the rest of the query.
    func isUnnamedRead(_ line: DisclosureLine) -> Bool {
        line.event == .read && !line.isNotFound && line.persons.isEmpty && isSelected(line)
            && line.keys.texts.contains { Self.has(keys, [$0], at: 0) }
    }

    private static let readEvent: BytePattern = BytePattern(Array(#""event":"read"#.utf8))
    private static let personsMember: BytePattern = BytePattern(Array(#","persons":["#.utf8))
    private static let filterMember: BytePattern = BytePattern(Array(#""filter":""#.utf8))

    /// Whether the text has `fold` or `word`, in either case.
    static func mayFold(_ text: some Sequence<UInt8>) -> Bool {
        let (fold, word): (UInt32, UInt32) = (0x666F_6C64, 0x776F_7264)
        var last: UInt32 = 0
        return text.contains { byte in
            last = last << 8 | UInt32(byte | 0x20)
            return last == fold || last == word
        }
    }

    /// Whether the line meets the parts of the query other than person and key.
    private func isSelected(_ line: DisclosureLine) -> Bool {
        query.days.contains(LocalDay(at: line.time)) && query.dataset.map({ $0 == line.dataset }) != false
            && query.id.map({ $0 == line.id }) != false && isOfConsumer(line.principal)
            && query.agreement.map((line.agreements + line.agreements.map(DisclosureLine.agreement(in:))).contains)
                != false
    }

    /// What is shown of one of a line's `parts`; nil if it is not found.
    func row(of line: DisclosureLine) -> Document? {
        guard line.event != .counts, line.event != .dropped, isSelected(line) else { return nil }
        let (lineKeys, linePersons) = (line.keys.texts, line.persons.texts)
        var positions = Array(0..<max(lineKeys.count, linePersons.count))
        // The keys of a dataset that names no person may be people's numbers all the same.
        let numbers = linePersons.isEmpty ? lineKeys : linePersons
        positions.removeAll { !Self.has(persons, numbers, at: $0) || !Self.has(keys, lineKeys, at: $0) }
        func isNamed(_ spellings: [[UInt8]], _ words: Set<String>) -> Bool {
            guard !spellings.isEmpty else { return true }
            return line.event == .asked
                && (Self.names(spellings, in: line.selection) || Self.names(folded: words, in: line.selection))
        }
        guard !positions.isEmpty || isNamed(persons, personWords) && isNamed(keys, keyWords) else { return nil }
        func shown(_ texts: [String?], isAsked: Bool) -> Document {
            guard showsAll || isAsked else { return .null }
            return .array(positions.filter { $0 < texts.count }.map { texts[$0].map(Document.string) ?? .null })
        }
        return Self.row(
            of: line, selection: selection(of: line), keys: shown(lineKeys, isAsked: !keys.isEmpty),
            persons: shown(linePersons, isAsked: !persons.isEmpty))
    }

    private func isOfConsumer(_ principal: String) -> Bool {
        guard let consumer = query.consumer else { return true }
        let slash = UInt8(ascii: "/")
        let path = Array(principal.utf8.drop { $0 != slash }.dropFirst()) + [slash]
        return path.starts(with: Array(consumer.utf8) + [slash])
    }

    /// Whether the text at the index is one of the spellings; true if there are none.
    private static func has(_ spellings: [[UInt8]], _ texts: [String?], at position: Int) -> Bool {
        guard !spellings.isEmpty else { return true }
        guard position < texts.count, let text = texts[position] else { return false }
        return spellings.contains { $0.elementsEqual(LogQuery.bare(text).utf8) }
    }

    /// Whether a value has the text as a whole word. A part would let a search guess a number digit by digit.
    private static func names(_ spellings: [[UInt8]], in selection: [DisclosureLine.Criterion]) -> Bool {
        func isOfWord(_ byte: UInt8) -> Bool {
            byte >= 0x80 || (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20)
        }
        return selection.contains { part in
            guard !part.namesNobody else { return false }
            let value = Array(part.value.utf8)
            return spellings.contains { text in
                value.indices.contains { start in
                    let end = start + text.count
                    return value[start...].starts(with: text) && (start == 0 || !isOfWord(value[start - 1]))
                        && (end == value.count || !isOfWord(value[end]))
                }
            }
        }
    }

    /// Whether a filter that folds has all of the words in one literal.
    private static func names(folded words: Set<String>, in selection: [DisclosureLine.Criterion]) -> Bool {
        !words.isEmpty && foldedLiterals(in: selection).contains(where: words.isSubset)
    }

    /// The folded words of each literal of a filter that folds.
    static func foldedLiterals(in selection: [DisclosureLine.Criterion]) -> [[String]] {
        guard let filter = selection.first(where: { $0.name == "filter" })?.value.utf8, mayFold(filter) else {
            return []
        }
        return filter.split(separator: UInt8(ascii: "'")).map { SearchWords.split(String(decoding: $0, as: UTF8.self)) }
    }

    private func selection(of line: DisclosureLine) -> Document {
        guard !line.selection.isEmpty else { return .null }
        return .object(
            line.selection.map { part in
                let isShown =
                    showsAll || line.event != .asked || part.namesNobody
                    || (persons + keys).contains(Array(part.value.utf8))
                return .init(part.name, isShown ? .string(part.value) : .null)
            })
    }

    private static func row(
        of line: DisclosureLine, selection: Document, keys: Document, persons: Document
    ) -> Document {
        func text(_ value: String) -> Document { value.isEmpty ? .null : .string(value) }
        func list(_ values: [String]) -> Document { .array(values.map(Document.string)) }
        let count = Int64(line.event == .asked ? 0 : line.keys.count)
        return .object([
            .init("time", .string(TimestampText.write(line.time, alwaysInMilliseconds: true))),
            .init("node", text(line.node)), .init("event", text(line.event.rawValue)),
            .init("id", text(line.id == 0 ? "" : Hex.encode(line.id))),
            .init("index", line.index == 0 ? .null : .int(Int64(clamping: line.index))),
            .init("principal", text(line.principal)), .init("gateway", text(line.gateway)),
            .init("dataset", text(line.dataset)), .init("operation", text(line.operation)),
            .init("right", list(line.right)), .init("fields", list(line.fields)), .init("purpose", text(line.purpose)),
            .init("case", text(line.caseNumber)), .init("endUser", text(line.endUser)),
            .init("signed", list(line.signed)), .init("selection", selection),
            .init("records", .int(line.isNotFound ? 0 : count)),
            .init("keysNotFound", .int(line.isNotFound ? count : 0)), .init("keys", keys), .init("persons", persons),
            .init("stated", .bool(!line.purpose.isEmpty && !line.isUnstated)),
        ])
    }
}

/// Finds bytes by Horspool's method. (`memmem` is a GNU extension that Swift does not import from every glibc.)
struct BytePattern {
    private let bytes: [UInt8]
    /// How far the window moves, by its last byte.
    private var shifts: [Int]

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        shifts = [Int](repeating: bytes.count, count: 256)
        for (position, byte) in bytes.dropLast().enumerated() { shifts[Int(byte)] = bytes.count - 1 - position }
    }

    /// For a line's event, before which only the time and the node's name come.
    func occursInOpening(of line: UnsafeRawBufferPointer) -> Bool {
        occurs(in: UnsafeRawBufferPointer(rebasing: line.prefix(Limits.nameBytes + 64)))
    }

    func occurs(in text: UnsafeRawBufferPointer) -> Bool { end(in: text) != nil }

    /// The offset after the first occurrence.
    func end(in text: UnsafeRawBufferPointer) -> Int? {
        guard let last = bytes.last else { return 0 }
        var end = bytes.count
        while end <= text.count {
            let byte = text[end - 1]
            if byte == last, text[end - bytes.count..<end].elementsEqual(bytes) { return end }
            end += shifts[Int(byte)]
        }
        return nil
    }
}

extension DisclosureLine.Criterion {
    fileprivate var namesNobody: Bool {
        [DisclosureLine.unchangedCriterion, DisclosureLine.loadCriterion, DisclosureLine.answerCriterion].contains(name)
    }
}
