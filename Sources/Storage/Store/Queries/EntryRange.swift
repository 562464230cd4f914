import Access
import Core
import Records

/// A range of an index as bytes: the entries from `low` on and below `high`.
struct EntryRange {
    var low: [UInt8]
    var high: [UInt8]
    /// So many bytes are the same in all of its entries. The rest of an entry is its *position*: the record's key if
    /// all columns are bound to values, or the last column and the key in an ordered scan.
    let sharedBytes: Int

    /// The values of an interval, after `prefix`. It must not end at a long text (`ValueSet.widened`).
    init(_ interval: ValueSet.Interval, after prefix: [UInt8], isOrdered: Bool = false) {
        func bytes(_ cut: ValueSet.Cut) -> [UInt8] {
            var bytes = prefix
            if cut.side == .pastPrefix, case let .string(text) = cut.value {
                IndexKey.append(beginning: text, to: &bytes)
            } else {
                IndexKey.append(cut.value, to: &bytes)
            }
            return cut.side == .below ? bytes : IndexKey.end(ofPrefix: bytes)
        }
        if let value = interval.value {
            low = prefix
            IndexKey.append(value, to: &low)
            high = IndexKey.end(ofPrefix: low)
            sharedBytes = isOrdered ? prefix.count : low.count
        } else {
            // A column begins with 0 or 1.
            (low, high) = (interval.low.map(bytes) ?? prefix + [0], interval.high.map(bytes) ?? prefix + [2])
            sharedBytes = prefix.count
        }
    }

    /// The ranges of a path, which are disjoint.
    static func all(of path: IndexPath, isOrdered: Bool = false) -> [EntryRange] {
        var all: [EntryRange] = []
        for ranges in path.ranges {
            var prefix = IndexKey.prefix(of: path.index.id)
            for value in ranges.leading { IndexKey.append(value, to: &prefix) }
            for slot in 0..<ranges.next.count {
                all.append(EntryRange(ranges.next[slot], after: prefix, isOrdered: isOrdered))
            }
        }
        return all
    }

    var isEmpty: Bool { !low.lexicographicallyPrecedes(high) }

    /// Leaves out the entries whose positions are below this one.
    mutating func begin(at position: some Collection<UInt8>) {
        guard !position.isEmpty else { return }
        let bound = Array(low[..<sharedBytes]) + position
        if low.lexicographicallyPrecedes(bound) { low = bound }
    }

    /// Leaves out the entries whose positions are not below this one.
    mutating func end(before position: some Collection<UInt8>) {
        let bound = Array(low[..<sharedBytes]) + position
        if bound.lexicographicallyPrecedes(high) { high = bound }
    }

    /// Narrows a range whose positions are keys.
    mutating func narrow(to keys: KeyRange) {
        // No key with an entry is this long, so the rest of a bound decides nothing. LMDB would refuse it.
        let most = Limits.indexedKeyBytes + 1
        begin(at: keys.low.prefix(most))
        if let high = keys.high { end(before: high.prefix(most)) }
    }
}

/// The keys from `low` on and below `high`.
struct KeyRange {
    private(set) var low: [UInt8]
    private(set) var high: [UInt8]?

    init(from: [UInt8], to: [UInt8]?, prefix: [UInt8]) {
        (low, high) = (from.lexicographicallyPrecedes(prefix) ? prefix : from, to)
        guard prefix.contains(where: { $0 != .max }) else { return }
        let end = IndexKey.end(ofPrefix: prefix)
        if to.map({ end.lexicographicallyPrecedes($0) }) ?? true { high = end }
    }

    func contains(_ key: RawSpan) -> Bool {
        if !low.isEmpty, key.order(low.span.bytes) < 0 { return false }
        guard let high else { return true }
        return key.order(high.span.bytes) < 0
    }
}

/// A binary heap of indices into a list of ranges. The caller says which of two comes first.
struct RangeHeap {
    private var indices: [Int]

    init(_ indices: [Int], by precedes: (Int, Int) -> Bool) {
        self.indices = indices
        for slot in (0..<indices.count / 2).reversed() { sink(slot, precedes) }
    }

    var first: Int? { indices.first }

    mutating func removeFirst(by precedes: (Int, Int) -> Bool) {
        indices.swapAt(0, indices.count - 1)
        indices.removeLast()
        sink(0, precedes)
    }

    /// Restores the order after the first element has changed.
    mutating func firstChanged(by precedes: (Int, Int) -> Bool) { sink(0, precedes) }

    private mutating func sink(_ slot: Int, _ precedes: (Int, Int) -> Bool) {
        var slot = slot
        while 2 * slot + 1 < indices.count {
            var child = 2 * slot + 1
            if child + 1 < indices.count, precedes(indices[child + 1], indices[child]) { child += 1 }
            guard precedes(indices[child], indices[slot]) else { return }
            indices.swapAt(slot, child)
            slot = child
        }
    }
}
