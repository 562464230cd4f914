import Core
import Localization
import Records

/// A visitor's search as a term of a filter. Each word is in a text of the row, in the name of one of its codes, or is
/// one of its whole numbers:
///
///     (ten, xa, ma) CONTAINS WORDS 'mam non' AND (xa IN ('07201') OR (ten, xa, ma) CONTAINS WORDS 'tan yen')
///
/// The node thus does all the reading, and counts, orders and files select the same records as the table. A term that
/// exceeds the limits of a filter is simplified until it fits. It then finds fewer records, but never wrong ones.
struct WordSearch: Equatable, Sendable {
    /// The codes that one field may have.
    struct Codes: Sendable {
        /// The names of each code, as one text.
        var names: [String: String] = [:]
        var isComplete: Bool = false
    }

    /// Words that are all in a row's texts, unless the row has one of these values.
    private struct Group {
        var words: [String]
        /// The literals by the field's name. No set is empty.
        var values: [String: Set<String>] = [:]

        var size: Int { values.values.reduce(0) { $0 + $1.count } }

        /// The words of both, with the values that have all of them.
        func joined(with other: Group) -> Group {
            var both = Group(words: words + other.words)
            for (field, literals) in values {
                let common = literals.intersection(other.values[field] ?? [])
                if !common.isEmpty { both.values[field] = common }
            }
            return both
        }
    }

    let term: String
    /// The fields that a limit, or a code list that could not be read, has kept from being searched completely.
    let incomplete: [FieldDefinition]
    /// Whether the text has more than the `Limits.filterWords` words that are searched.
    let isShortened: Bool

    /// Returns nil for a text without a word.
    ///
    /// - Parameters:
    ///   - codes: those of the fields in `dataset.codeLists`.
    ///   - others: the other terms of the filter.
    init?(_ text: String, in dataset: BrowsedDataset, codes: [FieldID: Codes], beside others: [String]) {
        let words = Self.words(of: text)
        guard !words.isEmpty else { return nil }
        var groups = Self.groups(of: Array(words.prefix(Limits.filterWords)), dataset, codes)
        Self.addAmounts(in: text, to: &groups, dataset)
        var texts = dataset.worded
        var missed = Set(dataset.fields.filter { codes[$0.id]?.isComplete == false }.map(\.name))
        func fittingTerm() -> String? {
            let columns = (texts + [dataset.key]).map(\.name)
            let distinct = Self.distinct(groups)
            guard distinct.allSatisfy({ $0.size <= Limits.webSearchedValues }) else { return nil }
            let term = distinct.map { Self.term(of: $0, in: columns) }.joined(separator: " AND ")
            return Self.fits(term, beside: others, dataset) ? term : nil
        }
        var fitting = fittingTerm()
        while fitting == nil {
            if let fields = Self.simplify(&groups) {
                missed.formUnion(fields)
            } else if texts.popLast() == nil {
                break
            }
            fitting = fittingTerm()
        }
        missed.formUnion(dataset.worded.dropFirst(texts.count).map(\.name))
        term = fitting ?? Self.term(of: Group(words: groups.flatMap(\.words)), in: [dataset.key.name])
        incomplete = dataset.fields.filter { missed.contains($0.name) }
        isShortened = words.count > Limits.filterWords
    }

    /// The folded words. A cell that was copied from the table may end with a part of a word and an ellipsis.
    private static func words(of text: String) -> [String] {
        let isCutCell = text.utf8.count > Limits.webCellBytes / 2 && text.unicodeScalars.last == "…"
        return SearchWords.split(isCutCell ? TypedValue.withoutLastWord(text) : text)
    }

    /// One group for each word, in the order of the text.
    private static func groups(of words: [String], _ dataset: BrowsedDataset, _ codes: [FieldID: Codes]) -> [Group] {
        var groups = words.map { Group(words: [$0]) }
        for field in dataset.fields {
            for (code, name) in codes[field.id]?.names ?? [:] {
                for word in SearchWords.split("\(code) \(name)") {
                    guard let index = words.firstIndex(of: word) else { continue }
                    groups[index].values[field.name, default: []].insert(TypedValue.quoted(code))
                }
            }
            guard field.kind == .int64 else { continue }
            for (index, word) in words.enumerated() {
                // Folding has removed the sign.
                guard let number = Int64(word), "\(number)" == word else { continue }
                groups[index].values[field.name] = ["\(number)", "\(-number)"]
            }
        }
        return groups
    }

