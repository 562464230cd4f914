import Core
import Localization
import Records

/// A visitor's condition on one column. In an address it is `ge.opened=2020-01-01`, in both languages.
struct ColumnCondition: Equatable, Sendable {
    /// The raw values are those of addresses.
    enum Operator: String, CaseIterable, Sendable {
        case equal = "eq", notEqual = "ne"
        case hasWords = "words", lacksWords = "notwords", begins
        case greater = "gt", atLeast = "ge", less = "lt", atMost = "le"
        case among = "in", notAmong = "notin"
        case empty, filled = "notempty"

        var takesWords: Bool { self == .hasWords || self == .lacksWords }
        var takesList: Bool { self == .among || self == .notAmong }

        func fits(_ kind: ValueKind) -> Bool {
            switch self {
            case .empty, .filled: true
            case .hasWords, .lacksWords, .begins: kind == .string
            case .equal, .notEqual: kind != .list
            case .greater, .atLeast, .less, .atMost: kind != .list && kind != .bool
            case .among, .notAmong: kind != .list && kind != .timestamp
            }
        }
    }

    /// What a visitor has to correct.
    enum Failure: Error, Equatable, Sendable {
        case unfitOperator
        case noValue(of: FieldDefinition)
        case wordCount
        /// The search has only punctuation.
        case noWord
        case tooLong
        case tooMany
    }

    /// A field, or `BrowsedDataset.key`.
    let column: FieldDefinition
    let comparison: Operator
    /// The operands as `TypedValue.read` returns them.
    let values: [String]

    /// - Parameter language: that of the form into which the text was typed; nil for the text of an address.
    init(
        _ column: FieldDefinition, _ comparison: Operator, _ text: String, typedIn language: Language? = nil
    ) throws(Failure) {
        guard comparison.fits(column.kind) else { throw .unfitOperator }
        guard !comparison.takesWords || Self.isSearchable(text) else { throw .wordCount }
        // Punctuation alone folds to nothing, with which every text begins.
        if comparison == .begins, column.id != KeyColumn.id, Fold.text(text).isEmpty { throw .wordCount }
        var parts: [String] = comparison == .empty || comparison == .filled ? [] : [text]
        if comparison.takesList {
            let keepsCommas: Bool =
                language == nil || column.kind == .decimal || column.kind == .double
                || text.utf8.contains(UInt8(ascii: ";"))
            parts = text.utf8.split(separator: UInt8(ascii: keepsCommas ? ";" : ",")).map {
                String(decoding: $0, as: UTF8.self)
            }
            let mayGroupThousands: Bool =
                !keepsCommas && column.kind == .int64
                && parts.dropFirst().contains { $0.prefix(while: \.isNumber).count == 3 }
            guard !parts.isEmpty, !mayGroupThousands else { throw .noValue(of: column) }
        }
        let values: [String] = parts.compactMap { TypedValue.read($0, of: column, in: language) }
        guard values.count == parts.count else { throw .noValue(of: column) }
        guard values.count <= Limits.webConditionValues,
            values.joined(separator: ";").utf8.count <= Limits.webQuestionBytes
        else { throw .tooLong }
        (self.column, self.comparison, self.values) = (column, comparison, values)
    }

    /// Whether `CONTAINS WORDS` takes the text.
    static func isSearchable(_ text: String) -> Bool {
        (1...Limits.filterWords).contains(SearchWords.split(text).count)
    }

    var parameter: (name: String, value: String) {
        ("\(comparison.rawValue).\(column.name)", values.joined(separator: ";"))
    }

    /// The condition as a term that AND can join.
    var filter: String {
        let name: String = column.name
        let (first, last) = TypedValue.literals(values.first ?? "", of: column.kind)
        let equal: String = first == last ? "\(name) = \(first)" : "(\(name) >= \(first) AND \(name) <= \(last))"
        let list: String = values.map { TypedValue.literals($0, of: column.kind).first }.joined(separator: ", ")
        switch comparison {
        case .equal: return equal
        case .notEqual: return "NOT \(equal)"
        case .hasWords: return "\(name) CONTAINS WORDS \(first)"
        case .lacksWords: return "NOT \(name) CONTAINS WORDS \(first)"
        case .begins: return (column.id == KeyColumn.id ? name : "fold(\(name))") + " STARTS WITH \(first)"
        case .greater: return "\(name) > \(last)"
        case .atLeast: return "\(name) >= \(first)"
        case .less: return "\(name) < \(first)"
        case .atMost: return "\(name) <= \(last)"
        case .among: return "\(name) IN (\(list))"
        case .notAmong: return "\(name) NOT IN (\(list))"
        case .empty: return Self.isEmpty(column)
        case .filled: return "NOT \(Self.isEmpty(column))"
        }
    }

    /// The term for an empty cell. A page shows null and the empty text alike.
    static func isEmpty(_ column: FieldDefinition) -> String {
        let isNull: String = "\(column.name) IS NULL"
        return column.kind == .string && column.codeList == nil ? "(\(isNull) OR \(column.name) = '')" : isNull
    }
}
