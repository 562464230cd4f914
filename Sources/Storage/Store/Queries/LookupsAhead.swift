import Access
import Core
import LMDB
import Records

/// Prepared lookups that are about to be answered from one snapshot. They descend the tree of indexes together, and
/// then that of records, so memory is waited for once. Owned by one event loop, which keeps it for its memory.
///
/// `ReadView.add` numbers the lookups from 0, `ReadView.fetch` reads their entries, and `found` has the results.
package final class LookupsAhead {
    /// The entries from `low` on and below `high`, which are parts of `bounds`.
    struct Bounds {
        let low: Range<Int>, high: Range<Int>
        /// Nil if the record's key follows `low` in each entry.
        let layout: IndexKey?
    }

    struct Search {
        /// Its part of `ranges`.
        let ranges: Range<Int>
        /// Negative if an ordinary search must answer.
        let entriesMax: Int
        /// Its part of `keys`; nil if an ordinary search must answer.
        var keys: Range<Int>?
    }

    /// The keys of one lookup's records, in key order. Good until `removeAll`.
    package struct Found {
        let ahead: LookupsAhead
        let keys: Range<Int>

        /// The number of the keys.
        package var count: Int { keys.count }
    }

    // Nothing calls back while these change, so exclusivity is not checked.
    @exclusivity(unchecked) var searches: [Search] = []
    @exclusivity(unchecked) private(set) var ranges: [Bounds] = []
    @exclusivity(unchecked) private(set) var bounds: [UInt8] = []
    /// The keys of all records, one after the other, and where each is.
    @exclusivity(unchecked) private(set) var keyBytes: [UInt8] = []
    @exclusivity(unchecked) private(set) var keys: [Range<Int>] = []
    /// The dataset of each search.
    @exclusivity(unchecked) var datasets: [DatasetID] = []
    /// The errors that searches have met, by their numbers.
    @exclusivity(unchecked) var failures: [Int: StoreError] = [:]
    @exclusivity(unchecked) private var scratch: [UInt8] = []
    /// The beginning of each of `ranges`.
    let entries: Lookahead = Lookahead()
    /// The record of each of `keys`.
    let records: RecordsAhead = RecordsAhead()
    /// Whether the indexes that were asked for are usable at one log index. Many plans share an index.
    var usable: (at: LogIndex?, indexes: [UInt32: Bool]) = (nil, [:])

    /// Creates one without lookups.
    package init() {}

    /// The number of lookups.
    package var count: Int { searches.count }

    /// Returns what a lookup has found. Returns nil if an ordinary search must answer: there are more entries than
    /// rows were wanted or `Limits.lookupEntries`, its plan has ended, or the status of an index has changed.
    package func found(_ number: Int) throws(StoreError) -> Found? {
        if !failures.isEmpty, let error = failures[number] { throw error }
        return searches[number].keys.map { Found(ahead: self, keys: $0) }
    }

    /// Forgets the lookups.
    package func removeAll() {
        guard !searches.isEmpty else { return }
        searches.removeAll(keepingCapacity: true)
        ranges.removeAll(keepingCapacity: true)
        bounds.removeAll(keepingCapacity: true)
        datasets.removeAll(keepingCapacity: true)
        removeKeys(from: 0)
        failures = [:]
        entries.removeAll()
        records.removeAll()
    }

    func addRange(_ range: PreparedLookup.Range, of lookup: borrowing BoundLookup) {
        let (prepared, start) = (lookup.prepared, bounds.count)
        scratch.removeAll(keepingCapacity: true)
        withUnsafeBytes(of: prepared.index.id.bigEndian) { scratch.append(contentsOf: $0) }
        for binding in range.bindings { IndexKey.append(lookup.value(of: binding), to: &scratch) }
        let middle: Int
        if let interval = range.interval {
            let within = EntryRange(interval, after: scratch)
            middle = start + within.low.count
            bounds += within.low + within.high
        } else {
            bounds += scratch
            middle = bounds.count
            scratch = IndexKey.end(ofPrefix: exchange(&scratch, with: []))
            bounds += scratch
        }
        let bindsAll: Bool = range.bindings.count == prepared.index.columns.count
        let layout: IndexKey? = bindsAll ? nil : IndexKey(prepared.index, prepared.schema)
        ranges.append(Bounds(low: start..<middle, high: middle..<bounds.count, layout: layout))
        let bytes: [UInt8] = bounds
        entries.append(prepared.index.id, bytes.span.bytes.extracting(start + IndexKey.prefixBytes..<middle))
    }

    func addKey(_ key: RawSpan) {
        keys.append(keyBytes.count..<keyBytes.count + key.byteCount)
        key.withUnsafeBytes { keyBytes.append(contentsOf: $0) }
    }

    /// The keys from `first` on must not be sorted yet.
    func removeKeys(from first: Int) {
        guard first < keys.count else { return }
        keyBytes.removeLast(keyBytes.count - (first == 0 ? 0 : keys[first].lowerBound))
        keys.removeLast(keys.count - first)
    }

    func sortKeys(from first: Int) {
        guard keys.count - first > 1 else { return }
        keys[first...].sort { [keyBytes] in keyBytes[$0].lexicographicallyPrecedes(keyBytes[$1]) }
    }
}
