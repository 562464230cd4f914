import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// How the rows were read of a batch that is not full yet. It is not sent, since a short batch would tell how many
/// hidden records the step examined.
private struct PartialBatch {
    /// Where the search for the rows began.
    let start: ReadView.Start
    /// The rights that they were read under; under others they are read again.
    let policyIndex: LogIndex
    let validUntil: LogTime?
    /// `AccessPlan.rights`, if the scan has lines. While these stay, its rows do: reading them again would charge them
    /// twice.
    let loggedRights: UInt64?
    let began: MonotonicTime
    /// The basis of the oldest snapshot they are from.
    let basis: Basis

    /// Whether neither the catalogue nor a term or a pause has changed those rights.
    func holds(in state: AppliedState) -> Bool {
        policyIndex == state.policyIndex && validUntil.map { state.time < $0 } ?? true
    }
}

/// A scan, from its request to its last frame. Owned by its connection.
final class ScanState {
    let message: Scan
    /// Whether a step is queued or running. Otherwise the scan waits for credit.
    fileprivate(set) var isStepping: Bool = true
    private let caller: Caller
    /// Batches that may still be sent before the client grants more.
    private var credit: Int
    /// What the first batch is counted as, beside its records.
    private var uncounted: ReadCounts
    fileprivate let batch: RowBatch = RowBatch()
    /// Records that may still be sent; nil for no limit.
    fileprivate var remaining: Int?
    fileprivate var position: ReadView.Start = .at([])
    fileprivate var partial: PartialBatch?
    fileprivate var progress: SearchProgress = SearchProgress()
    /// When the next batch was asked for.
    fileprivate var askedAt: MonotonicTime = .now()
    /// The last step was after a barrier, and so are those that follow.
    fileprivate var mustBeNewest: Bool = false

    init(message: Scan, caller: Caller, isDownload: Bool) {
        uncounted = message.token.isEmpty ? ReadCounts(requests: 1, downloads: isDownload ? 1 : 0) : ReadCounts()
        self.message = message
        self.caller = caller
        credit = Int(message.credit)
        remaining = message.limit == 0 ? nil : Int(message.limit)
    }

    /// Adds credit. Returns the first step of the next batch if that may begin now.
    func nextStep(granting batches: UInt16, on stream: UInt32) -> Request? {
        credit += Int(batches)
        guard !isStepping, credit > 0 else { return nil }
        (isStepping, askedAt) = (true, .now())
        return Request(
            stream: stream, caller: caller, body: .scanStep(isPartial: false, message.preamble.consistency),
            mustBeNewest: mustBeNewest)
    }

    /// Accounts for the batch that is about to be sent. Returns what it adds to the statistics.
    fileprivate func completeBatch() -> ReadCounts {
        (partial, isStepping) = (nil, false)
        remaining = remaining.map { $0 - batch.count }
        credit -= 1
        uncounted.records = UInt64(batch.count)
        return exchange(&uncounted, with: ReadCounts())
    }
}

/// Takes one step of a SCAN. Rights are those of the step's snapshot, so a right that has gone ends the scan.
struct ScanHandler {
    private let exchange: Exchange
    private let scan: ScanState
    /// A brief step does little, and so passes the queue of long requests.
    private let isBrief: Bool

    /// Bytes of a SCAN_BATCH before its rows: header, info and their number.
    private static let headBytes: Int = Limits.frameHeaderBytes + 32 + 4
    /// What a brief step may read by an index: ranges, entries out of key order, records, and bytes of rows.
    private static let brief = (ranges: 16, entries: 1_024, records: 128, bytes: (64 << 10) - headBytes)

    /// Returns nil if the scan has ended meanwhile.
    init?(_ exchange: Exchange, isBrief: Bool) {
        guard let scan = exchange.connection.scans[exchange.stream] else { return nil }
        (self.exchange, self.scan, self.isBrief) = (exchange, scan, isBrief)
    }

    func begin(_ view: borrowing ReadView) throws(ReadRefusal) {
        let message: Scan = scan.message
        // Another scan has turned out to be long since this one came. Brief steps that end in a partial batch must be
        // few.
        if isBrief, !exchange.connection.expectsLookups {
            return exchange.submit(.scan(message), mustBeNewest: exchange.request.mustBeNewest)
        }
        guard let plan = exchange.plan(message.preamble.dataset, for: .scan, view) else { return }
        guard exchange.admits(message.preamble.fields, by: plan) else { return }
        scan.position = try message.paging.start(of: message.token, plan, view)
        if isBrief { exchange.loop.turnMetrics.briefScans += 1 }
        try step(isFirst: true, view)
    }

