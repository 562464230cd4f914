import Core

extension Condition {
    /// Whether the record fulfils the condition, in SQL's three-valued logic. Null and every field outside `shown` are UNKNOWN in
    /// every comparison, also in IS NULL where the field is not shown, so that no filter tells anything of a hidden value.
    ///
    /// No allocation for comparisons with literals; costs by the condition's size and the fields before the compared one.
    package func evaluate(_ record: borrowing RecordView, shown: FieldMask) -> Truth {
        var context = Context(key: UnsafeRawBufferPointer(start: nil, count: 0))
        return Self.evaluate(root, record, shown, &context)
    }

    /// The same for a filter, which may name the key. Adds the bytes in which it has looked for words to `foldedBytes`.
    package func evaluate(_ record: borrowing RecordView, key: RawSpan, shown: FieldMask, foldedBytes: inout Int) -> Truth {
        key.withUnsafeBytes { key in
            var context = Context(key: key)
            defer { foldedBytes &+= context.foldedBytes }
            return Self.evaluate(root, record, shown, &context)
        }
    }

    /// What only filters need.
    private struct Context {
        let key: UnsafeRawBufferPointer
        var foldedBytes: Int = 0
    }

    private static func evaluate(_ node: Node, _ record: borrowing RecordView, _ shown: FieldMask, _ context: inout Context) -> Truth {
        switch node {
        case let .compare(field, comparison, .literal(value)):
            guard let order = order(of: field, against: value, in: record, shown) else { return .unknown }
            return Truth(comparison.holds(order))
        case let .folded(node, folding): return evaluate(folded: node, by: folding, record, shown, &context)
        case let .key(node): return Truth(holds(node, ofKey: context.key))
        case let .words(columns, words): return evaluate(words, in: columns, record, shown, &context)
        case let .among(field, operands):
            var result = Truth.false
            for operand in operands {
                guard case let .literal(value) = operand, let order = order(of: field, against: value, in: record, shown) else {
                    result = .unknown
                    continue
                }
                if order == 0 { return .true }
            }
            return result
        case let .startsWith(field, .literal(.string(prefix))):
            guard shown.contains(field), let slot = record.slot(of: field), slot.kind == .string, slot.length >= 0 else {
                return .unknown
            }
            return Truth(record.content(slot).starts(with: prefix))
        case .compare(_, _, .attribute), .startsWith: return .unknown
        case let .isNull(field):
            guard shown.contains(field) else { return .unknown }
            guard let slot = record.slot(of: field) else { return .true }
            return slot.length < RecordLayout.lengthNull ? .unknown : Truth(slot.isNull)
        case let .and(nodes):
            var result = Truth.true
            for node in nodes {
                switch evaluate(node, record, shown, &context) {
                case .false: return .false
                case .unknown: result = .unknown
                case .true: break
                }
            }
            return result
        case let .or(nodes):
            var result = Truth.false
            for node in nodes {
                switch evaluate(node, record, shown, &context) {
                case .true: return .true
                case .unknown: result = .unknown
                case .false: break
                }
            }
            return result
        case let .not(node): return !evaluate(node, record, shown, &context)
        }
    }

    @inline(never)
    private static func evaluate(folded node: Node, by folding: Folding, _ record: borrowing RecordView, _ shown: FieldMask, _ context: inout Context) -> Truth {
        switch node {
        case let .compare(field, _, _), let .startsWith(field, _), let .among(field, _):
            guard shown.contains(field), let slot = record.slot(of: field), slot.kind == .string, slot.length >= 0 else {
                return .unknown
            }
            return Truth(record.content(slot).withUnsafeBytes { text in holds(node) { Fold.compare(text, by: folding, with: $0) } })
        default: return evaluate(node, record, shown, &context)
        }
    }

    @inline(never)
    private static func holds(_ node: Node, ofKey key: UnsafeRawBufferPointer) -> Bool {
        if case let .folded(node, folding) = node { return holds(node) { Fold.compare(key, by: folding, with: $0) } }
        return holds(node) { literal in
            var literal = literal
            return literal.withUTF8 { (lexicographic(key, UnsafeRawBufferPointer($0)), key.starts(with: $0)) }
        }
    }

