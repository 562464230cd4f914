import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// Takes one step of a SCAN. Rights are those of the step's snapshot, so a right that has gone ends the scan.
struct ScanHandler {
    private let exchange: Exchange
    private let scan: ScanState
    /// A brief step does little, and so passes the queue of long requests.
    private let isBrief: Bool

    /// What a brief step may read by an index: ranges, entries out of key order, records, and bytes of rows.
    private static let brief = (ranges: 16, entries: 1_024, records: 128, bytes: (64 << 10) - ScanState.headBytes)

    /// Returns nil if the scan has ended meanwhile.
    init?(_ exchange: Exchange, isBrief: Bool) {
        guard let scan = exchange.connection.scans[exchange.stream] else { return nil }
        (self.exchange, self.scan, self.isBrief) = (exchange, scan, isBrief)
    }

    func begin(_ view: borrowing ReadView) throws(ReadRefusal) {
        if scan.continuesLookup { return try continueLookup(view) }
        let message: Scan = scan.message
        // Another scan has turned out to be long since this one came, or this one is no prepared lookup after all.
        // Brief steps that end in a partial batch must be few.
        if isBrief, !exchange.connection.expectsLookups {
            return exchange.submit(.scan(scan), mustBeNewest: exchange.request.mustBeNewest)
        }
        guard let plan = exchange.plan(message.preamble.dataset, for: .scan, view) else { return }
        guard exchange.admits(message.preamble.fields, by: plan) else { return }
        scan.position = try message.paging.start(of: message.token, plan, view)
        if message.moment != LogIndex(0) { try beginMoment(view) }
        if isBrief { exchange.loop.turnMetrics.briefScans += 1 }
        // A lookup waits for no load, even if its connection had not expected one.
        if !isBrief, message.mayBeLookup, try exchange.loadState(of: plan.dataset, view) != .idle {
            try ScanHandler(exchange, isBrief: true)?.step(isFirst: true, view)
        } else {
            try step(isFirst: true, view)
        }
    }

    /// Ends the step that a lookup has begun, which a daily limit or a full batch has stopped.
    private func continueLookup(_ view: borrowing ReadView) throws(ReadRefusal) {
        scan.continuesLookup = false
        guard let plan = exchange.plan(scan.message.preamble.dataset, for: .scan, view) else { return }
        try exchange.gate.checkProgress(of: scan.batch)
        if scan.batch.awaitsShare { return try continueBatch(from: .at([]), began: .now(), plan, view) }
        try scan.send(isComplete: false, exchange.info(view, plan.schema.version), plan, exchange, view)
    }

    private func beginMoment(_ view: borrowing ReadView) throws(ReadRefusal) {
        guard scan.message.moment == Scan.newMoment else { return scan.moment = scan.message.moment }
        guard scan.moment == nil else { return }
        do throws(StoreError) {
            scan.moment = try exchange.loop.moments.take(
                of: scan.message.preamble.dataset, for: exchange.principal, exchange.loop.store, view,
                at: exchange.settings.clock())?.index
        } catch { throw .store(error) }
        if scan.moment == nil { throw .error(.loading) }
    }

    /// Nil for a scan that reads the newest records.
    private func moment(_ view: borrowing ReadView) throws(ReadRefusal) -> ExportMoment? {
        guard let index = scan.moment else { return nil }
        let moment = exchange.loop.moments.find(
            index, of: scan.message.preamble.dataset, for: exchange.principal, at: exchange.settings.clock())
        do throws(StoreError) { if let moment, try moment.canServe(beside: view) { return moment } } catch {
            throw .store(error)
        }
        throw .error(.momentLost)
    }

    /// `Exchange.lastLoad`; 0 for a scan of one moment, which no load concerns.
    private func lastLoad(_ view: borrowing ReadView) throws(ReadRefusal) -> LogIndex {
        scan.moment == nil ? try exchange.lastLoad(of: scan.message.preamble.dataset, view) : LogIndex(0)
    }

    private func send(isComplete: Bool, _ info: ReplyInfo, _ plan: AccessPlan, at moment: ExportMoment?, _ view: borrowing ReadView)
        throws(ReadRefusal)
    {
        var info = info
        if let moment { info.appliedIndex = moment.index }
        try scan.send(isComplete: isComplete, info, plan, exchange, view)
        if let moment, isComplete { exchange.loop.moments.release(moment, for: exchange.principal) }
    }

