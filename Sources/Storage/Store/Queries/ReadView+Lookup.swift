import Access
import Catalogue
import Core
import LMDB
import Records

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

    /// Adds a lookup that wants at most so many rows. Its plan may be of an earlier snapshot.
    package func add(_ lookup: borrowing BoundLookup, rows: Int, to ahead: LookupsAhead) {
        let first: Int = ahead.ranges.count
        var entriesMax: Int = -1
        if lookup.plan.holds(policyIndex: state.policyIndex, at: state.time) {
            // An ordinary search meets an error too, and reports it.
            if (try? isCurrent(lookup.prepared, ahead)) == true {
                entriesMax = min(rows, Limits.lookupEntries)
                for range in lookup.prepared.ranges { ahead.addRange(range, of: lookup) }
            } else {
                lookup.plan.forget(lookup.prepared)
            }
        }
        ahead.searches.append(LookupsAhead.Search(ranges: first..<ahead.ranges.count, entriesMax: entriesMax))
        ahead.datasets.append(lookup.plan.dataset)
    }

    /// Reads the entries of all lookups, and has their records fetched from memory. It shows nothing.
    package func fetch(_ ahead: LookupsAhead) {
        guard ahead.count > 0 else { return }
        if ahead.entries.count >= Self.aheadMin {
            reader.transaction.fetch(ahead.entries, in: Databases.indexesName, valueBytes: 0)
        }
        for number in 0..<ahead.count {
            let (search, first) = (ahead.searches[number], ahead.keys.count)
            do throws(StoreError) {
                // Each range is searched, also after too many entries: the time must not tell which range had them.
                for range in search.ranges { try readEntries(of: range, keysMax: first + search.entriesMax, ahead) }
            } catch { ahead.failures[number] = error }
            guard ahead.keys.count - first <= search.entriesMax else {
                ahead.removeKeys(from: first)
                continue
            }
            ahead.sortKeys(from: first)
            ahead.searches[number].keys = first..<ahead.keys.count
            let bytes: [UInt8] = ahead.keyBytes
            for key in first..<ahead.keys.count {
                ahead.records.append(bytes.span.bytes.extracting(ahead.keys[key]), in: ahead.datasets[number])
            }
        }
        fetch(ahead.records)
    }

    /// Adds the keys of a range's entries, until there are more than `keysMax` in all.
    private func readEntries(of number: Int, keysMax: Int, _ ahead: LookupsAhead) throws(StoreError) {
        let (range, bounds, first) = (ahead.ranges[number], ahead.bounds, ahead.keys.count)
        let low: RawSpan = bounds.span.bytes.extracting(range.low)
        let high: RawSpan = bounds.span.bytes.extracting(range.high)
        func take(_ entry: RawSpan) throws(StoreError) -> Bool {
            ahead.addKey(entry.extracting(try range.layout?.parts(of: entry).key ?? range.low.count..<entry.byteCount))
            return ahead.keys.count <= keysMax
        }
        if IndexEntries.walkLeaf(of: number, in: ahead.entries, from: low, to: high, reader.transaction, take) {
            return
        }
        ahead.removeKeys(from: first)
        _ = try IndexEntries.walk(from: low, to: high, reader.transaction, databases, take)
    }

    /// Whether planning would choose the same index in this snapshot. A build ends without a change of the policy.
    private func isCurrent(_ lookup: PreparedLookup, _ ahead: LookupsAhead) throws(StoreError) -> Bool {
        if lookup.checkedAt == state.position.index { return true }
        if ahead.usable.at != state.position.index { ahead.usable = (state.position.index, [:]) }
        for (index, isUsable) in lookup.statuses {
            let known: Bool? = ahead.usable.indexes[index.id]
            let isUsableNow: Bool = if let known { known } else { try status(of: index).isUsable }
            if known == nil { ahead.usable.indexes[index.id] = isUsableNow }
            guard isUsableNow == isUsable else { return false }
        }
        lookup.checkedAt = state.position.index
        return true
    }

    /// Calls with the records of a lookup that answer its query, in key order, until `body` says false.
    ///
    /// - Parameter found: of this snapshot, and of a lookup with this query and plan.
    package func read(_ found: LookupsAhead.Found, _ query: borrowing Query, through plan: AccessPlan, _ body: Found)
        throws(StoreError) -> ScanEnd
    {
        Self.check(plan, state.policyIndex)
        let bytes: [UInt8] = found.ahead.keyBytes
        var foldedBytes: Int = 0
        for number in found.keys {
            let (key, location) = (found.ahead.keys[number], found.ahead.records[number])
            let goesOn: Bool = try Self.visit(
                reader.transaction, databases, bytes.span.bytes.extracting(key), location, plan, query, &foldedBytes,
                body)
            guard goesOn else { return ScanEnd(lastKey: Array(bytes[key]), isComplete: false) }
        }
        return ScanEnd(lastKey: nil, isComplete: true)
    }
}
