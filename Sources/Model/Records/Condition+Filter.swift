import Core

extension Condition {
    /// Parses a caller's filter. It takes what a write takes: times with an offset, and decomposed accents. Instead of
    /// a string field it takes `fold(field)`, and folds the literals too. It has two more comparisons:
    ///
    ///     field [ NOT ] BETWEEN operand AND operand
    ///     ( field | "(" field { "," field } ")" ) [ NOT ] CONTAINS WORDS 'text'
    ///
    /// `resolve` may return the `KeyColumn`.
    ///
    /// Not for agreements: their conditions are entries of the log, and what these accept changes only with the level.
    /// The position of an error is in the text as it was given.
    package static func parse(
        filter text: String, folding: Folding = .two, resolve: @escaping (String) -> FieldDefinition?
    ) throws(ConditionError) -> Condition {
        var parser = try ConditionParser(
            text, allowsAttributes: false, level: .newest, literal: filterValue, resolve: resolve)
        parser.folding = folding
        return try parser.whole()
    }

    /// Returns the filter with each literal that only `literal` reads in the spelling that `parse(_:)` takes.
    /// All other bytes stay.
    ///
    /// - Parameters:
    ///   - text: in NFC.
    ///   - literal: nil reads what `parse(filter:)` does.
    package static func respelt(
        filter text: String, literal: LiteralReader? = nil, resolve: @escaping (String) -> FieldDefinition?
    ) throws(ConditionError) -> String {
        var parser = try ConditionParser(
            text, allowsAttributes: false, level: .newest, literal: literal ?? filterValue, resolve: resolve)
        parser.respellings = []
        _ = try parser.whole()
        var bytes: [UInt8] = Array(text.utf8)
        for (range, value) in (parser.respellings ?? []).reversed() {
            bytes.replaceSubrange(range, with: value.literalText.utf8)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Whether it compares the key, or looks for words in it.
    package var namesKey: Bool {
        root.hasTerm { term in
            if case let .words(columns, _) = term { return columns.contains(KeyColumn.id) }
            return if case .key = term { true } else { false }
        }
    }

    /// Whether it has a `CONTAINS WORDS`.
    package var hasWords: Bool { root.hasTerm { if case .words = $0 { true } else { false } } }

    static func filterValue(_ text: String, _ field: FieldDefinition) -> Value? {
        switch field.kind {
        case .timestamp: TimestampText.parse(withOffset: text).map { .timestamp($0) }
        case .string: .string(TextRules.normalised(text))
        default: nil
        }
    }
}

extension Condition.Node {
    /// Whether one of the comparisons that AND, OR and NOT join fits.
    fileprivate func hasTerm(where fits: (Self) -> Bool) -> Bool {
        switch self {
        case let .and(nodes), let .or(nodes): nodes.contains { $0.hasTerm(where: fits) }
        case let .not(node): node.hasTerm(where: fits)
        default: fits(self)
        }
    }
}
