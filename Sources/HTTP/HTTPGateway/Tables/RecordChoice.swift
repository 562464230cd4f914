import Core
import Localization
import Records
import Reports

/// Which records a visitor has chosen, in which order, and where the page begins. All of it is in the page's address:
///
///     ?q=nguyen&f.commune=07201&ge.staff=10&sort=-licence_date&after=KEY&token=…&seen=50
struct RecordChoice: Equatable, Sendable {
    /// Records with one value of a counted field.
    struct Filter: Equatable, Sendable {
        let field: FieldDefinition
        /// The value in Kho's own notation; empty for null and for the empty text.
        let value: String

        static func text(of value: Value?) -> String { value?.text ?? "" }

        var term: String {
            value.isEmpty
                ? ColumnCondition.isEmpty(field) : "\(field.name) = \(TypedValue.literals(value, of: field.kind).first)"
        }
    }

    /// Where the search looks.
    enum Scope: Equatable, Sendable {
        /// For words anywhere in a row.
        case words
        case beginning(FieldDefinition)
        case keyPrefix

        /// The parameter `in`.
        func name(in dataset: BrowsedDataset) -> String {
            switch self {
            case .words: ""
            case .beginning(let field): field.name
            case .keyPrefix: dataset.published.keyName
            }
        }
    }

    /// What the form for a further condition has sent.
    struct Draft: Equatable, Sendable {
        var column = ""
        var comparison = ""
        var value = ""
    }

    struct Sort: Equatable, Sendable {
        let field: FieldDefinition
        /// The column as an order names it.
        let column: String
        let isDescending: Bool
    }

    /// What is searched for; empty for no search.
    var text = ""
    var searched: Scope = .words
    /// The search for the words of `text`; nil without one.
    var search: WordSearch?
    private(set) var conditions: [ColumnCondition] = []
    /// The condition that was refused; empty if none was.
    private(set) var draft = Draft()
    /// Why the draft or the search was refused. Such a choice is not sent to a node.
    private(set) var failure: ColumnCondition.Failure?
    /// The filters in the order of the fields, so that one choice has one address.
    private(set) var filters: [Filter] = []
    var sort: Sort?
    /// The last key of the page before.
    var after = ""
    /// The node's page token, where a key cannot say where to go on: in a sorted table, and after a search was stopped.
    var token: [UInt8] = []
    /// Records on the pages before. It only numbers the rows.
    var seen: UInt64 = 0

    /// All records from the first on.
    init() {}

    /// Parses a page's query. Returns nil if the parameters ask for what the dataset does not offer. A hidden field is
    /// an unknown one.
    init?(_ query: [RequestTarget.Parameter], of dataset: BrowsedDataset, in language: Language = .english) {
        for parameter in query {
            guard take(parameter.name, TextRules.normalised(parameter.value), dataset) else { return nil }
        }
        // A key is compared by its bytes, so the blanks inside it stay as they are.
        text =
            searched == .keyPrefix
            ? TypedValue.trimmed(text.shortened(toBytes: Limits.recordKeyBytes)) : TypedValue.searchText(text)
        guard after.utf8.count <= Limits.recordKeyBytes, sort == nil || after.isEmpty else { return nil }
        if !draft.column.isEmpty, !add(draft, typedIn: language, dataset) { return nil }
        if failure == nil { draft = Draft() }
        guard !text.isEmpty, searched != .keyPrefix else { return }
        if searched == .words { prepareSearch(in: dataset) }
        // Punctuation alone folds to nothing, with which every text begins.
        if searched == .words ? search == nil : Fold.text(text).isEmpty { failure = .noWord }
    }

    /// Makes `search` of the text, with these names of codes.
    mutating func prepareSearch(in dataset: BrowsedDataset, codes: [FieldID: WordSearch.Codes] = [:]) {
        search = WordSearch(text, in: dataset, codes: codes, beside: columnTerms)
    }

    private var columnTerms: [String] { filters.map(\.term) + conditions.map(\.filter) }

