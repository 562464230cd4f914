import Access
import Catalogue
import Core
import Records

/// The memory of one prepared lookup after another. Owned by one event loop.
package final class LookupBuffer {
    // Nothing calls back while these change, so exclusivity is not checked.
    /// The bounds of the range that is read.
    @exclusivity(unchecked) fileprivate var low: [UInt8] = []
    @exclusivity(unchecked) fileprivate var high: [UInt8] = []
    /// The keys of the records, one after the other.
    @exclusivity(unchecked) fileprivate var bytes: [UInt8] = []
    /// Where each key is in `bytes`.
    @exclusivity(unchecked) fileprivate var keys: [Range<Int>] = []
    /// Whether the indexes that were asked for are usable at one log index. Many plans share an index.
    fileprivate var usable: (at: LogIndex?, indexes: [UInt32: Bool]) = (nil, [:])

    /// Creates an empty buffer.
    package init() {}

    fileprivate func setBounds(_ range: PreparedLookup.Range, of index: UInt32, _ literals: [Value]) {
        low.removeAll(keepingCapacity: true)
        withUnsafeBytes(of: index.bigEndian) { low.append(contentsOf: $0) }
        for binding in range.bindings {
            switch binding {
            case let .literal(slot): IndexKey.append(literals[slot], to: &low)
            case let .value(value): IndexKey.append(value, to: &low)
            }
        }
        if let interval = range.interval {
            let entries = EntryRange(interval, after: low)
            (low, high) = (entries.low, entries.high)
        } else {
            high.removeAll(keepingCapacity: true)
            high.append(contentsOf: low)
            high = IndexKey.end(ofPrefix: exchange(&high, with: []))
        }
    }

    fileprivate func append(_ key: RawSpan) {
        keys.append(bytes.count..<bytes.count + key.byteCount)
        key.withUnsafeBytes { bytes.append(contentsOf: $0) }
    }

    fileprivate func sort() {
        if keys.count > 1 { keys.sort { [bytes] in bytes[$0].lexicographicallyPrecedes(bytes[$1]) } }
    }

    fileprivate func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        keys.removeAll(keepingCapacity: true)
    }
}

extension ReadView {
    /// Keeps the search with its plan as a prepared lookup, if it is one. No record or entry plays a part.
    ///
    /// - Parameter filter: the text of the search's filter.
    package func prepare(_ search: QueryPlan, filter: String) throws(StoreError) {
        // The first candidate wins every race in which it has as few entries as a lookup.
        guard let path = search.candidates.first, search.plan.lookup(for: filter) == nil,
            let lookup = PreparedLookup(
                search.query, text: filter, path: path, through: search.plan, schema: search.schema)
        else { return }
        for index in catalogue.dataset(search.plan.dataset)?.indexes ?? [] {
            let isUsable: Bool = try status(of: index).isUsable
            if !isUsable || search.paths.contains(where: { $0.index.id == index.id }) {
                lookup.statuses.append((index, isUsable))
            }
        }
        search.plan.keep(lookup)
    }

    /// Reads the entries of a lookup, and no record yet. Returns nil if an ordinary search must answer: there are more
    /// entries than `rows` or `Limits.lookupEntries`, or the status of an index has changed.
    ///
    /// The result is for one call of `find`, without a start or key bounds, before the buffer is used again.
    package func search(_ lookup: BoundLookup, rows: Int, in buffer: LookupBuffer) throws(StoreError) -> QueryPlan? {
        Self.check(lookup.plan, state.policyIndex)
        let prepared: PreparedLookup = lookup.prepared
        guard try isCurrent(prepared, buffer) else {
            lookup.plan.forget(prepared)
            return nil
        }
        let entriesMax: Int = min(rows, Limits.lookupEntries)
        buffer.removeAll()
        // Each range is searched, also after too many entries: the time must not tell which range had them.
        for range in prepared.ranges {
            buffer.setBounds(range, of: prepared.index.id, lookup.literals)
            let bindsAll: Bool = range.bindings.count == prepared.index.columns.count
            let layout: IndexKey? = bindsAll ? nil : IndexKey(prepared.index, prepared.schema)
            try walkEntries(from: buffer.low, to: buffer.high) { entry throws(StoreError) in
                buffer.append(entry.extracting(try layout?.parts(of: entry).key ?? buffer.low.count..<entry.byteCount))
                return buffer.keys.count <= entriesMax
            }
        }
        guard buffer.keys.count <= entriesMax else { return nil }
        buffer.sort()
        let effort = QueryPlan.Effort(index: prepared.index.id, entries: buffer.keys.count)
        return QueryPlan(
            query: lookup.query, plan: lookup.plan, schema: prepared.schema, paths: [], effort: effort, found: buffer)
    }

    /// Whether planning would choose the same index in this snapshot. A build ends without a change of the policy.
    private func isCurrent(_ lookup: PreparedLookup, _ buffer: LookupBuffer) throws(StoreError) -> Bool {
        if lookup.checkedAt == state.position.index { return true }
        if buffer.usable.at != state.position.index { buffer.usable = (state.position.index, [:]) }
        for (index, isUsable) in lookup.statuses {
            let known: Bool? = buffer.usable.indexes[index.id]
            let isUsableNow: Bool = if let known { known } else { try status(of: index).isUsable }
            if known == nil { buffer.usable.indexes[index.id] = isUsableNow }
            guard isUsableNow == isUsable else { return false }
        }
        lookup.checkedAt = state.position.index
        return true
    }

    /// Reads the records of a lookup's entries, in key order.
    func read(_ found: LookupBuffer, _ search: inout QueryPlan, _ body: Found) throws(StoreError) -> ScanEnd {
        let bytes: [UInt8] = found.bytes
        var locator: KeyLocator<IndexingIterator<[Range<Int>]>>?
        if isCold { locator = KeyLocator(found.keys.makeIterator(), in: bytes, of: search.plan.dataset) }
        for key in found.keys {
            let location: RecordLocation = locator?.next(in: self) ?? .unknown
            guard try visit(bytes.span.bytes.extracting(key), at: location, &search, body) else {
                return ScanEnd(lastKey: Array(bytes[key]), isComplete: false)
            }
        }
        return ScanEnd(lastKey: nil, isComplete: true)
    }
}
