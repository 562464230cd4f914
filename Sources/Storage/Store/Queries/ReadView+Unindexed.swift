import Access
import Core
import Records

/// The ways of `find` that read no index.
extension ReadView {
    /// Reads the records of these ascending keys. Each costs the same, whether it is shown, hidden or absent.
    func seek(
        _ sought: [[UInt8]], within keys: KeyRange, _ search: inout QueryPlan, examinedMax: Int, _ body: Found
    ) throws(StoreError) -> ScanEnd {
        let query: Query = search.query
        let costMax: Int = search.effort.cost + min(examinedMax, Int.max - search.effort.cost)
        var pause: PauseCheck = PauseCheck(self)
        for key in sought {
            guard keys.contains(key.span.bytes) else { continue }
            var foldedBytes: Int = 0
            let goesOn: Bool? = try get(key, through: search.plan, for: query.action) { record in
                record.answers(query, foldedBytes: &foldedBytes) ? body(key.span.bytes, record) : true
            }
            search.effort.records += 1
            search.effort.foldedBytes += foldedBytes
            let left: Int = costMax - search.effort.cost
            guard goesOn != false, left > 0, !pause.isDue(after: QueryPlan.recordCost, leaving: left) else {
                return ScanEnd(lastKey: key, isComplete: false)
            }
        }
        return ScanEnd(lastKey: nil, isComplete: true)
    }

    /// Reads a range of the dataset. A search for words ends sooner by the bytes that it folds. A sort ends at the first
    /// visible record beyond `search.visibleLeft`, so that its refusal does not depend on hidden records.
    func scanDataset(
        _ search: inout QueryPlan, from start: Start, to end: [UInt8]?, prefix: [UInt8], examinedMax: Int,
        _ body: Found
    ) throws(StoreError) -> ScanEnd {
        let (query, plan): (Query, AccessPlan) = (search.query, search.plan)
        guard search.visibleLeft != nil || query.filter?.hasWords == true else {
            return try scan(
                from: start, to: end, prefix: prefix, through: plan, for: query.action, examinedMax: examinedMax
            ) { key, record in record.answers(query) ? body(key, record) : true }
        }
        var (records, foldedBytes): (Int, Int) = (0, 0)
        let most: Int = search.visibleLeft ?? .max
        defer { search.visibleLeft? -= records }
        return try scan(
            from: start, to: end, prefix: prefix, through: plan, for: query.action, examinedMax: examinedMax
        ) { key, record in
            records += 1
            if records > most { return false }
            if record.answers(query, foldedBytes: &foldedBytes), !body(key, record) { return false }
            return records + foldedBytes / QueryPlan.foldedBytesPerRecord < examinedMax
        }
    }
}
