import Core
import KhoClient
import Records

/// Which records a visitor has chosen, in which order, and where the page begins. All of it is in the page's address:
///
///     ?q=nguyen&in=name&f.commune=07201&sort=-licence_date&after=KEY&token=…&seen=50
struct RecordChoice: Equatable, Sendable {
    /// Records with one value of a truth value or a code.
    struct Filter: Equatable, Sendable {
        let field: FieldDefinition
        /// `true`, `false` or a code; empty for null.
        let value: String

        static func text(of value: Value?) -> String {
            switch value {
            case .bool(let flag)?: "\(flag)"
            case .string(let code)?: code
            default: ""
            }
        }
    }

    struct Sort: Equatable, Sendable {
        let field: FieldDefinition
        /// The column as the dataset's summary names it.
        let column: String
        let isDescending: Bool
    }

    /// What the searched field begins with; empty for no search.
    var text = ""
    /// The searched field; nil for the key.
    var searched: FieldDefinition?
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
    init(of dataset: BrowsedDataset) { searched = dataset.searched.first }

    /// Parses a page's query. Returns nil if the parameters ask for what the dataset does not offer. A hidden field is
    /// an unknown one.
    init?(_ query: [RequestTarget.Parameter], of dataset: BrowsedDataset) {
        self.init(of: dataset)
        for parameter in query {
            guard take(parameter.name, TextRules.normalised(parameter.value), dataset) else { return nil }
        }
        let textBytes = searched == nil ? Limits.recordKeyBytes : Limits.webQuestionBytes
        guard text.utf8.count <= textBytes, after.utf8.count <= Limits.recordKeyBytes, sort == nil || after.isEmpty
        else { return nil }
    }

    private mutating func take(_ name: String, _ value: String, _ dataset: BrowsedDataset) -> Bool {
        switch name {
        case "q":
            let typed = value.utf8.drop { $0 == 0x20 }.reversed().drop { $0 == 0x20 }.reversed()
            text = String(decoding: Array(typed), as: UTF8.self)
        case "in":
            searched = dataset.searched.first { $0.name == value }
            return searched != nil || value == dataset.published.keyName
        case "sort":
            let isDescending = value.utf8.first == UInt8(ascii: "-")
            let name = String(decoding: value.utf8.dropFirst(isDescending ? 1 : 0), as: UTF8.self)
            guard let field = dataset.published.schema.field(named: name), let column = dataset.order(by: field)
            else { return false }
            sort = Sort(field: field, column: column, isDescending: isDescending)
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
                field.kind == .bool ? value.isEmpty || Bool(value) != nil : field.codeList != nil
            else { return false }
            set(field, to: value)
        // Other sites add parameters of their own to links.
        default: break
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

    /// The first page without the search.
    var withoutText: RecordChoice {
        var choice = firstPage
        choice.text = ""
        return choice
    }

    func value(of field: FieldDefinition) -> String? { filters.first { $0.field.id == field.id }?.value }

    /// Whether some records are left out.
    var isNarrowed: Bool { !text.isEmpty || !filters.isEmpty }
    var isFirstPage: Bool { after.isEmpty && token.isEmpty }
    /// Whether the choice is all records by key. Such a page costs as little as its rows, so crawlers may read it.
    var isPlain: Bool { !isNarrowed && sort == nil && token.isEmpty }

    // MARK: For the node

    var selection: Selection {
        var query = PageQuery()
        (query.condition, query.prefix, query.after) = (condition, searched == nil ? text : "", after)
        return query.selection
    }

    /// The order as SCAN takes it; empty: by key.
    var order: String { sort.map { $0.column + ($0.isDescending ? " DESC" : "") } ?? "" }

    private var condition: String {
        var terms = filters.map { filter in
            let literal = filter.field.kind == .bool ? filter.value.uppercased() : Self.literal(filter.value)
            return filter.field.name + (filter.value.isEmpty ? " IS NULL" : " = " + literal)
        }
        if let searched, !text.isEmpty { terms.append("fold(\(searched.name)) STARTS WITH " + Self.literal(text)) }
        return terms.joined(separator: " AND ")
    }

    /// Quotes a text for a filter. Works on bytes: a quotation mark with a combining mark after it is one `Character`,
    /// and still ends a literal.
    private static func literal(_ text: String) -> String {
        let quote = UInt8(ascii: "'")
        return String(decoding: [quote] + text.utf8.flatMap { $0 == quote ? [$0, $0] : [$0] } + [quote], as: UTF8.self)
    }

    // MARK: For addresses

    /// The parameters that `init` reads. The position comes last: `robots.txt` tells plain pages by their first
    /// parameter.
    func parameters(of dataset: BrowsedDataset) -> [(name: String, value: String)] {
        var all: [(name: String, value: String)] = []
        if !text.isEmpty { all += [("q", text), ("in", searched?.name ?? dataset.published.keyName)] }
        all += filters.map { ("f." + $0.field.name, $0.value) }
        if let sort { all.append(("sort", (sort.isDescending ? "-" : "") + sort.field.name)) }
        if !token.isEmpty { all.append(("token", Base64.encodeURL(token))) }
        if !after.isEmpty { all.append(("after", after)) }
        if seen > 0 { all.append(("seen", "\(seen)")) }
        return all
    }

    /// The parameters by which `/v1` selects the same records.
    var apiParameters: [(name: String, value: String)] {
        [("where", condition), ("prefix", searched == nil ? text : "")].filter { !$0.1.isEmpty }
    }
}

extension [(name: String, value: String)] {
    /// The query string with its question mark; empty without parameters.
    var query: String { isEmpty ? "" : "?" + map { "\($0.name)=\($0.value.percentEncoded)" }.joined(separator: "&") }
}
