import Core

/// A filter that is an AND of `column = literal`, without its literals. It reads any filter that differs in the
/// literals alone, and needs no parser for that.
package struct FilterTemplate {
    /// A comparison: the bytes before its literal, and its field. An object, since a field has many references.
    private final class Term {
        let before: [UInt8]
        let field: FieldDefinition

        init(before: [UInt8], field: FieldDefinition) { (self.before, self.field) = (before, field) }
    }

    /// The compared columns, in the order of the text.
    package let columns: [Column]
    /// Their fields.
    package let fields: FieldMask
    /// By column.
    private var terms: [Term] = []
    /// The bytes after the last literal.
    private let tail: [UInt8]

    /// Returns nil if the filter has another form, or names a field twice.
    ///
    /// - Parameter filter: what `Condition.parse(filter:resolve:)` has made of the text by this schema.
    package init?(_ text: String, parsed filter: Condition, schema: Schema) {
        guard let columns = Self.columns(of: filter.root), columns.count == filter.fields.count,
            let tokens = try? ConditionLexer.tokens(of: text)
        else { return nil }
        var rest: ArraySlice<UInt8> = ArraySlice(text.utf8)
        for (token, literal) in zip(tokens, tokens.dropFirst()) {
            guard case .symbol("=") = token.kind else { continue }
            guard let field = schema.field(columns[terms.count].field) else { return nil }
            terms.append(Term(before: Array(rest[..<literal.position]), field: field))
            rest = rest[literal.end...]
        }
        (self.columns, fields, tail) = (columns, filter.fields, Array(rest))
    }

    private static func columns(of node: Condition.Node) -> [Column]? {
        switch node {
        case let .compare(field, .equal, .literal): return [Column(field)]
        case let .folded(.compare(field, .equal, .literal), folding): return [Column(field, folding: folding)]
        case let .and(nodes):
            let parts: [[Column]] = nodes.compactMap(columns)
            return parts.count == nodes.count ? Array(parts.joined()) : nil
        default: return nil
        }
    }

    /// Returns the filter of this text. Returns nil if the text differs outside its literals, or the parser would
    /// refuse one of them.
    package func filter(in text: String) -> Condition? {
        var text: String = text
        return text.withUTF8 { bytes in
            guard bytes.count <= Limits.conditionTextBytes else { return nil }
            var lexer = ConditionLexer(bytes)
            guard var root = comparison(0, from: &lexer) else { return nil }
            if terms.count > 1 {
                var nodes: [Condition.Node] = [root]
                for slot in 1..<terms.count {
                    guard let node = comparison(slot, from: &lexer) else { return nil }
                    nodes.append(node)
                }
                root = .and(nodes)
            }
            return lexer.take(tail) && lexer.isAtEnd ? Condition(root) : nil
        }
    }

    private func comparison(_ slot: Int, from lexer: inout ConditionLexer) -> Condition.Node? {
        let (term, column) = (terms[slot], columns[slot])
        guard lexer.take(term.before), let token = try? lexer.next(),
            var value = try? token.value(for: term.field, level: .newest, literal: Condition.filterValue)
        else { return nil }
        guard let folding = column.folding else { return .compare(column.field, .equal, .literal(value)) }
        if case let .string(text) = value { value = .string(Fold.text(text, by: folding)) }
        return .folded(.compare(column.field, .equal, .literal(value)), folding)
    }

    /// Returns a column's literal in a result of `filter(in:)`. It is folded where the column is.
    package static func literal(_ slot: Int, in filter: Condition) -> Value {
        switch filter.root {
        case let .compare(_, _, .literal(value)), let .folded(.compare(_, _, .literal(value)), _): value
        case let .and(nodes): literal(0, in: Condition(nodes[slot]))
        default: unreachable("no template has made this filter")
        }
    }
}
