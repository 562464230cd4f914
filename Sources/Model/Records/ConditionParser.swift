import Core

/// Why a text is not a condition.
public struct ConditionError: Error, Equatable, Sendable {
    /// Offset of the first byte that does not fit, in the text's UTF-8.
    public let position: Int
    public let message: String
}

extension Condition {
    /// Parses a condition as in SQL's WHERE:
    ///
    ///     condition   = and { OR and }
    ///     and         = not { AND not }
    ///     not         = NOT not | "(" condition ")" | comparison
    ///     comparison  = field ( "=" | "<>" | "!=" | "<" | "<=" | ">" | ">=" ) operand
    ///                 | field [ NOT ] IN "(" operand { "," operand } ")"
    ///                 | field [ NOT ] LIKE 'text%'  |  field STARTS WITH operand
    ///                 | field IS [ NOT ] NULL
    ///     operand     = 'text' ('' for a quotation mark) | number | TRUE | FALSE | $principal.name
    ///
    /// Words are recognised in either case. A literal is read as the field's kind: dates, timestamps, decimals and bytes are
    /// written in quotation marks. `resolve` gives the field of a name that the writer of the condition may use, or nil.
    /// What an entry of the log makes of a condition depends on `level`; readers take the newest.
    ///
    /// - Parameter literal: reads what somebody typed for a value that `Value.init(text:)` does not know. Never for the log.
    package static func parse(
        _ text: String, allowsAttributes: Bool = true, level: Level = .newest, literal: LiteralReader? = nil,
        resolve: @escaping (String) -> FieldDefinition?
    ) throws(ConditionError) -> Condition {
        var parser = try ConditionParser(text, allowsAttributes: allowsAttributes, level: level, literal: literal, resolve: resolve)
        return try parser.whole()
    }

    /// The value that the text writes for the field, or nil.
    package typealias LiteralReader = (String, FieldDefinition) -> Value?
}

/// Parses one condition by recursive descent.
struct ConditionParser {
    let tokens: [ConditionLexer.Token]
    let allowsAttributes: Bool
    let level: Level
    let literal: Condition.LiteralReader?
    let resolve: (String) -> FieldDefinition?
    var folding: Folding = .two
    var next = 0
    var nodes = 0
    /// How often each column is searched for words.
    private var wordSearches: [FieldID: Int] = [:]
    private var namedKeys: Int = 0
    /// Unless nil, it collects the literals that only `literal` reads, with their bytes in the text.
    var respellings: [(range: Range<Int>, value: Value)]?

    init(
        _ text: String, allowsAttributes: Bool, level: Level, literal: Condition.LiteralReader?,
        resolve: @escaping (String) -> FieldDefinition?
    ) throws(ConditionError) {
        guard text.utf8.count <= Limits.conditionTextBytes else {
            throw ConditionError(position: Limits.conditionTextBytes, message: "a condition has at most \(Limits.conditionTextBytes) bytes")
        }
        tokens = try ConditionLexer.tokens(of: text)
        self.allowsAttributes = allowsAttributes
        self.level = level
        self.literal = literal
        self.resolve = resolve
    }

    var token: ConditionLexer.Token { tokens[next] }
    /// Only a filter has a reader of literals.
    private var isFilter: Bool { literal != nil }

    mutating func whole() throws(ConditionError) -> Condition {
        let parsed = Condition(try condition(depth: Limits.conditionDepth))
        try expectEnd()
        guard parsed.depth <= Limits.conditionTreeDepth else {
            throw ConditionError(position: 0, message: "nested more than \(Limits.conditionDepth) levels deep")
        }
        return parsed
    }

    mutating func condition(depth: Int) throws(ConditionError) -> Condition.Node {
        try joined(depth: depth, word: "OR", part: { parser, depth throws(ConditionError) in try parser.conjunction(depth: depth) }, make: Condition.Node.or)
    }

    mutating func conjunction(depth: Int) throws(ConditionError) -> Condition.Node {
        try joined(depth: depth, word: "AND", part: { parser, depth throws(ConditionError) in try parser.negation(depth: depth) }, make: Condition.Node.and)
    }

    private mutating func joined(
        depth: Int, word: String, part: (inout ConditionParser, Int) throws(ConditionError) -> Condition.Node,
        make: ([Condition.Node]) -> Condition.Node
    ) throws(ConditionError) -> Condition.Node {
        guard depth > 0 else { throw fail("nested more than \(Limits.conditionDepth) levels deep") }
        var parts = [try part(&self, depth)]
        while take(word: word) { parts.append(try part(&self, depth)) }
        if parts.count == 1 { return parts[0] }
        try count()
        return make(parts)
    }

