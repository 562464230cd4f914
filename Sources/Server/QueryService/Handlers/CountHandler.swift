import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// COUNT, step by step: by the entries of an index where they decide it, otherwise by records in key order.
extension Answering {
    /// - Parameter receipt: of a count that begins again.
    func count(_ message: Count, receipt: Receipt = Receipt(), _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard let plan = plan(message.preamble.dataset, for: .count, view, &plans),
            let position = position(message.token, of: message.paging, plan, view)
        else { return }
        let state = CountState(
            message: message, position: position, policyIndex: view.state.policyIndex, validUntil: plan.validUntil,
            began: MonotonicTime.now(), receipt: receipt)
        stepCount(state, view, &plans)
    }

    func stepCount(_ state: CountState, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        var state = state
        let message = state.message
        // A total of two policies would be nobody's.
        let time = view.state.time
        guard state.policyIndex == view.state.policyIndex, state.validUntil.map({ time < $0 }) ?? true else {
            state.entries?.view.release()
            return count(message, receipt: state.receipt, view, &plans)
        }
        guard let plan = plan(message.preamble.dataset, for: .count, view, &plans),
            let question = question(message.paging, plan, view, &plans)
        else { return }
        if state.receipt.id == 0, let personal = plan.personal, personal.isAsked(by: message.selection, question) {
            guard let read = beginLogged(.count, plan, personal, asked: question.fields, view),
                ask(message.paging, question, in: read)
            else { return }
            state.receipt = receipt(of: read)
        }
        guard var search = search(question, plan, state.progress, view) else { return }
        let began = MonotonicTime.now()
        let isFirstStep = state.tally == nil
        // Room for the header, the info and a token.
        let room = connection.frameBytesMax - Limits.pageTokenBytes - 128
        var tally = state.tally ?? Tally(groupedBy: question.group.flatMap { plan.schema.field($0) }, bytesMax: room)
        state.tally = tally
        do throws(StoreError) {
            var outcome = EntryOutcome.abandoned
            // Entries are not in key order: they cannot go on from a key, and would all be read for a few keys.
            if isFirstStep, message.token.isEmpty, !message.selection.hasKeys,
                let count = try view.entryCount(&search, into: tally)
            {
                note(count.search, of: message.selection, plan, &state.progress, since: began, view)
                outcome = try begin(count, &state, view)
            } else if state.entries != nil {
                outcome = try stepEntries(&state, plan)
            }
            if case .abandoned = outcome, state.entries.take() != nil { state.basis = nil }
            state.basis = basis.older(of: state.basis)
            switch outcome {
            case .more: return goOn(state)
            case let .complete(tally): return answer(tally, token: [], state, plan, view)
            case .abandoned: state.tally = nil
            }
            var hasRoom = true
            let selection = message.selection
            let end = try view.find(
                &search, from: ReadView.Start(state.position), keys: (selection.from, selection.to, selection.prefix),
                examinedMax: settings.examinedInStep()
            ) { _, record in
                hasRoom = tally.add(record)
                return hasRoom
            }
            note(search, of: selection, plan, &state.progress, since: began, view)
            guard !end.isComplete, let last = end.lastKey else { return answer(tally, token: [], state, plan, view) }
            (state.position, state.tally) = (hasRoom ? .after(last) : .at(last), tally)
            if hasRoom, !isTimeOver(since: state.began, state.basis) { return goOn(state) }
            answer(tally, token: token(state.position, of: message.paging, plan, view), state, plan, view)
        } catch { connection.fail(stream, worker.found(error)) }
    }

    private func goOn(_ state: CountState) {
        connection.submit(
            Request(stream: stream, caller: request.caller, body: .countStep(state), mustBeNewest: basis.isNewest))
    }

    private func answer(
        _ tally: Tally, token: [UInt8], _ state: CountState, _ plan: AccessPlan, _ view: borrowing ReadView
    ) {
        let info = info(view, plan.schema.version, with: state.basis)
        if state.message.token.isEmpty { plan.counts.requests += 1 }
        let groups = tally.groups.map { Counted.Group(value: $0.value, records: $0.records) }
        let start = connection.out.beginFrame(.counted, stream: stream)
        Counted(info: info, records: tally.records, token: token, groups: groups).encode(into: &connection.out)
        end(frame: start, state.receipt)
    }

    // MARK: Entries

    private enum EntryOutcome {
        case more
        case complete(Tally)
        /// What was counted is of no use. The records are counted instead, from the first one.
        case abandoned
    }

    /// The first step reads the turn's snapshot. Only a count that needs more keeps one.
    private func begin(
        _ fresh: EntryCount, _ state: inout CountState, _ view: borrowing ReadView
    ) throws(StoreError) -> EntryOutcome {
        var count = fresh
        switch try count.step(in: view, examinedMax: settings.examinedInStep()) {
        case .complete: return .complete(count.tally)
        case .tooManyGroups: return .abandoned
        case .more: break
        }
        guard let place = try worker.keptViews.keep(worker.store, at: settings.clock()) else { return .abandoned }
        // It is newer than the turn's if a write came in between.
        let resumed = try place.view?.withReadView { kept throws(StoreError) -> EntryCount? in
            count.fits(kept) ? count : fresh.moved(to: kept)
        }
        guard let resumed = resumed ?? nil else { return .abandoned }
        state.entries = (resumed, place)
        return .more
    }

    private func stepEntries(_ state: inout CountState, _ plan: AccessPlan) throws(StoreError) -> EntryOutcome {
        guard let (earlier, place) = state.entries else { return .abandoned }
        var (count, outcome) = (earlier, EntryOutcome.abandoned)
        // Another plan of the same policy: a term has begun or ended.
        if let kept = place.view, count.isBy(plan), !isTooOld(state.basis) {
            let progress = try kept.withReadView { view throws(StoreError) in
                try count.step(in: view, examinedMax: settings.examinedInStep())
            }
            if progress == .more {
                state.entries = (count, place)
                return .more
            }
            if progress == .complete { outcome = .complete(count.tally) }
        }
        place.release()
        return outcome
    }
}
