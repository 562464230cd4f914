import Access
import Core
import Reads
import Records
import Store
import Wire

extension Level {
    /// Whether every member can search and count the line of a lookup, which has both its filter and its records.
    fileprivate var logsLookupsInOneLine: Bool { self >= .eight }
}

/// What a lookup leaves to an ordinary scan, if a daily limit or a full batch has stopped it.
package struct LookupRest {
    /// The rows so far, with their lines.
    package let rows: RowBatch
    /// Where the scan continues.
    package let position: ReadView.Start
}

/// Prepared lookups. They take the steps of a scan, in a `RowBatch` that all lookups of an event loop use in turn.
extension GatedRead {
    /// Answers a lookup, if one SCAN_BATCH ends it. Otherwise it sends nothing, and returns the rest.
    ///
    /// - Parameter found: of this snapshot, in which the lookup's plan must be the caller's.
    package func lookUp(
        _ lookup: borrowing GetBatch.Lookup, _ found: LookupsAhead.Found, fields: FieldMask?, limits: BatchLimits,
        info: ReplyInfo, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> LookupRest? {
        let (batch, plan) = (gate.lookupRows, lookup.bound.plan)
        let paging = Paging(use: .scan, selection: Selection(filter: lookup.filter), fields: fields, arrangement: "")
        batch.reset()
        let end: ReadView.ScanEnd = try fill(batch, with: found, lookup.bound.query, paging, plan, limits, view)
        let next: ReadView.Start = end.lastKey.map(batch.position) ?? .at([])
        guard end.isComplete || batch.omission == nil && batch.count == Int(lookup.limit) else {
            gate.lookupRows = RowBatch()
            return LookupRest(rows: batch, position: next)
        }
        plan.counts += ReadCounts(requests: 1, records: UInt64(batch.count), downloads: lookup.isDownload ? 1 : 0)
        let progress: ScanProgress = end.isComplete ? .complete : .paused
        try send(batch, by: paging, progress: progress, next: next, info: info, through: plan, view)
        return nil
    }

    private func fill(
        _ batch: RowBatch, with found: LookupsAhead.Found, _ query: Query, _ paging: Paging, _ plan: AccessPlan,
        _ limits: BatchLimits, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> ReadView.ScanEnd {
        let fields: FieldMask? = paging.fields
        let read: LoggedRead? = try beginStep(of: batch, query, fields: fields, through: plan, view)
        defer { endStep(of: batch, read) }
        if let read {
            read.isLookup = view.level.logsLookupsInOneLine
            try logQuestion(paging, query, of: batch, in: read, view)
        }
        let end: ReadView.ScanEnd
        do throws(StoreError) {
            end = try view.read(found, query, through: plan) { addRow($0, $1, fields: fields, to: batch, limits, read) }
        } catch { throw .store(error) }
        if batch.omission != nil { batch.pauseAtLimit = read?.pauseAtLimit }
        return end
    }
}

extension GetBatch.Lookup {
    /// Whether one batch would end it, unless it meets a daily limit. This logs, charges and keeps no row.
    package func fitsOneBatch(
        _ found: LookupsAhead.Found, fields: FieldMask?, limits: BatchLimits, _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        let trial = RowBatch()
        var rows: Int = 0
        _ = try view.read(found, bound.query, through: bound.plan) { key, record in
            _ = trial.appendScanRow(key, record, fields: fields)
            rows += 1
            return true
        }
        return trial.bytes < limits.softBytes && (rows < limits.rows || rows == Int(limit))
    }
}