    /// Whether a comparison holds of a text that is not null. `compare` compares that text with a literal.
    @inline(__always)
    private static func holds(_ node: Node, by compare: (String) -> (order: Int, hasPrefix: Bool)) -> Bool {
        switch node {
        case let .compare(_, comparison, .literal(.string(value))): return comparison.holds(compare(value).order)
        case let .startsWith(_, .literal(.string(prefix))): return compare(prefix).hasPrefix
        case let .among(_, operands):
            for case let .literal(.string(value)) in operands where compare(value).order == 0 { return true }
            return false
        default: return false
        }
    }

    /// A word that no shown column has is UNKNOWN if another column is null or withheld.
    @inline(never)
    private static func evaluate(
        _ words: SearchWords, in columns: [FieldID], _ record: borrowing RecordView, _ shown: FieldMask, _ context: inout Context
    ) -> Truth {
        var (missing, otherwise): (SearchWords.Subset, Truth) = (words.all, .false)
        for field in columns {
            if field == KeyColumn.id {
                missing = words.missing(missing, in: context.key)
                context.foldedBytes &+= context.key.count
            } else if shown.contains(field), let slot = record.slot(of: field), slot.kind == .string, slot.length >= 0 {
                missing = record.content(slot).withUnsafeBytes { words.missing(missing, in: $0) }
                context.foldedBytes &+= Int(slot.length)
            } else {
                otherwise = .unknown
            }
            if missing == 0 { return .true }
        }
        return otherwise
    }

    /// Below, at or above zero as the field's value is below, at or above the literal; nil where that is unknown.
    private static func order(of field: FieldID, against value: Value, in record: borrowing RecordView, _ shown: FieldMask) -> Int? {
        guard shown.contains(field), let slot = record.slot(of: field), slot.length >= 0, slot.kind == value.kind else { return nil }
        let content = record.content(slot)
        switch value {
        case let .bool(x): return compare(content.byte(0), x ? 1 : 0)
        case let .int64(x), let .timestamp(x): return compare(Int64(bitPattern: content.uint64(0)), x)
        case let .double(x): return compare(Double(bitPattern: content.uint64(0)), x)
        case let .date(x): return compare(content.int32(0), x.day)
        case let .decimal(x):
            guard content.byte(0) == x.scale else { return nil }
            return compare(Int64(bitPattern: content.uint64(1)), x.unscaled)
        case let .string(x): return content.order(against: x)
        case let .bytes(x): return content.withUnsafeBytes { a in x.withUnsafeBytes { lexicographic(a, $0) } }
        case .list, .null, .withheld, .masked: return nil
        }
    }

    private static func compare<T: Comparable>(_ a: T, _ b: T) -> Int { a < b ? -1 : a > b ? 1 : 0 }
}

extension Condition.Comparison {
    /// - Parameter order: below, at or above zero as the left side is below, at or above the right one.
    @inline(__always)
    package func holds(_ order: Int) -> Bool {
        switch self {
        case .equal: order == 0
        case .notEqual: order != 0
        case .less: order < 0
        case .lessOrEqual: order <= 0
        case .greater: order > 0
        case .greaterOrEqual: order >= 0
        }
    }
}

extension RawSpan {
    /// Order by bytes, which for UTF-8 is the order of the code points.
    fileprivate func order(against text: String) -> Int {
        var text = text
        return text.withUTF8 { utf8 in withUnsafeBytes { lexicographic($0, UnsafeRawBufferPointer(utf8)) } }
    }

    fileprivate func starts(with prefix: String) -> Bool {
        var prefix = prefix
        return prefix.withUTF8 { utf8 in
            withUnsafeBytes { bytes in bytes.count >= utf8.count && zip(utf8, bytes).allSatisfy { $0 == $1 } }
        }
    }
}

private func lexicographic(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
    for i in 0..<min(a.count, b.count) where a[i] != b[i] { return a[i] < b[i] ? -1 : 1 }
    return a.count - b.count
}
