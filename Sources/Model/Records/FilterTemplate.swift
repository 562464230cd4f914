import Core

/// A filter that is an AND of `column = literal`, without its literals. It reads any filter that differs in the
/// literals alone, and needs no parser for that.
package struct FilterTemplate {
    /// The compared columns, in the order of the text.
    package let columns: [Column]
    /// For each column, the bytes before its literal, and its field.
    private var terms: [(before: [UInt8], field: FieldDefinition)] = []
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
            terms.append((Array(rest[..<literal.position]), field))
            rest = rest[literal.end...]
        }
        (self.columns, tail) = (columns, Array(rest))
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

    /// Returns a value for each column, folded where the column is. Returns nil if the text differs outside its
    /// literals, or the parser would refuse one of them.
    package func literals(in text: String) -> [Value]? {
        var text: String = text
        return text.withUTF8 { bytes in
            guard bytes.count <= Limits.conditionTextBytes else { return nil }
            var lexer = ConditionLexer(bytes)
            var values: [Value] = []
            for slot in terms.indices {
                guard lexer.take(terms[slot].before), let token = try? lexer.next(),
                    var value = try? token.value(for: terms[slot].field, level: .newest, literal: Condition.filterValue)
                else { return nil }
                if let folding = columns[slot].folding, case let .string(text) = value {
                    value = .string(Fold.text(text, by: folding))
                }
                values.append(value)
            }
            return lexer.take(tail) && lexer.isAtEnd ? values : nil
        }
    }

    /// Returns the filter with these literals.
    package func filter(with literals: [Value]) -> Condition {
        func term(_ slot: Int) -> Condition.Node {
            let node: Condition.Node = .compare(columns[slot].field, .equal, .literal(literals[slot]))
            return columns[slot].folding.map { .folded(node, $0) } ?? node
        }
        return Condition(columns.count == 1 ? term(0) : .and(columns.indices.map(term)))
    }
}
