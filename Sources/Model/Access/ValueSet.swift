import Core
import Records

/// A set of the values of one column, as intervals. Null is the lowest value; the others are in the order in which
/// conditions compare them, so −0 is 0. All values of a set have one kind, and decimals one scale.
package struct ValueSet: Equatable, Sendable {
    /// A boundary between two values.
    package struct Cut: Equatable, Sendable {
        package enum Side: UInt8, Sendable {
            case below, above
            /// Above every text that begins with the value.
            case pastPrefix
        }

        package let value: Value
        package let side: Side

        init(_ side: Side, _ value: Value) { (self.side, self.value) = (side, value) }
    }

    /// The values between two cuts; nil where there is no bound.
    package struct Interval: Sendable {
        package let low: Cut?
        package let high: Cut?

        /// Its only value, if it was written as one.
        package var value: Value? {
            guard let high, high.side == .above else { return nil }
            guard let low else { return high.value.kind == nil ? .null : nil }
            return low.side == .below && Cut.order(low.value, high.value) == 0 ? low.value : nil
        }
    }

    private let hasNull: Bool
    /// The cuts, ascending. Each one ends an interval or begins the next.
    private let cuts: [Cut]

    static let all = ValueSet(hasNull: true, cuts: [])
    static let empty = ValueSet(hasNull: false, cuts: [])
    static let null = ValueSet(hasNull: true, cuts: [Cut(.above, .null)])
    static let notNull = ValueSet(hasNull: false, cuts: [Cut(.above, .null)])

    private init(hasNull: Bool, cuts: [Cut]) { (self.hasNull, self.cuts) = (hasNull, cuts) }

    /// The values for which the comparison with `value` is TRUE.
    init(_ comparison: Condition.Comparison, _ value: Value) {
        let (first, below, above) = (Cut(.above, .null), Cut(.below, value), Cut(.above, value))
        hasNull = false
        cuts =
            switch comparison {
            case .equal: [below, above]
            case .notEqual: [first, below, above]
            case .less: [first, below]
            case .lessOrEqual: [first, above]
            case .greater: [above]
            case .greaterOrEqual: [below]
            }
    }

    /// These values, none of which is null.
    init(_ values: [Value]) {
        var cuts: [Cut] = []
        for value in values.sorted(by: { Cut.order($0, $1) < 0 }) {
            if let last = cuts.last, Cut.order(last.value, value) == 0 { continue }
            cuts += [Cut(.below, value), Cut(.above, value)]
        }
        self.init(hasNull: false, cuts: cuts)
    }

    /// The texts that begin with the prefix.
    init(prefix: Value) { self.init(hasNull: false, cuts: [Cut(.below, prefix), Cut(.pastPrefix, prefix)]) }

    package var isAll: Bool { hasNull && cuts.isEmpty }
    var isEmpty: Bool { !hasNull && cuts.isEmpty }
    /// The number of its intervals.
    package var count: Int { (cuts.count + (hasNull ? 2 : 1)) / 2 }
    /// Whether each interval is one value.
    package var isDiscrete: Bool { (0..<count).allSatisfy { self[$0].value != nil } }

    /// The intervals, ascending.
    package subscript(position: Int) -> Interval {
        let end = 2 * position + (hasNull ? 0 : 1)
        return Interval(low: end > 0 ? cuts[end - 1] : nil, high: end < cuts.count ? cuts[end] : nil)
    }

    func contains(_ value: Value) -> Bool {
        let above = Cut(.above, value)
        var (low, high) = (0, cuts.count)
        while low < high {
            let middle = (low + high) / 2
            if cuts[middle].order(above) < 0 { low = middle + 1 } else { high = middle }
        }
        return hasNull == (low % 2 == 0)
    }

    func intersection(_ other: ValueSet) -> ValueSet {
        isAll || other.isEmpty ? other : other.isAll || isEmpty ? self : combined(with: other) { $0 && $1 }
    }

    func union(_ other: ValueSet) -> ValueSet {
        isEmpty || other.isAll ? other : other.isEmpty || isAll ? self : combined(with: other) { $0 || $1 }
    }

    func subtracting(_ other: ValueSet) -> ValueSet { combined(with: other) { $0 && !$1 } }

    /// A conservative test of inclusion, which is never true by mistake. It does not know that no integer lies between
    /// 5 and 6.
    func isSubset(of other: ValueSet) -> Bool { other.isAll || subtracting(other).isEmpty }

    private func combined(with other: ValueSet, _ takes: (Bool, Bool) -> Bool) -> ValueSet {
        var (i, j, inSelf, inOther) = (0, 0, hasNull, other.hasNull)
        var result: [Cut] = []
        while i < cuts.count || j < other.cuts.count {
            let order = i == cuts.count ? 1 : j == other.cuts.count ? -1 : cuts[i].order(other.cuts[j])
            let before = takes(inSelf, inOther)
            if order <= 0 { (i, inSelf) = (i + 1, !inSelf) }
            if order >= 0 { (j, inOther) = (j + 1, !inOther) }
            if takes(inSelf, inOther) != before { result.append(order <= 0 ? cuts[i - 1] : other.cuts[j - 1]) }
        }
        return ValueSet(hasNull: takes(hasNull, other.hasNull), cuts: result)
    }

    /// The values that an index has to read for this set. It orders texts that agree in `Limits.indexTextBytes` by
    /// their hash. So it finds a single long text, but an interval that ends at one needs all that begin like it.
    var widened: ValueSet {
        guard cuts.contains(where: { $0.shortened != nil }) else { return self }
        var set = self
        for position in 0..<count where self[position].value == nil {
            for cut in [self[position].low, self[position].high] {
                if let prefix = cut?.shortened { set = set.union(ValueSet(prefix: prefix)) }
            }
        }
        return set
    }
}

