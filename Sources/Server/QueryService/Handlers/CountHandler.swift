import Access
import Catalogue
import Core
import Gate
import Records
import Store
import Wire

/// A count between two of its steps. Only the whole, or what a stretch of time was enough for, is answered: the result
/// of a step of so and so many records would tell how many of them are hidden.
struct CountState {
    let message: Count
    /// The total so far; nil before the first step.
    fileprivate var tally: Tally?
    fileprivate var position: ReadView.Start
    /// The rights that the total was counted under, and when a term or a pause ends them.
    let policyIndex: LogIndex
    let validUntil: LogTime?
    /// The number of its grants. The clocks may end one before the log's time does.
    let grants: Int
    /// `Exchange.lastLoad` at its first step.
    let lastLoad: LogIndex
    let began: MonotonicTime
    /// The basis of the oldest snapshot so far; nil before the first.
    fileprivate var basis: Basis?
    fileprivate var permit: CountPermit?
    /// While it counts entries: how far it is, and the snapshot that it keeps.
    fileprivate var entries: (count: EntryCount, view: KeptViews.Slot)?
    fileprivate var progress = SearchProgress()
}

/// Answers COUNT step by step: by the entries of an index where they decide it, otherwise by records in key order.
struct CountHandler {
    let exchange: Exchange

    /// - Parameter permit: the earlier permit of a count that begins again.
    func begin(_ message: Count, permit: CountPermit? = nil, _ view: borrowing ReadView) throws(ReadRefusal) {
        guard let plan = exchange.plan(message.preamble.dataset, for: .count, view) else { return }
        let lastLoad = try exchange.lastLoad(of: plan.dataset, view)
        let state = CountState(
            message: message, position: try message.paging.start(of: message.token, plan, view),
            policyIndex: view.state.policyIndex, validUntil: plan.validUntil, grants: plan.grants.count,
            lastLoad: lastLoad, began: MonotonicTime.now(), permit: permit)
        try step(state, view)
    }

    func step(_ state: CountState, _ view: borrowing ReadView) throws(ReadRefusal) {
        var state = state
        let message = state.message
        // A total of two policies would be nobody's.
        let time = view.state.time
        guard state.policyIndex == view.state.policyIndex, state.validUntil.map({ time < $0 }) ?? true else {
            state.entries?.view.release()
            return try begin(message, permit: state.permit, view)
        }
        guard
            let step = QueryStep(
                .count, on: message.preamble.dataset, message.selection, group: message.group, exchange, view)
        else { return }
        let plan: AccessPlan = step.plan
        let lastLoad = try state.tally == nil ? state.lastLoad : exchange.lastLoad(of: plan.dataset, view)
        guard plan.grants.count == state.grants, lastLoad == state.lastLoad else {
            state.entries?.view.release()
            return try begin(message, permit: state.permit, view)
        }
        if step.query.groupsByValues, step.group?.kind != .string, exchange.connection.features & Feature.questions == 0
        {
            throw .error(
                WireError(.invalidRequest, detail: "this client cannot read groups by int64 or date: upgrade it"))
        }
        let permit: CountPermit = try exchange.gate.admit(message, step.query, after: state.permit, through: plan, view)
        state.permit = permit
        var search: QueryPlan = try step.search(state.progress, view)
        let result: (tally: Tally, next: ReadView.Start?)?
        do throws(StoreError) { result = try count(&state, by: &search, step, view) } catch { throw .store(error) }
        guard let result else { return exchange.submit(.countStep(state), mustBeNewest: exchange.basis.isNewest) }
        if message.token.isEmpty, !result.tally.hasTooManyValues { plan.counts.requests += 1 }
        let info: ReplyInfo = exchange.info(view, plan.schema.version, with: state.basis)
        try exchange.gate.send(result.tally, permit: permit, next: result.next, info: info, through: plan, view)
        exchange.finish()
    }

    /// Returns the total to answer, and where it goes on unless it is complete. Returns nil if another step follows.
    private func count(
        _ state: inout CountState, by search: inout QueryPlan, _ step: QueryStep, _ view: borrowing ReadView
    ) throws(StoreError) -> (tally: Tally, next: ReadView.Start?)? {
        let message: Count = state.message
        let began = MonotonicTime.now()
        let isFirstStep = state.tally == nil
        // The rest of the frame is for the header, the info and a token.
        let bytesMax: Int = exchange.connection.outbox.frameBytesMax - Limits.pageTokenBytes - 128
        var tally =
            state.tally ?? Tally(groupedBy: step.group, bytesMax: bytesMax, isByValues: step.query.groupsByValues)
        state.tally = tally
        var outcome = EntryOutcome.abandoned
        // Entries are not in key order: they cannot go on from a key, and would all be read for a few keys.
        if isFirstStep, message.token.isEmpty, !message.selection.hasKeys,
            let count = try view.entryCount(&search, into: tally)
        {
            step.note(count.search, &state.progress, since: began, view)
            outcome = try beginEntries(count, &state, view)
        } else if state.entries != nil {
            outcome = try stepEntries(&state, step)
        }
        if case .abandoned = outcome, state.entries.take() != nil { state.basis = nil }
        state.basis = exchange.basis.older(of: state.basis)
        switch outcome {
        case .more: return nil
        case let .complete(tally): return (tally, nil)
        case .abandoned: state.tally = nil
        }
        let (end, fits) = try countRecords(&state, by: &search, into: &tally, view)
        step.note(search, &state.progress, since: began, view)
        guard !end.isComplete, let last = end.lastKey else { return (tally, nil) }
        (state.position, state.tally) = (fits ? .after(last) : .at(last), tally)
        if fits, !step.isTimeOver(since: state.began, state.basis, state.progress) { return nil }
        return (tally, state.position)
    }