    func step(isFirst: Bool = false, _ view: borrowing ReadView) throws(ReadRefusal) {
        let (message, batch) = (scan.message, scan.batch)
        guard
            let step = QueryStep(
                .scan, on: message.preamble.dataset, message.selection, order: message.order, exchange, view),
            exchange.admits(message.preamble.fields, by: step.plan)
        else { return }
        var search: QueryPlan = try step.search(scan.progress, view)
        let stepBegan: MonotonicTime = .now()
        guard !search.lacksIndex else {
            if let end = try step.endOfPauseOfIndex(view) { return exchange.refuse(step.plan, pausedUntil: end) }
            step.note(search, &scan.progress, since: stepBegan, view)
            throw .error(.noIndex)
        }
        dropOutdatedRows(step.plan, view)
        let (start, began) = (scan.partial?.start ?? scan.position, scan.partial?.began ?? stepBegan)
        let info: ReplyInfo = exchange.info(view, step.plan.schema.version, with: scan.partial?.basis)
        let (isFull, isComplete) = try fill(by: &search, view)
        // A brief step that found no index says nothing of a long one.
        if !isBrief || search.effort.index != nil { step.note(search, &scan.progress, since: stepBegan, view) }
        try exchange.gate.checkProgress(of: batch)
        if isFirst, message.mayBeLookup {
            exchange.connection.expectsLookups = (isFull || isComplete) && wasLookup(search)
        }
        if isFull || isComplete || step.isTimeOver(since: began, scan.partial?.basis) {
            try send(isComplete: isComplete, info, step.plan, view)
        } else {
            continueBatch(from: start, began: began, step.plan, view)
        }
    }

    /// Has the rows of earlier steps read again if the rights have changed since, or other data is personal now.
    private func dropOutdatedRows(_ plan: AccessPlan, _ view: borrowing ReadView) {
        guard let partial = scan.partial else { return }
        let hasOtherRights: Bool = !partial.holds(in: view.state) && partial.loggedRights != plan.rights
        guard hasOtherRights || scan.batch.lacksLines(under: plan) else { return }
        (scan.position, scan.partial) = (partial.start, nil)
        scan.batch.removeAll()
    }

    /// Adds as many rows as one step may, and moves the scan's position past them.
    private func fill(by search: inout QueryPlan, _ view: borrowing ReadView) throws(ReadRefusal) -> (
        isFull: Bool, isComplete: Bool
    ) {
        let batch: RowBatch = scan.batch
        var limits = BatchLimits(
            rows: Int(scan.message.batchRecords), batchBytes: exchange.settings.batchBytes,
            frameBytes: exchange.connection.outbox.frameBytesMax, headBytes: Self.headBytes,
            tailBytes: Limits.pageTokenBytes)
        limits.rows = min(limits.rows, scan.remaining ?? .max)
        search.wantedRecords = limits.rows - batch.count
        var stepLimits: BatchLimits = limits
        let examinedMax: Int
        if isBrief {
            (search.raceEntries, search.readsDataset) = (Self.brief.entries, false)
            examinedMax = min(
                exchange.settings.examinedMax, Self.brief.records * QueryPlan.recordCost + Self.brief.entries / 4)
            stepLimits.softBytes = min(limits.softBytes, Self.brief.bytes)
        } else {
            examinedMax = exchange.settings.examinedInStep()
        }
        let end: ReadView.ScanEnd = try exchange.gate.fill(
            batch, for: scan.message, by: &search, from: scan.position, limits: stepLimits, examinedMax: examinedMax,
            view)
        if let last = end.lastKey { scan.position = batch.omission == nil ? .after(last) : .at(last) }
        return (batch.omission != nil || batch.isFull(by: limits), end.isComplete)
    }

    /// Whether a brief step would have been enough.
    private func wasLookup(_ search: QueryPlan) -> Bool {
        search.effort.index != nil && search.paths.allSatisfy { $0.rangeCount <= Self.brief.ranges }
            && search.effort.entries <= Self.brief.entries && search.effort.records <= Self.brief.records
            && scan.batch.bytes < Self.brief.bytes
    }

    private func continueBatch(
        from start: ReadView.Start, began: MonotonicTime, _ plan: AccessPlan, _ view: borrowing ReadView
    ) {
        scan.partial = PartialBatch(
            start: start, policyIndex: view.state.policyIndex, validUntil: plan.validUntil,
            loggedRights: scan.batch.isLogged ? plan.rights : nil, began: began,
            basis: exchange.basis.older(of: scan.partial?.basis))
        exchange.submit(
            .scanStep(isPartial: true, scan.message.preamble.consistency), mustBeNewest: exchange.basis.isNewest)
    }

    private func send(isComplete: Bool, _ info: ReplyInfo, _ plan: AccessPlan, _ view: borrowing ReadView)
        throws(ReadRefusal)
    {
        plan.counts += scan.completeBatch()
        scan.mustBeNewest = exchange.basis.isNewest
        let progress: ScanProgress = isComplete ? .complete : scan.remaining == 0 ? .paused : .more
        try exchange.gate.send(
            scan.batch, for: scan.message, progress: progress, next: scan.position, info: info, through: plan, view)
        exchange.loop.requestMetrics.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: scan.askedAt))
        if progress == .more { exchange.connection.continueScan(exchange.stream) } else { exchange.finish() }
    }
}

extension Scan {
    /// Whether it has a query that is quickly parsed and planned.
    var mayBeLookup: Bool { !(selection.filter.isEmpty && order.isEmpty) && selection.filter.utf8.count <= 256 }
}
