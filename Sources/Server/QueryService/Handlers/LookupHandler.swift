import Access
import Catalogue
import Core
import Gate
import Store
import Wire

/// Answers a SCAN by a prepared lookup, without parsing or planning. Owned by one event loop.
struct LookupHandler {
    private let buffer: LookupBuffer = LookupBuffer()

    /// Returns false if an ordinary scan must answer. Nothing has been logged, charged or counted then.
    func answer(_ scan: ScanState, _ exchange: borrowing Exchange, _ view: borrowing ReadView) throws(ReadRefusal)
        -> Bool
    {
        guard let lookup = scan.lookup else { return false }
        guard let plan = exchange.plan(scan.message.preamble.dataset, for: .scan, view),
            exchange.admits(scan.message.preamble.fields, by: plan)
        else { return true }
        // The rights may have changed since the request came.
        guard plan === lookup.plan else { return false }
        if exchange.releaseSpeculation(under: plan) {
            exchange.loop.queryMetrics.lookedUp(by: lookup.prepared.index.id)
            scan.recordLatency(in: exchange.loop)
            return true
        }
        let info: ReplyInfo = exchange.info(view, plan.schema.version)
        let limits: BatchLimits = scan.limits(exchange.connection, exchange.settings)
        let found: QueryPlan?
        do throws(StoreError) { found = try view.search(lookup, rows: limits.rows, in: buffer) } catch {
            throw .store(error)
        }
        guard var search = found else { return false }
        let isComplete: Bool = try scan.fill(by: &search, limits, examinedMax: .max, exchange.gate, view)
        exchange.trace(search)
        exchange.loop.queryMetrics.lookedUp(by: lookup.prepared.index.id)
        try exchange.gate.checkProgress(of: scan.batch)
        if scan.batch.awaitsShare {
            try ScanHandler(copy exchange, isBrief: true)?.continueBatch(from: .at([]), began: .now(), plan, view)
            return true
        }
        try scan.send(isComplete: isComplete, info, plan, exchange, view)
        return true
    }
}