    /// Takes a step through the records. `fits` is false if it ends at a record for whose group there is no space.
    private func countRecords(
        _ state: inout CountState, by search: inout QueryPlan, into tally: inout Tally, _ view: borrowing ReadView
    ) throws(StoreError) -> (end: ReadView.ScanEnd, fits: Bool) {
        let examinedMax: Int = exchange.loop.beginStep(resuming: state.progress.rest)
        defer { state.progress.rest = exchange.loop.endStep() }
        var fits = true
        let selection = state.message.selection
        if tally.records == 0, let permit = state.permit, permit.isLogged {
            let end = try view.find(
                &search, from: state.position, keys: (selection.from, selection.to, selection.prefix),
                examinedMax: examinedMax
            ) { key, record in
                if tally.records == 0 { permit.noteFirst(record, key: key) }
                fits = tally.add(record)
                return fits
            }
            return (end, fits)
        }
        let end = try view.find(
            &search, from: state.position, keys: (selection.from, selection.to, selection.prefix),
            examinedMax: examinedMax
        ) { _, record in
            fits = tally.add(record)
            return fits
        }
        return (end, fits)
    }

    // MARK: Entries

    private enum EntryOutcome {
        case more
        case complete(Tally)
        /// What was counted is of no use. The records are counted instead, from the first one.
        case abandoned
    }

    /// The first step reads the turn's snapshot. Only a count that needs more keeps one.
    private func beginEntries(
        _ fresh: EntryCount, _ state: inout CountState, _ view: borrowing ReadView
    ) throws(StoreError) -> EntryOutcome {
        var count = fresh
        switch try advance(&count, for: state.permit, in: view) {
        case .complete: return .complete(count.tally)
        case .tooManyGroups: return count.tally.hasTooManyValues ? .complete(count.tally) : .abandoned
        case .more: break
        }
        guard let slot = try exchange.loop.keptViews.keep(exchange.loop.store, at: exchange.settings.clock()) else {
            return .abandoned
        }
        // It is newer than the turn's if a write came in between.
        let resumed = try slot.view?.withReadView { kept throws(StoreError) -> EntryCount? in
            count.fits(kept) ? count : fresh.moved(to: kept)
        }
        guard let resumed = resumed ?? nil else { return .abandoned }
        state.entries = (resumed, slot)
        return .more
    }

    private func stepEntries(_ state: inout CountState, _ step: QueryStep) throws(StoreError) -> EntryOutcome {
        guard let (earlier, slot) = state.entries else { return .abandoned }
        var (count, outcome) = (earlier, EntryOutcome.abandoned)
        // Another plan of the same policy: a term has begun or ended.
        if let kept = slot.view, count.isBy(step.plan), !step.isTooOld(state.basis) {
            let permit = state.permit
            let progress = try kept.withReadView { view throws(StoreError) in
                view.pace(by: exchange.loop.pacer)
                return try advance(&count, for: permit, in: view)
            }
            if progress == .more {
                state.entries = (count, slot)
                return .more
            }
            if progress == .complete || count.tally.hasTooManyValues { outcome = .complete(count.tally) }
        }
        slot.release()
        return outcome
    }

    /// Entries are answered only as a whole, so the rest of a paused step does not matter.
    private func advance(
        _ count: inout EntryCount, for permit: CountPermit?, in view: borrowing ReadView
    ) throws(StoreError) -> EntryCount.Progress {
        defer { _ = exchange.loop.endStep() }
        let before = count.search.effort.entries
        let progress = try count.step(in: view, examinedMax: exchange.loop.beginStep(resuming: nil))
        exchange.connection.tracer.update(exchange.stream) { $0.examined += count.search.effort.entries - before }
        if progress == .complete, count.tally.records == 1, let permit, permit.isLogged {
            try count.visitFirst(in: view) { key, record in
                permit.noteFirst(record, key: key)
                return true
            }
        }
        return progress
    }
}
