import Core
import Records

/// A dataset with what its pages can offer: which fields are searched, filtered and sorted.
struct BrowsedDataset: Sendable {
    let published: PublishedDataset
    /// The code lists of its fields, as far as the reader sees them.
    let codeLists: [FieldID: PublishedDataset]

    init(_ dataset: PublishedDataset, of catalogue: OpenCatalogue) {
        published = dataset
        codeLists = dataset.schema.fields.reduce(into: [:]) { lists, field in
            lists[field.id] = field.codeList.flatMap { id in catalogue.datasets.first { $0.id == id } }
        }
    }

    var fields: [FieldDefinition] { published.schema.fields }

    /// The value that a filter counts this one as: the successor of a retired code, and otherwise itself.
    func current(_ value: String, in field: FieldDefinition) -> String {
        codeLists[field.id]?.successors.current(of: value) ?? value
    }

    /// The address of its page without base and language.
    var path: String { "/datasets/\(published.code)" }

    /// The key as a column of filters and orders.
    var key: FieldDefinition {
        FieldDefinition(
            id: KeyColumn.id, name: KeyColumn.name(published.keyName, beside: published.schema),
            title: published.shownKeyTitle, kind: .string, scale: 0, sensitivity: .public)
    }

    /// The columns that a condition or an order can name.
    var compared: [FieldDefinition] { fields + [key] }

    /// The fields in which the search looks for words, names first: a limit leaves out the last ones.
    var worded: [FieldDefinition] {
        let texts = searched
        func isName(_ field: FieldDefinition) -> Bool {
            field.id == texts.first?.id || field.name.hasPrefix("ten_") || field.name.hasSuffix("_name")
        }
        let codes = fields.filter { codeLists[$0.id] != nil }
        return texts.filter(isName) + texts.filter { !isName($0) } + codes
    }

    /// The fields in which the search does not look.
    var unsearched: [FieldDefinition] { fields.filter { $0.kind != .string && $0.kind != .int64 } }

    var mayCount: Bool { published.actions.contains(.count) }

    /// The fields by which pages may count. A count by personal data would be logged, or refused.
    private var grouped: [FieldDefinition] { mayCount ? fields.filter { $0.sensitivity < .personal } : [] }

    /// The fields whose values are counted on request.
    var counted: [FieldDefinition] { grouped.filter(\.kind.isCounted) }

    /// The fields whose values are always counted and offered as filters.
    var filtered: [FieldDefinition] { grouped.filter { $0.kind == .bool || codeLists[$0.id] != nil } }

    /// The text fields that can be searched, first the one that most people mean.
    var searched: [FieldDefinition] {
        let texts = fields.filter { $0.kind == .string && codeLists[$0.id] == nil }
        let first =
            texts.first { published.orders.contains(Column($0.id, isFolded: true).text($0.name)) }
            ?? texts.first { ["name", "ten"].contains($0.name) }
        return texts.filter { $0.id == first?.id } + texts.filter { $0.id != first?.id }
    }

    /// The column by which an index sorts this field; nil without one. Folded text comes nearest to the alphabet.
    func indexedOrder(by field: FieldDefinition) -> String? {
        [Column(field.id, isFolded: true).text(field.name), field.name].first(where: published.orders.contains)
    }

    /// The column by which the node can sort this field, at least in a small dataset.
    func order(by field: FieldDefinition) -> String? {
        let mayBeSmall: Bool = (published.figures?.records ?? 0) <= Limits.webSmallRecords
        if mayBeSmall, field.kind == .string, field.codeList == nil {
            return WrittenOrder.alphabetical(field.name)
        }
        if let indexed = indexedOrder(by: field) { return indexed }
        guard field.kind != .bytes, field.kind != .list else { return nil }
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