    mutating func negation(depth: Int) throws(ConditionError) -> Condition.Node {
        guard depth > 0 else { throw fail("nested more than \(Limits.conditionDepth) levels deep") }
        if take(word: "NOT") {
            try count()
            return .not(try negation(depth: depth - 1))
        }
        if take(symbol: "(") {
            if isFilter, isAtColumnList { return try wordsInColumnList() }
            let inner = try condition(depth: depth - 1)
            guard take(symbol: ")") else { throw fail("expected )") }
            return inner
        }
        return try comparison()
    }

    mutating func comparison() throws(ConditionError) -> Condition.Node {
        try count()
        // A field may be called `fold` too.
        guard isFilter, case .word = token.kind, case .symbol("(") = tokens[next + 1].kind, take(word: "FOLD") else {
            let field = try column()
            next += 1
            return try marking(try comparison(of: field), ifKey: field)
        }
        next += 1
        let field = try column()
        guard field.kind == .string else { throw fail("only a string can be folded") }
        next += 1
        guard take(symbol: ")") else { throw fail("expected )") }
        return try marking(folded(try comparison(of: field)), ifKey: field)
    }

    /// The field or key that the current token names.
    private func column() throws(ConditionError) -> FieldDefinition {
        guard case let .word(name) = token.kind else { throw fail("expected a field's name") }
        guard let field = resolve(name) else { throw fail("unknown field \"\(name)\"") }
        return field
    }

    private mutating func marking(_ node: Condition.Node, ifKey field: FieldDefinition) throws(ConditionError) -> Condition.Node {
        guard isFilter, field.id == KeyColumn.id else { return node }
        switch node {
        case let .not(inner): return .not(try marking(inner, ifKey: field))
        case let .and(bounds): return .and(bounds.map { .key($0) })
        case .words: return node
        case .compare(_, .equal, _), .compare(_, .notEqual, _): namedKeys += 1
        case let .among(_, operands): namedKeys += operands.count
        default: break
        }
        guard namedKeys <= Limits.filterKeys else { throw fail("a filter names at most \(Limits.filterKeys) keys") }
        return .key(node)
    }

    /// After an opening parenthesis: whether a name and a comma or the closing one follow. No condition begins so.
    private var isAtColumnList: Bool {
        guard case .word = token.kind, case let .symbol(symbol) = tokens[next + 1].kind else { return false }
        return symbol == "," || symbol == ")"
    }

    private mutating func wordsInColumnList() throws(ConditionError) -> Condition.Node {
        try count()
        var columns: [FieldID] = []
        repeat {
            columns.append(try wordColumn(try column()))
            next += 1
        } while take(symbol: ",")
        guard take(symbol: ")") else { throw fail("expected ) or ,") }
        let negated = take(word: "NOT")
        guard take(word: "CONTAINS") else { throw fail("expected CONTAINS WORDS") }
        return try wrap(try words(in: columns), negated)
    }

    private mutating func wordColumn(_ field: FieldDefinition) throws(ConditionError) -> FieldID {
        guard field.kind == .string else { throw fail("only a string has words") }
        wordSearches[field.id, default: 0] += 1
        guard wordSearches[field.id, default: 0] <= Limits.filterWordSearches else {
            throw fail("a filter looks for words in one column at most \(Limits.filterWordSearches) times")
        }
        return field.id
    }

    /// What follows CONTAINS.
    private mutating func words(in columns: [FieldID]) throws(ConditionError) -> Condition.Node {
        guard take(word: "WORDS") else { throw fail("expected WORDS after CONTAINS") }
        guard case let .text(text) = token.kind, let words = SearchWords(TextRules.normalised(text)) else {
            throw fail("CONTAINS WORDS takes 1 to \(Limits.filterWords) words in quotation marks")
        }
        next += 1
        return .words(columns, words)
    }

    /// What follows BETWEEN.
    private mutating func bounds(of field: FieldDefinition) throws(ConditionError) -> Condition.Node {
        guard field.kind != .list else { throw fail("a list cannot be compared") }
        guard field.kind != .bool else { throw fail("booleans have no order") }
        try count()
        let low = try operand(field)
        guard take(word: "AND") else { throw fail("expected AND between the two bounds") }
        try count()
        return .and([.compare(field.id, .greaterOrEqual, low), .compare(field.id, .lessOrEqual, try operand(field))])
    }

    private func folded(_ node: Condition.Node) -> Condition.Node {
        func fold(_ operand: Condition.Operand) -> Condition.Operand {
            if case let .literal(.string(text)) = operand { .literal(.string(Fold.text(text, by: folding))) } else { operand }
        }
        return switch node {
        case let .not(inner): .not(folded(inner))
        case let .and(bounds): .and(bounds.map { folded($0) })
        case .words: node
        case let .compare(field, comparison, operand): .folded(.compare(field, comparison, fold(operand)), folding)
        case let .among(field, operands): .folded(.among(field, operands.map(fold)), folding)
        case let .startsWith(field, operand): .folded(.startsWith(field, fold(operand)), folding)
        default: .folded(node, folding)
        }
    }