    /// Adds a condition, or sets `failure`. Returns false for what no form sends.
    private mutating func add(_ draft: Draft, typedIn language: Language?, _ dataset: BrowsedDataset) -> Bool {
        guard let column = dataset.compared.first(where: { $0.name == draft.column }),
            let comparison = ColumnCondition.Operator(rawValue: draft.comparison)
        else { return false }
        do throws(ColumnCondition.Failure) {
            let condition = try ColumnCondition(column, comparison, draft.value, typedIn: language)
            if conditions.contains(condition) { return true }
            if conditions.count < Limits.webConditions { conditions.append(condition) } else { failure = .tooMany }
        } catch { failure = error }
        return true
    }

    private mutating func take(_ name: String, _ value: String, _ dataset: BrowsedDataset) -> Bool {
        switch name {
        case "q": text = TypedValue.trimmed(value)
        case "in":
            guard !value.isEmpty else { break }
            searched = dataset.searched.first { $0.name == value }.map { Scope.beginning($0) } ?? .keyPrefix
            return searched != .keyPrefix || value == dataset.published.keyName
        case "column": draft.column = value
        case "op": draft.comparison = value
        case "value": draft.value = value
        case "sort":
            let isDescending = value.utf8.first == UInt8(ascii: "-")
            let name = String(decoding: value.utf8.dropFirst(isDescending ? 1 : 0), as: UTF8.self)
            guard let field = dataset.compared.first(where: { $0.name == name }), let column = dataset.order(by: field)
            else { return false }
            let isUsual: Bool = field.id == KeyColumn.id && column == field.name && !isDescending
            sort = isUsual ? nil : Sort(field: field, column: column, isDescending: isDescending)
        case "after": after = value
        case "token":
            let digits = Array(value.utf8)
            guard let bytes = Base64.decode(digits.span), bytes.count <= Limits.pageTokenBytes else { return false }
            token = bytes
        case "seen":
            guard let number = UInt32(value) else { return false }
            seen = UInt64(number)
        case _ where name.utf8.starts(with: "f.".utf8):
            let name = String(decoding: name.utf8.dropFirst(2), as: UTF8.self)
            guard let field = dataset.published.schema.field(named: name), value.utf8.count <= Limits.recordKeyBytes,
                field.kind.isCounted, value.isEmpty || (try? Value(text: value, kind: field.kind))?.text == value
            else { return false }
            set(field, to: dataset.current(value, in: field))
        default:
            let parts: [String] = name.split(separator: "." as Character, maxSplits: 1).map { String($0) }
            // Other sites add parameters of their own to links.
            guard parts.count == 2, ColumnCondition.Operator(rawValue: parts[0]) != nil else { break }
            return add(Draft(column: parts[1], comparison: parts[0], value: value), typedIn: nil, dataset)
        }
        return true
    }

    private mutating func set(_ field: FieldDefinition, to value: String?) {
        filters.removeAll { $0.field.id == field.id }
        if let value { filters.append(Filter(field: field, value: value)) }
        filters.sort { $0.field.id < $1.field.id }
    }

    // MARK: Other choices

    /// The same records from the first on.
    var firstPage: RecordChoice {
        var choice = self
        (choice.after, choice.token, choice.seen) = ("", [], 0)
        return choice
    }

    /// The first page with this value of a field; with any for nil.
    func filtering(_ field: FieldDefinition, by value: String?) -> RecordChoice {
        var choice = firstPage
        choice.set(field, to: value)
        return choice
    }

    /// The first page in this order; by key for nil.
    func sorted(_ sort: Sort?) -> RecordChoice {
        var choice = firstPage
        choice.sort = sort
        return choice
    }

    /// The same page in the order of an index or of the keys' bytes. Nil if there is none, or that is its order.
    func sortedByIndex(of dataset: BrowsedDataset) -> RecordChoice? {
        guard let sort else { return nil }
        let indexed: String? = sort.field.id == KeyColumn.id ? sort.field.name : dataset.indexedOrder(by: sort.field)
        guard let column = indexed, column != sort.column else { return nil }
        var choice = self
        choice.sort = Sort(field: sort.field, column: column, isDescending: sort.isDescending)
        return choice
    }

