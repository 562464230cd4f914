import Core
import Records

/// What a filter says about keys. It narrows what is read, and implies no visibility.
package final class KeyTerms: Sendable {
    /// No lower key passes the filter.
    package let from: [UInt8]
    /// Neither this key nor a higher one passes; nil for no bound.
    package let to: [UInt8]?
    /// The only keys that can pass, ascending; nil if a range can.
    package let sought: [[UInt8]]?
    /// The sought keys and all that `=`, `<>` or `IN` names anywhere in the filter, ascending. The answer may tell of
    /// each one.
    package let named: [[UInt8]]

    /// Returns nil unless the filter names the key.
    init?(_ filter: Condition) {
        guard filter.namesKey else { return nil }
        var literals: [Value] = []
        let possible: ValueSet = Self.keys(filter.root, is: true, &literals).intersection(.notNull)
        from = possible.isEmpty ? [] : possible[0].low.map(Self.firstKey) ?? []
        to = possible.isEmpty ? [] : possible[possible.count - 1].high.map(Self.firstKey)
        sought = possible.isDiscrete ? Self.singleKeys(of: possible) : nil
        let singles: [Value] = (0..<possible.count).compactMap { possible[$0].value }
        named = Self.singleKeys(of: ValueSet(literals + singles))
    }

    /// The keys with which the node can have this truth value. Appends the keys that it names to `literals`.
    private static func keys(_ node: Condition.Node, is truth: Bool, _ literals: inout [Value]) -> ValueSet {
        let set: ValueSet
        switch node {
        case let .key(.compare(_, comparison, .literal(value))):
            if comparison == .equal || comparison == .notEqual { literals.append(value) }
            set = ValueSet(comparison, value)
        case let .key(.among(_, operands)):
            let first: Int = literals.count
            for case let .literal(value) in operands { literals.append(value) }
            set = ValueSet(Array(literals[first...]))
        case let .key(.startsWith(_, .literal(value))): set = ValueSet(prefix: value)
        case let .not(inner): return keys(inner, is: !truth, &literals)
        case let .and(nodes): return combined(nodes.map { keys($0, is: truth, &literals) }, needsAll: truth)
        case let .or(nodes): return combined(nodes.map { keys($0, is: truth, &literals) }, needsAll: !truth)
        default: return .all
        }
        return truth ? set : ValueSet.all.subtracting(set)
    }

    private static func combined(_ sets: [ValueSet], needsAll: Bool) -> ValueSet {
        needsAll ? sets.reduce(.all) { $0.intersection($1) } : sets.reduce(.empty) { $0.union($1) }
    }

    /// The least bytes above the cut. Bytes beyond the longest key decide no comparison.
    private static func firstKey(above cut: ValueSet.Cut) -> [UInt8] {
        guard case let .string(text) = cut.value else { return [] }
        // Keys are UTF-8, which has no 0xFF.
        let suffix: [UInt8] = cut.side == .below ? [] : cut.side == .above ? [0] : [0xFF]
        return Array((Array(text.utf8) + suffix).prefix(Limits.recordKeyBytes + 1))
    }

    /// The single values of the set that a record could have as its key.
    private static func singleKeys(of set: ValueSet) -> [[UInt8]] {
        (0..<set.count).compactMap { (index: Int) -> [UInt8]? in
            guard case let .string(text)? = set[index].value else { return nil }
            return (1...Limits.recordKeyBytes).contains(text.utf8.count) ? Array(text.utf8) : nil
        }
    }

    /// Returns the part of a range in which keys can pass.
    package func narrowing(from low: [UInt8], to high: [UInt8]?) -> (from: [UInt8], to: [UInt8]?) {
        let ends: [[UInt8]] = [high, to].compactMap { $0 }
        return (low.lexicographicallyPrecedes(from) ? from : low, ends.min { $0.lexicographicallyPrecedes($1) })
    }
}
