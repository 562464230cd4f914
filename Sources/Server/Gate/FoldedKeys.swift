import Core
import Records

/// The keys that a filter may mean by `fold(key)` or by words in the key. Keys are not stored in folded order, so only
/// likely spellings of its literals are looked up.
struct FoldedKeys {
    /// Holds for a record whose key one of those terms names.
    let condition: Condition
    /// Each literal as it was typed, in capitals, in small letters and folded. At most `Limits.subjectSpellings`.
    let spellings: [[UInt8]]

    /// Returns nil unless the filter has such a term.
    init?(_ filter: Condition, text: String) {
        let terms: [Condition.Node] = Self.terms(in: filter.root)
        guard !terms.isEmpty else { return nil }
        condition = Condition(.or(terms))
        // The parsed literals are folded already. What lies between two literals does no harm.
        let all: [[UInt8]] = text.utf8.split(separator: UInt8(ascii: "'")).flatMap { part -> [[UInt8]] in
            let typed: String = TextRules.normalised(String(decoding: part, as: UTF8.self))
            return [typed, typed.uppercased(), typed.lowercased(), Fold.text(typed)].map { Array($0.utf8) }
        }
        var seen: Set<[UInt8]> = []
        let valid: [[UInt8]] = all.filter { (1...Limits.recordKeyBytes).contains($0.count) && seen.insert($0).inserted }
        spellings = Array(valid.prefix(Limits.subjectSpellings))
    }

    /// A comparison tells of the key at its bound, so each becomes an equality.
    private static func terms(in node: Condition.Node) -> [Condition.Node] {
        switch node {
        case let .key(.folded(.compare(key, _, value), folding)): [.key(.folded(.compare(key, .equal, value), folding))]
        case .key(.folded): [node]
        case let .words(columns, words) where columns.contains(KeyColumn.id): [.words([KeyColumn.id], words)]
        case let .and(nodes), let .or(nodes): nodes.flatMap(terms)
        case let .not(inner): terms(in: inner)
        default: []
        }
    }
}