extension ValueSet.Cut {
    /// The beginning of a text that is too long for an index; nil for any other value.
    fileprivate var shortened: Value? {
        guard case let .string(text) = value, text.utf8.count > Limits.indexTextBytes else { return nil }
        return .string(text.shortened(toBytes: Limits.indexTextBytes))
    }

    /// Below, at or above zero as this cut is below, at or above the other.
    fileprivate func order(_ other: Self) -> Int {
        let order = Self.order(value, other.value)
        if order == 0 { return Int(side.rawValue) - Int(other.side.rawValue) }
        let (lower, higher) = order < 0 ? (self, other) : (other, self)
        if lower.side == .pastPrefix, case let (.string(prefix), .string(text)) = (lower.value, higher.value),
            text.utf8.starts(with: prefix.utf8)
        {
            return -order
        }
        return order
    }

    fileprivate static func order(_ a: Value, _ b: Value) -> Int {
        func order<T: Comparable>(_ a: T, _ b: T) -> Int { a < b ? -1 : a > b ? 1 : 0 }
        switch (a, b) {
        case (.null, .null): return 0
        case (.null, _): return -1
        case (_, .null): return 1
        case let (.bool(x), .bool(y)): return order(x ? 1 : 0, y ? 1 : 0)
        case let (.int64(x), .int64(y)), let (.timestamp(x), .timestamp(y)): return order(x, y)
        case let (.double(x), .double(y)): return order(x, y)
        case let (.decimal(x), .decimal(y)): return order(x.unscaled, y.unscaled)
        case let (.date(x), .date(y)): return order(x, y)
        case (.string(var x), .string(var y)):
            return x.withUTF8 { x in
                y.withUTF8 { y in
                    for i in 0..<min(x.count, y.count) where x[i] != y[i] { return order(x[i], y[i]) }
                    return order(x.count, y.count)
                }
            }
        default: unreachable("the values of a column have one kind, and no index has bytes or lists")
        }
    }
}