    func step(isFirst: Bool = false, _ view: borrowing ReadView) throws(ReadRefusal) {
        let (message, batch) = (scan.message, scan.batch)
        guard
            let step = QueryStep(
                .scan, on: message.preamble.dataset, message.selection, order: message.order, exchange, view),
            exchange.admits(message.preamble.fields, by: step.plan)
        else { return }
        let moment: ExportMoment? = try moment(view)
        if !isBrief, try lastLoad(view) != scan.partial?.lastLoad, let partial = scan.partial { restartBatch(partial) }
        var search: QueryPlan = try step.search(scan.progress, at: moment, view)
        // The step that completes an index touches no record, but a sort without it may be refused.
        if isFirst, search.lacksIndex, exchange.maySkipEntries, try step.hasUnbuiltIndex(view) {
            return exchange.retryWithEveryEntry()
        }
        let stepBegan: MonotonicTime = .now()
        if isFirst, message.mayBePrepared {
            do throws(StoreError) { try view.prepare(search, filter: message.selection.filter) } catch {
                throw .store(error)
            }
        }
        if !isFirst { try checkFolding(step.plan) }
        dropOutdatedRows(step.plan, view)
        if search.lacksIndex { return try sort(step, &search, isFirst: isFirst, since: stepBegan, at: moment, view) }
        scan.sort.batch = nil
        let (start, began) = (scan.partial?.start ?? scan.position, scan.partial?.began ?? stepBegan)
        let info: ReplyInfo = exchange.info(view, step.plan.schema.version, with: scan.partial?.basis)
        let (isFull, isComplete) = try fill(by: &search, at: moment, view)
        // Only a whole lookup may show a part of a load.
        if isBrief, !isComplete || search.effort.index == nil, try exchange.loadState(of: step.plan.dataset, view) != .idle {
            throw .error(.loading)
        }
        // A brief step that found no index says nothing of a long one.
        if !isBrief || search.effort.index != nil { step.note(search, &scan.progress, since: stepBegan, view) }
        try exchange.gate.checkProgress(of: batch)
        if isFirst, message.mayBeLookup {
            exchange.connection.expectsLookups = (isFull || isComplete) && wasLookup(search)
        }
        if isFull || isComplete || step.isTimeOver(since: began, scan.partial?.basis, scan.progress) {
            try send(isComplete: isComplete, info, step.plan, at: moment, view)
        } else {
            try continueBatch(from: start, began: began, step.plan, view)
        }
    }

    /// Takes a step of a batch whose order no index serves. Time does not end such a batch: the next one may have to
    /// read everything again.
    @inline(never)
    private func sort(
        _ step: QueryStep, _ search: inout QueryPlan, isFirst: Bool, since stepBegan: MonotonicTime,
        at moment: ExportMoment?, _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        if isBrief { _ = try lastLoad(view) }
        if let partial = scan.partial, step.isTooOld(partial.basis) {
            restartBatch(partial)
            return exchange.retryAfterBarrier()
        }
        let (start, began) = (scan.partial?.start ?? scan.position, scan.partial?.began ?? stepBegan)
        let sort: BatchSort = scan.sort.batch ?? nextSort(step.plan)
        (scan.sort.batch, search.sort) = (sort, sort)
        let isFull: Bool = try fill(by: &search, at: moment, view).isFull
        scan.sort.milliseconds += MonotonicTime.now().milliseconds(since: stepBegan)
        if !isBrief || search.effort.index != nil { step.note(search, &scan.progress, since: stepBegan, view) }
        if isFirst, scan.message.mayBeLookup { exchange.connection.expectsLookups = false }
        if let error = scan.sort.refusal(exchange.settings) {
            scan.sort = ScanSort()
            guard let end = try step.endOfPauseOfIndex(view) else { throw .error(error) }
            return exchange.refuse(step.plan, pausedUntil: end)
        }
        if scan.batch.omission != nil { sort.takeBack() }
        guard isFull || sort.isDrained else { return try continueBatch(from: start, began: began, step.plan, view) }
        try exchange.gate.checkProgress(of: scan.batch)
        let info: ReplyInfo = exchange.info(view, step.plan.schema.version, with: scan.partial?.basis)
        try send(isComplete: sort.isAtEnd, info, step.plan, at: moment, view)
    }

