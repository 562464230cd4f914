import Access
import Core
import Records

/// The next records of an ordered scan that no index serves, for one batch or several. Its steps read the whole
/// selection and keep the first positions. Then they read those records again, since the snapshots have changed.
///
/// Positions are an index's, so the next batch may use one. Owned by its scan, which drops it when rights change.
package final class BatchSort {
    /// Why the selection is not sorted. No hidden record plays a part in it.
    package enum Refusal: Sendable { case tooManyRecords, longKey, unorderedKind }

    package private(set) var refusal: Refusal?
    private let rows: Int
    /// The visible records that may still be read.
    private var recordsLeft: Int
    /// Where the pass over the selection goes on; nil after its end.
    private var nextKey: ReadView.Start? = .at([])
    private var kept: FirstPositions?
    /// The kept positions whose records were read again.
    private var taken: Int = 0

    /// - Parameter rows: that it selects, at least 1.
    package init(rows: Int, recordsMax: Int = Limits.sortedRecords) { (self.rows, recordsLeft) = (rows, recordsMax) }

    /// Whether a part of the selection is still unread.
    package var isSelecting: Bool { nextKey != nil }
    /// Whether all of its records were handed out.
    package var isDrained: Bool { !isSelecting && taken == kept?.entries.count }
    /// Whether no record follows those that were handed out.
    package var isAtEnd: Bool { isDrained && kept?.isCut == false }

    /// Whether it has the positions for a further batch of so many rows, or all that are left.
    package func serves(rows: Int) -> Bool { kept.map { !$0.isCut || $0.entries.count - taken >= rows } ?? false }

    /// Has the last record handed out again, since its batch has left it out.
    package func takeBack() { taken -= 1 }

    /// A step of `ReadView.find`. It has no `lastKey` while it selects, and after a refusal.
    func step(
        _ search: inout QueryPlan, _ order: Query.Order, from start: ReadView.Start,
        keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]), examinedMax: Int, in view: borrowing ReadView,
        _ body: ReadView.Found
    ) throws(StoreError) -> ReadView.ScanEnd {
        let column: SortColumn = SortColumn(order, search.schema)
        if !column.kind.hasOrder { refusal = .unorderedKind }
        if refusal == nil { try select(&search, column, from: start, keys: keys, examinedMax: examinedMax, in: view) }
        guard !isSelecting, let kept else { return ReadView.ScanEnd(lastKey: nil, isComplete: false) }
        return try read(kept, search, column, examinedMax: examinedMax, in: view, body)
    }

    /// Reads the next part of the selection in key order, by any index that serves the filter.
    private func select(
        _ search: inout QueryPlan, _ column: SortColumn, from start: ReadView.Start,
        keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]), examinedMax: Int, in view: borrowing ReadView
    ) throws(StoreError) {
        guard let from = nextKey else { return }
        var pass: QueryPlan = try view.search(search.query.unordered, through: search.plan)
        (pass.raceEntries, pass.readsDataset, pass.visibleLeft) = (search.raceEntries, search.readsDataset, recordsLeft)
        var first: FirstPositions = kept.take() ?? FirstPositions(capacity: rows, by: column)
        var (position, hasLongKey, textBytes): ([UInt8], Bool, Int) = ([], false, 0)
        let end: ReadView.ScanEnd = try view.find(&pass, from: from, keys: keys, examinedMax: examinedMax) {
            key, record in
            column.position(of: record, key: key, into: &position)
            hasLongKey = key.byteCount > column.keyBytesMax
            if column.includes(position, from: start) { first.add(position, keyBytes: key.byteCount) }
            textBytes += column.textBytes(of: record)
            return !hasLongKey && textBytes / QueryPlan.foldedBytesPerRecord < examinedMax
        }
        (search.effort, search.scanned) = (pass.effort, pass.scanned)
        recordsLeft = (pass.visibleLeft ?? 0) - pass.effort.records
        if recordsLeft < 0 || hasLongKey {
            refusal = recordsLeft < 0 ? .tooManyRecords : .longKey
        } else if end.isComplete {
            first.sort()
            nextKey = nil
        } else if let last = end.lastKey {
            nextKey = .after(last)
        }
        kept = first
    }

    /// Hands out the next kept records through mask and filter. Skips those that have moved or gone.
    private func read(
        _ first: FirstPositions, _ search: QueryPlan, _ column: SortColumn, examinedMax: Int,
        in view: borrowing ReadView, _ body: ReadView.Found
    ) throws(StoreError) -> ReadView.ScanEnd {
        let (bytes, query): ([UInt8], Query) = (first.bytes, search.query)
        var (position, left, goesOn): ([UInt8], Int, Bool) = ([], examinedMax, true)
        var pause: PauseCheck = PauseCheck(view)
        while goesOn, taken < first.entries.count {
            let entry: FirstPositions.Entry = first.entries[taken]
            let key: [UInt8] = Array(bytes[entry.key])
            var foldedBytes: Int = 0
            let wantsMore: Bool? = try view.get(key, through: search.plan, for: query.action) { record in
                foldedBytes = column.textBytes(of: record)
                column.position(of: record, key: key.span.bytes, into: &position)
                guard record.answers(query, foldedBytes: &foldedBytes), position[...] == bytes[entry.position]
                else { return true }
                return body(key.span.bytes, record)
            }
            taken += 1
            left -= QueryPlan.recordCost + foldedBytes / QueryPlan.foldedBytesPerRecord
            goesOn = wantsMore != false && left > 0 && !pause.isDue(after: QueryPlan.recordCost, leaving: left)
        }
        let last: [UInt8]? = taken == 0 ? nil : Array(bytes[first.entries[taken - 1].position])
        return ReadView.ScanEnd(lastKey: last, isComplete: goesOn && isAtEnd)
    }
}