    /// What follows the field.
    private mutating func comparison(of field: FieldDefinition) throws(ConditionError) -> Condition.Node {
        if take(word: "IS") {
            let negated = take(word: "NOT")
            guard take(word: "NULL") else { throw fail("expected NULL") }
            return try wrap(.isNull(field.id), negated)
        }
        let negated = take(word: "NOT")
        if take(word: "IN") {
            guard take(symbol: "(") else { throw fail("expected (") }
            var operands = [try operand(field)]
            while take(symbol: ",") { operands.append(try operand(field)) }
            guard take(symbol: ")") else { throw fail("expected ) or ,") }
            guard operands.count <= Limits.conditionValues else { throw fail("IN has at most \(Limits.conditionValues) values") }
            return try wrap(.among(field.id, operands), negated)
        }
        if take(word: "LIKE") {
            try expectString(field)
            guard case let .text(pattern) = token.kind, pattern.utf8.last == UInt8(ascii: "%"),
                !pattern.utf8.dropLast().contains(where: { $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "_") })
            else {
                if isFilter { throw fail("LIKE finds only beginnings, such as 'abc%'; CONTAINS WORDS finds words anywhere") }
                throw fail("LIKE takes a text that ends in its only %")
            }
            next += 1
            // By `Character`, what joins with the % goes with it, and the condition covers more records than was written.
            let beginning =
                level >= .completedDocuments ? String(pattern.unicodeScalars.dropLast()) : String(pattern.dropLast())
            let composed = TextRules.isNFC(beginning) ? nil : literal?(beginning, field)
            return try wrap(.startsWith(field.id, .literal(composed ?? .string(beginning))), negated)
        }
        if isFilter {
            if take(word: "BETWEEN") { return try wrap(try bounds(of: field), negated) }
            if take(word: "CONTAINS") { return try wrap(try words(in: [try wordColumn(field)]), negated) }
            if negated { throw fail("expected IN, LIKE, BETWEEN or CONTAINS WORDS after NOT") }
        }
        if negated { throw fail("expected IN or LIKE after NOT") }
        if take(word: "STARTS") {
            guard take(word: "WITH") else { throw fail("expected WITH") }
            try expectString(field)
            return .startsWith(field.id, try operand(field))
        }
        for (symbol, comparison) in Self.symbols where take(symbol: symbol) {
            guard field.kind != .list else { throw fail("a list cannot be compared") }
            if field.kind == .bool, comparison != .equal, comparison != .notEqual { throw fail("booleans have no order") }
            return .compare(field.id, comparison, try operand(field))
        }
        throw fail("expected a comparison")
    }

    private static let symbols: [(String, Condition.Comparison)] = [
        ("=", .equal), ("<>", .notEqual), ("!=", .notEqual), ("<=", .lessOrEqual), (">=", .greaterOrEqual), ("<", .less), (">", .greater),
    ]

    /// The NOT within a comparison is a part like any other: whoever reads the condition's bytes counts it.
    private mutating func wrap(_ node: Condition.Node, _ negated: Bool) throws(ConditionError) -> Condition.Node {
        guard negated else { return node }
        try count()
        return .not(node)
    }

    private func expectString(_ field: FieldDefinition) throws(ConditionError) {
        guard field.kind == .string else { throw fail("only a string can match a prefix") }
    }

    mutating func operand(_ field: FieldDefinition) throws(ConditionError) -> Condition.Operand {
        if case let .attribute(name) = token.kind {
            guard allowsAttributes else { throw fail("attributes of a principal are for agreements only") }
            next += 1
            return .attribute(name)
        }
        let value = try token.value(for: field, level: level, literal: literal)
        if respellings != nil, (try? token.value(for: field, level: level, literal: nil)) == nil {
            let range: Range<Int> = token.position..<token.end
            respellings?.append((range, value))
        }
        next += 1
        return .literal(value)
    }

    mutating func expectEnd() throws(ConditionError) {
        guard case .end = token.kind else { throw fail("expected AND, OR or the end") }
    }

    private mutating func count() throws(ConditionError) {
        nodes += 1
        guard nodes <= Limits.conditionNodes else { throw fail("more than \(Limits.conditionNodes) parts") }
    }

    private func fail(_ message: String) -> ConditionError { ConditionError(position: token.position, message: message) }

    private mutating func take(word: String) -> Bool {
        guard case let .word(text) = token.kind, text.utf8.count == word.utf8.count, text.uppercased() == word else { return false }
        next += 1
        return true
    }

    private mutating func take(symbol: String) -> Bool {
        guard case let .symbol(text) = token.kind, text == symbol else { return false }
        next += 1
        return true
    }
}