    /// The sort for the rest of the batch. That of a whole batch after the first may serve several.
    private func nextSort(_ plan: AccessPlan) -> BatchSort {
        let rows = scan.limits(exchange.connection, exchange.loop).rows - scan.batch.count
        let recordsMax = exchange.settings.sortedRecords
        guard scan.partial == nil, !scan.token.isEmpty else { return BatchSort(rows: rows, recordsMax: recordsMax) }
        return exchange.loop.keptSorts.sort(
            after: scan.token, rows: rows, rights: plan.rights, recordsMax: recordsMax, at: exchange.settings.clock())
    }

    /// Ends a scan like its token when `fold()` has changed its meaning. One that has sent nothing begins again.
    private func checkFolding(_ plan: AccessPlan) throws(ReadRefusal) {
        guard let folding = scan.folding, folding != plan.folding, scan.message.paging.mayFold else { return }
        guard scan.isAtFirstBatch else { throw .error(WireError(.invalidToken)) }
        if let partial = scan.partial { restartBatch(partial) }
    }

    /// Has the rows of earlier steps read again if the rights have changed since, or other data is personal now.
    private func dropOutdatedRows(_ plan: AccessPlan, _ view: borrowing ReadView) {
        guard let partial = scan.partial else { return }
        let holds: Bool = partial.holds(in: view.state, under: plan)
        if !holds { scan.sort.batch = nil }
        let hasOtherRights: Bool = !holds && partial.loggedRights != plan.rights
        if hasOtherRights || scan.batch.lacksLines(under: plan) { restartBatch(partial) }
    }

    private func restartBatch(_ partial: PartialBatch) {
        (scan.position, scan.partial, scan.sort.batch) = (partial.start, nil, nil)
        scan.batch.removeAll()
    }

    /// Adds as many rows as one step may, and moves the scan's position past them.
    private func fill(by search: inout QueryPlan, at moment: ExportMoment?, _ view: borrowing ReadView) throws(ReadRefusal) -> (
        isFull: Bool, isComplete: Bool
    ) {
        let batch: RowBatch = scan.batch
        let limits: BatchLimits = scan.limits(exchange.connection, exchange.loop)
        search.wantedRecords = limits.rows - batch.count
        var stepLimits: BatchLimits = limits
        if isBrief {
            (search.raceEntries, search.readsDataset) = (Self.brief.entries, false)
            stepLimits.softBytes = min(limits.softBytes, Self.brief.bytes)
        }
        defer { scan.progress.rest = exchange.loop.endStep() }
        let isComplete: Bool = try scan.fill(by: &search, stepLimits, examinedMax: beginSearch(), at: moment, exchange.gate, view)
        return (batch.omission != nil && !batch.awaitsShare || batch.isFull(by: limits), isComplete)
    }

    /// Returns how many records the step may examine. A long one may pause from here on.
    private func beginSearch() -> Int {
        guard isBrief else { return exchange.loop.beginStep(resuming: scan.progress.rest) }
        return min(exchange.settings.examinedMax, Self.brief.records * QueryPlan.recordCost + Self.brief.entries / 4)
    }

    /// Whether a brief step would have been enough.
    private func wasLookup(_ search: QueryPlan) -> Bool {
        search.effort.index != nil && search.paths.allSatisfy { $0.rangeCount <= Self.brief.ranges }
            && search.effort.entries <= Self.brief.entries && search.effort.records <= Self.brief.records
            && scan.batch.bytes < Self.brief.bytes
    }

    /// Leaves the rest of the batch to a next step.
    private func continueBatch(
        from start: ReadView.Start, began: MonotonicTime, _ plan: AccessPlan, _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        scan.partial = PartialBatch(
            start: start, policyIndex: view.state.policyIndex, validUntil: plan.validUntil, grants: plan.grants.count,
            loggedRights: scan.batch.isLogged ? plan.rights : nil, lastLoad: try lastLoad(view), began: began,
            basis: exchange.basis.older(of: scan.partial?.basis))
        exchange.submit(
            .scanStep(isPartial: true, scan.message.preamble.consistency), mustBeNewest: exchange.basis.isNewest)
    }
}

extension Scan {
    /// Whether it has a query that is quickly parsed and planned.
    var mayBeLookup: Bool {
        !(selection.filter.isEmpty && order.isEmpty) && selection.filter.utf8.count <= 256 && moment == LogIndex(0)
            && exceptions == nil
    }

    /// Whether it asks by a short filter alone.
    var mayBePrepared: Bool { order.isEmpty && token.isEmpty && !selection.hasKeys && mayBeLookup }
}
