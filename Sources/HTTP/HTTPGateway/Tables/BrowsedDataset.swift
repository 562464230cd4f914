import Core
import Records

/// A dataset with what its pages can offer: which fields are searched, filtered and sorted.
struct BrowsedDataset: Sendable {
    let published: PublishedDataset
    /// The code lists of its fields, as far as the reader sees them.
    let codeLists: [FieldID: PublishedDataset]
    /// The node knows `fold` and groups. Nodes before release 0.4.0 do not.
    let canOrderAndGroup: Bool
    /// The node has `Feature.questions`: words, the key in filters, orders without an index, and groups of any text.
    let hasQuestions: Bool
    /// The node has `Feature.alphabet`.
    let hasAlphabet: Bool
    /// The node has `Feature.wideSearch`. Others look for words in `Limits.filterWordColumns` columns.
    var hasWideSearch: Bool = true

    init(
        _ dataset: PublishedDataset, of catalogue: OpenCatalogue, canOrderAndGroup: Bool = true,
        hasQuestions: Bool = true, hasAlphabet: Bool = true
    ) {
        published = dataset
        self.canOrderAndGroup = canOrderAndGroup
        self.hasQuestions = canOrderAndGroup && hasQuestions
        self.hasAlphabet = canOrderAndGroup && hasQuestions && hasAlphabet
        codeLists = dataset.schema.fields.reduce(into: [:]) { lists, field in
            lists[field.id] = field.codeList.flatMap { id in catalogue.datasets.first { $0.id == id } }
        }
    }

    var fields: [FieldDefinition] { published.schema.fields }

    /// The address of its page without base and language.
    var path: String { "/datasets/\(published.code)" }

    /// The key as a column of filters and orders.
    var key: FieldDefinition {
        FieldDefinition(
            id: KeyColumn.id, name: KeyColumn.name(published.keyName, beside: published.schema),
            title: published.shownKeyTitle, kind: .string, scale: 0, sensitivity: .public)
    }

    /// The columns that a condition or an order can name.
    var compared: [FieldDefinition] { hasQuestions ? fields + [key] : fields }

    /// The comparisons that the node knows.
    var operators: [ColumnCondition.Operator] {
        ColumnCondition.Operator.allCases.filter { canOrderAndGroup && (hasQuestions || !$0.takesWords) }
    }

    /// The fields in which the search looks for words, names first: a limit leaves out the last ones. Where columns are
    /// scarce, codes are found through their lists alone.
    var worded: [FieldDefinition] {
        let texts = searched
        func isName(_ field: FieldDefinition) -> Bool {
            field.id == texts.first?.id || field.name.hasPrefix("ten_") || field.name.hasSuffix("_name")
        }
        let codes = hasWideSearch ? fields.filter { codeLists[$0.id] != nil } : []
        return texts.filter(isName) + texts.filter { !isName($0) } + codes
    }

    /// The fields in which the search does not look.
    var unsearched: [FieldDefinition] { fields.filter { $0.kind != .string && $0.kind != .int64 } }

    var mayCount: Bool { published.actions.contains(.count) }

    /// The fields by which pages may count. A count by personal data would be logged, or refused.
    private var grouped: [FieldDefinition] { mayCount ? fields.filter { $0.sensitivity < .personal } : [] }

    /// The fields whose values are counted on request.
    var counted: [FieldDefinition] { hasQuestions ? grouped.filter(\.kind.isCounted) : filtered }

    /// The fields whose values are always counted and offered as filters.
    var filtered: [FieldDefinition] {
        canOrderAndGroup ? grouped.filter { $0.kind == .bool || codeLists[$0.id] != nil } : []
    }

    /// The text fields that can be searched, first the one that most people mean.
    var searched: [FieldDefinition] {
        guard canOrderAndGroup else { return [] }
        let texts = fields.filter { $0.kind == .string && codeLists[$0.id] == nil }
        let first =
            texts.first { published.orders.contains(Column($0.id, isFolded: true).text($0.name)) }
            ?? texts.first { ["name", "ten"].contains($0.name) }
        return texts.filter { $0.id == first?.id } + texts.filter { $0.id != first?.id }
    }

    /// The column by which an index sorts this field; nil without one. Folded text comes nearest to the alphabet.
    func indexedOrder(by field: FieldDefinition) -> String? {
        guard canOrderAndGroup else { return nil }
        return [Column(field.id, isFolded: true).text(field.name), field.name].first(where: published.orders.contains)
    }

    /// The column by which the node can sort this field, at least in a small dataset.
    func order(by field: FieldDefinition) -> String? {
        let mayBeSmall: Bool = (published.figures?.records ?? 0) <= Limits.webSmallRecords
        if hasAlphabet, mayBeSmall, field.kind == .string, field.codeList == nil {
            return WrittenOrder.alphabetical(field.name)
        }
        if let indexed = indexedOrder(by: field) { return indexed }
        guard hasQuestions, field.kind != .bytes, field.kind != .list else { return nil }
        return field.kind == .string && field.id != KeyColumn.id ? "fold(\(field.name))" : field.name
    }
}

extension ValueKind {
    /// Whether a count can group by a field of this kind.
    var isCounted: Bool { self == .bool || self == .string || self == .int64 || self == .date }
}

extension PublishedDataset {
    var shownKeyTitle: String { keyTitle ?? keyName }
}

extension FieldDefinition {
    var shownTitle: String { title.isEmpty ? name : title }
}

/// The names of the codes on one page.
struct CodeNames: Sendable {
    /// The names by code list, then by code.
    var lists: [DatasetID: [String: String]] = [:]

    func name(of code: String, in field: FieldDefinition) -> String? { field.codeList.flatMap { lists[$0]?[code] } }
}
