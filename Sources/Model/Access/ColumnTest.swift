import Core
import Records

/// When a condition is TRUE, without NOT and without UNKNOWN: each comparison has become the set of values for which it
/// is TRUE, or under NOT for which it is FALSE. Fields count as shown.
enum ColumnTest {
    case among(Column, ValueSet)
    /// A test of words or of the key, negated or not: every value is possible, and none is certain.
    case opaque
    case all([ColumnTest])
    case any([ColumnTest])

    static let always = ColumnTest.all([])
    static let never = ColumnTest.any([])

    /// - Parameter schema: the dataset's. A field that it lacks was deleted, and is UNKNOWN in every record.
    init(_ condition: Condition?, _ schema: Schema) {
        self = condition.map { ColumnTest($0.root, is: true, schema) } ?? .always
    }

    private init(_ node: Condition.Node, is truth: Bool, folding: Folding? = nil, _ schema: Schema) {
        /// `set` gets the operands that can be compared. A missing attribute, or one of another kind, is UNKNOWN.
        func leaf(_ id: FieldID, _ operands: [Condition.Operand], _ set: ([Value]) -> ValueSet) -> ColumnTest {
            guard let field = schema.field(id) else { return .never }
            let column = Column(id, folding: folding)
            // No index has such a column, so nobody asks for its set.
            guard field.kind != .bytes, field.kind != .list else { return .among(column, .all) }
            let values = operands.compactMap { operand -> Value? in
                guard case let .literal(value) = operand, value.kind == field.kind else { return nil }
                if case let .decimal(number) = value, number.scale != field.scale { return nil }
                return value
            }
            if values.count < operands.count, values.isEmpty || !truth { return .never }
            return .among(column, truth ? set(values) : ValueSet.notNull.subtracting(set(values)))
        }
        switch node {
        case let .compare(field, comparison, operand): self = leaf(field, [operand]) { ValueSet(comparison, $0[0]) }
        case let .among(field, operands): self = leaf(field, operands) { ValueSet($0) }
        case let .startsWith(field, operand): self = leaf(field, [operand]) { ValueSet(prefix: $0[0]) }
        case let .isNull(field): self = leaf(field, []) { _ in .null }
        case let .folded(node, folding): self.init(node, is: truth, folding: folding, schema)
        case .key, .words: self = .opaque
        case let .not(node): self.init(node, is: !truth, schema)
        case let .and(nodes):
            let parts = nodes.map { ColumnTest($0, is: truth, schema) }
            self = truth ? .all(parts) : .any(parts)
        case let .or(nodes):
            let parts = nodes.map { ColumnTest($0, is: truth, schema) }
            self = truth ? .any(parts) : .all(parts)
        }
    }

    /// Which way to err about columns that are not known.
    enum Certainty {
        /// Every record that passes has one of the values.
        case possible
        /// Every record with one of the values passes.
        case certain
    }

    /// The values of the column after `leading` with which a record passes, if its first columns have these values.
    ///
    /// - Parameter work: what may still be spent, in nodes and intervals. Without any, nothing is known.
    func values(_ certainty: Certainty, of columns: [Column], after leading: [Value], _ work: inout Int) -> ValueSet {
        let unknown: ValueSet = certainty == .possible ? .all : .empty
        guard work > 0 else { return unknown }
        work -= 1
        switch self {
        case let .among(column, set):
            guard let index = columns.firstIndex(of: column), index <= leading.count else { return unknown }
            return index == leading.count ? set : set.contains(leading[index]) ? .all : .empty
        case .opaque: return unknown
        case let .all(parts):
            var result = ValueSet.all
            for part in parts where !result.isEmpty {
                let set = part.values(certainty, of: columns, after: leading, &work)
                work -= set.count + result.count
                result = result.intersection(set)
            }
            return result
        case let .any(parts):
            var result = ValueSet.empty
            for part in parts where !result.isAll {
                let set = part.values(certainty, of: columns, after: leading, &work)
                work -= set.count + result.count
                result = result.union(set)
            }
            return result
        }
    }

    /// The fields that a record must show to pass as a filter: a withheld one is UNKNOWN.
    var neededFields: FieldMask {
        switch self {
        case let .among(column, _): FieldMask(CollectionOfOne(column.field))
        case .opaque: .none
        case let .all(parts): parts.reduce(.none) { $0.union($1.neededFields) }
        case let .any(parts): parts.isEmpty ? .none : parts.reduce(.all) { $0.intersection($1.neededFields) }
        }
    }

    /// The columns that it compares, in the order of the text and with repetitions.
    var columns: [Column] {
        switch self {
        case let .among(column, _): [column]
        case .opaque: []
        case let .all(parts), let .any(parts): parts.flatMap(\.columns)
        }
    }

    /// Whether it compares no other columns than these.
    func comparesOnly(_ allowed: [Column]) -> Bool {
        switch self {
        case let .among(column, _): allowed.contains(column)
        case .opaque: false
        case let .all(parts), let .any(parts): parts.allSatisfy { $0.comparesOnly(allowed) }
        }
    }

    /// Whether it is an AND of tests of one of these columns each.
    func isSeparable(by allowed: [Column]) -> Bool {
        if case let .all(parts) = self { return parts.allSatisfy { $0.isSeparable(by: allowed) } }
        let columns = columns
        return comparesOnly(allowed) && columns.allSatisfy { $0 == columns[0] }
    }
}