    /// A table shows 12500 as `12.500` or `12,500`, so a row with that number has the words `12` and `500`.
    private static func addAmounts(in text: String, to groups: inout [Group], _ dataset: BrowsedDataset) {
        for part in text.split(whereSeparator: \.isWhitespace).map(String.init) {
            let numbers = Language.allCases.compactMap { Readable.ungrouped(part, in: $0).flatMap { Int64($0) } }
            guard let number = numbers.first else { continue }
            let words = SearchWords.split(part)
            for index in groups.indices where words.contains(groups[index].words[0]) {
                for field in dataset.fields where field.kind == .int64 {
                    groups[index].values[field.name, default: []].insert("\(number)")
                }
            }
        }
    }

    /// Joins the groups that have the same values, which loses nothing. The cheapest comes first, so that the node
    /// compares few records with a long list.
    private static func distinct(_ groups: [Group]) -> [Group] {
        var distinct: [Group] = []
        for group in groups {
            if let index = distinct.firstIndex(where: { $0.values == group.values }) {
                distinct[index].words += group.words
            } else {
                distinct.append(group)
            }
        }
        return distinct.sorted { $0.size < $1.size }
    }

    /// Makes the term shorter, and returns the fields that may lose matches by it; nil if no group has values.
    ///
    /// People type a name as a phrase. So neighbours that share a name are joined first: "xã" is in the names of
    /// thousands of codes, and "xã tân yên" in those of a few. After that the shortest phrase loses its values.
    private static func simplify(_ groups: inout [Group]) -> [String]? {
        let pairs = groups.indices.dropFirst().map { (second: $0, both: groups[$0 - 1].joined(with: groups[$0])) }
        func saving(_ second: Int, _ both: Group) -> Int { groups[second - 1].size + groups[second].size - both.size }
        let shared = pairs.filter { $0.both.size > 0 }
        if let (second, both) = shared.max(by: { saving($0.second, $0.both) < saving($1.second, $1.both) }) {
            let fields = [groups[second - 1], groups[second]].flatMap { group in
                group.values.keys.filter { group.values[$0] != both.values[$0] }
            }
            groups.replaceSubrange((second - 1)...second, with: [both])
            return fields
        }
        func rank(_ index: Int) -> (Int, Int) { (groups[index].words.count, -groups[index].size) }
        guard let index = groups.indices.filter({ groups[$0].size > 0 }).min(by: { rank($0) < rank($1) }) else {
            return nil
        }
        let fields = Array(groups[index].values.keys)
        groups[index].values = [:]
        return fields
    }

    private static func term(of group: Group, in columns: [String]) -> String {
        var parts: [String] = []
        for (field, literals) in group.values.sorted(by: { $0.key < $1.key }) {
            let sorted = literals.sorted()
            for start in stride(from: 0, to: sorted.count, by: Limits.conditionValues) {
                parts.append("\(field) IN (\(sorted[start...].prefix(Limits.conditionValues).joined(separator: ",")))")
            }
        }
        let list = columns.count == 1 ? columns[0] : "(\(columns.joined(separator: ", ")))"
        parts.append("\(list) CONTAINS WORDS \(TypedValue.quoted(group.words.joined(separator: " ")))")
        return parts.count == 1 ? parts[0] : "(\(parts.joined(separator: " OR ")))"
    }

    /// Whether a node takes the filter, and the address of a file can hold it.
    private static func fits(_ term: String, beside others: [String], _ dataset: BrowsedDataset) -> Bool {
        let filter = (others + [term]).joined(separator: " AND ")
        // Conditions can fill an address alone. A short search is not given up for them.
        let isShort = term.percentEncoded.utf8.count <= Limits.webFilterAddressBytes / 4
        guard isShort || filter.percentEncoded.utf8.count <= Limits.webFilterAddressBytes else { return false }
        let columns = dataset.compared
        return (try? Condition.parse(filter: filter, resolve: { name in columns.first { $0.name == name } })) != nil
    }
}