    /// The first page without the search.
    var withoutText: RecordChoice {
        var choice = firstPage
        choice.text = ""
        choice.search = nil
        return choice
    }

    /// The first page without this condition.
    func without(_ condition: ColumnCondition) -> RecordChoice {
        var choice = firstPage
        choice.conditions.removeAll { $0 == condition }
        return choice
    }

    /// The first page of the records that have the words of the search anywhere in the searched field. Nil unless the
    /// search is for that field's beginning.
    func byWords(_ dataset: BrowsedDataset) -> RecordChoice? {
        guard case .beginning(let field) = searched else { return nil }
        var choice = withoutText
        choice.searched = .words
        let words = Draft(column: field.name, comparison: ColumnCondition.Operator.hasWords.rawValue, value: text)
        guard choice.add(words, typedIn: nil, dataset), choice.failure == nil else { return nil }
        return choice
    }

    func value(of field: FieldDefinition) -> String? { filters.first { $0.field.id == field.id }?.value }

    /// Whether some records are left out.
    var isNarrowed: Bool { !text.isEmpty || !filters.isEmpty || !conditions.isEmpty }
    /// Whether the search has left out no field. Otherwise another try may get the names that it has lacked.
    var isSearchComplete: Bool { search?.incomplete.isEmpty ?? true }

    /// What the search for words may have missed, in the reader's language.
    func completeness(in words: Words) -> Completeness {
        Completeness(isSearchComplete ? [] : [.verbatim(words.incompleteSearch(search?.incomplete ?? []))])
    }
    var isFirstPage: Bool { after.isEmpty && token.isEmpty }
    /// Whether the choice is all records by key. Such a page costs as little as its rows, so crawlers may read it.
    var isPlain: Bool { !isNarrowed && sort == nil && token.isEmpty }

    // MARK: For the node

    /// The order as SCAN takes it; empty: by key.
    var order: String { sort.map { $0.column + ($0.isDescending ? " DESC" : "") } ?? "" }

    /// The filter as SCAN takes it.
    var condition: String {
        var terms: [String] = columnTerms
        if let search { terms.append(search.term) }
        if case .beginning(let field) = searched, !text.isEmpty {
            terms.append("fold(\(field.name)) STARTS WITH \(TypedValue.quoted(text))")
        }
        return terms.joined(separator: " AND ")
    }

    // MARK: For addresses

    /// The parameters that `init` reads. The position comes last: `robots.txt` tells plain pages by their first
    /// parameter.
    func parameters(of dataset: BrowsedDataset) -> [(name: String, value: String)] {
        var all: [(name: String, value: String)] = []
        let scope: String = searched.name(in: dataset)
        if !text.isEmpty { all.append(("q", text)) }
        if !text.isEmpty, !scope.isEmpty { all.append(("in", scope)) }
        all += filters.map { ("f." + $0.field.name, $0.value) }
        all += conditions.map(\.parameter)
        if let sort { all.append(("sort", (sort.isDescending ? "-" : "") + sort.field.name)) }
        if !token.isEmpty { all.append(("token", Base64.encodeURL(token))) }
        if !after.isEmpty { all.append(("after", after)) }
        if seen > 0 { all.append(("seen", "\(seen)")) }
        return all
    }

    /// The parameters by which `/v1` selects the same records, in the same order.
    var apiParameters: [(name: String, value: String)] {
        [("where", condition), ("prefix", searched == .keyPrefix ? text : ""), ("order", order)]
            .filter { !$0.1.isEmpty }
    }
}

extension [(name: String, value: String)] {
    /// The query string with its question mark; empty without parameters.
    var query: String { isEmpty ? "" : "?" + map { "\($0.name)=\($0.value.percentEncoded)" }.joined(separator: "&") }
}
