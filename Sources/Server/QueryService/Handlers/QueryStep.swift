import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// What SCAN and COUNT have in common, and what their page tokens are bound to.
struct Paging {
    let use: PageToken.Use
    let selection: Selection
    let fields: FieldMask?
    /// The order of a scan or the group of a count; empty for none.
    let arrangement: String

    /// Where it begins without a token.
    var start: PageToken.Position { .at(use == .scan && !arrangement.isEmpty ? [] : selection.from) }
}

extension Scan {
    var paging: Paging { Paging(use: .scan, selection: selection, fields: preamble.fields, arrangement: order) }
}

extension Count {
    var paging: Paging { Paging(use: .count, selection: selection, fields: nil, arrangement: group) }
}

/// The steps that SCAN and COUNT share. Each that returns nil or false has answered the request, or put it back.
extension Answering {
    /// The question over what the principal may see. A hidden field fails like one that does not exist.
    func question(
        _ paging: Paging, _ plan: AccessPlan, _ view: borrowing ReadView, _ plans: inout PlanCache
    ) -> Query? {
        let isScan = paging.use == .scan
        var isRevocable = false
        let result: Result<Query, Query.Failure>
        do throws(Query.Failure) {
            result = .success(
                try Query(
                    isScan ? .scan : .count, filter: paging.selection.filter, order: isScan ? paging.arrangement : "",
                    group: isScan ? "" : paging.arrangement, through: plan
                ) { list in
                    // No record of the list is read, so its pause does not count.
                    let time = view.state.time
                    let found = plans.plan(principal: principal, dataset: list, in: view.catalogue, at: time)?.described
                    isRevocable = found?.showsOnlyWhatIsOpen != true
                    return found?.actions.isEmpty == false
                })
        } catch { result = .failure(error) }
        // An older state may not know whether the caller sees the code list.
        if isRevocable, !basis.isNewest {
            again()
            return nil
        }
        if case let .failure(error) = result {
            let code: ErrorCode = error.isUnfitGroup ? .invalidRequest : .invalidCondition
            connection.fail(stream, WireError(code, position: error.position, detail: error.message))
        }
        return try? result.get()
    }

    /// Plans the question in this snapshot.
    func search(
        _ question: Query, _ plan: AccessPlan, _ progress: SearchProgress, _ view: borrowing ReadView
    ) -> QueryPlan? {
        do throws(StoreError) {
            var search = try view.search(question, through: plan)
            if progress.isRaceLost { search.raceEntries = 0 }
            return search
        } catch {
            connection.fail(stream, worker.found(error))
            return nil
        }
    }

    /// Notes how a step was served, for later steps and for administrators.
    func note(
        _ search: QueryPlan, of selection: Selection, _ plan: AccessPlan, _ progress: inout SearchProgress,
        since began: MonotonicTime, _ view: borrowing ReadView
    ) {
        if search.effort.isRaceLost, search.readsDataset { progress.isRaceLost = true }
        defer { progress.isNoted = true }
        if let index = search.effort.index {
            if !progress.isNoted { worker.questions.used(index) }
            // It may still be a poor one, such as the commune's for one of its citizens.
            guard search.effort.records >= QueryMetrics.manyRecords else { return }
        }
        // No advice helps a question that has its index and many records, nor one that is by keys or about everything.
        let question = search.query
        guard !search.paths.contains(where: { $0.covers(question) }),
            !question.fields.isEmpty || !selection.hasKeys && plan.grants.allSatisfy({ $0.condition != nil }),
            let dataset = view.catalogue.dataset(plan.dataset)
        else { return }
        worker.questions.missed(
            question, plan, dataset, isFirstStep: !progress.isNoted,
            nanoseconds: MonotonicTime.now().nanoseconds(since: began))
    }

    /// Where to begin.
    func position(
        _ token: [UInt8], of paging: Paging, _ plan: AccessPlan, _ view: borrowing ReadView
    ) -> PageToken.Position? {
        if token.isEmpty { return paging.start }
        let found = PageToken(
            token, key: view.catalogue.tokenKey, principal: principal, dataset: plan.dataset,
            selection: paging.selection, fields: paging.fields, arrangement: paging.arrangement)
        guard let token = found, token.use == paging.use, holds(token.rights, plan, view) else {
            fail(.invalidToken)
            return nil
        }
        return token.position
    }

    private func holds(_ rights: PageToken.Rights, _ plan: AccessPlan, _ view: borrowing ReadView) -> Bool {
        switch rights {
        case let .policy(index): index == view.state.policyIndex
        case let .plan(rights): rights == plan.rights
        }
    }

    func token(
        _ position: PageToken.Position, of paging: Paging, _ plan: AccessPlan, _ view: borrowing ReadView
    ) -> [UInt8] {
        // Nodes of release 0.1.0 go on with no other tokens than their own; above the first level there is none.
        let rights: PageToken.Rights =
            view.catalogue.level == .first ? .policy(view.state.policyIndex) : .plan(plan.rights)
        return PageToken(
            use: paging.use, principal: principal, dataset: plan.dataset, rights: rights, position: position
        )
        .sealed(
            key: view.catalogue.tokenKey, selection: paging.selection, fields: paging.fields,
            arrangement: paging.arrangement)
    }

    /// Writes the `asked` line of a request that selects, orders or groups by personal data, unless a limit refuses it.
    func ask(_ paging: Paging, _ question: Query, in read: LoggedRead) -> Bool {
        let fields = question.fields.intersection(read.personal.fields)
        if worker.turnLines.ask(paging.selection, arrangement: paging.arrangement, about: fields, in: read) {
            return true
        }
        connection.fail(stream, limitReached)
        return false
    }

    /// Whether what has begun is answered as it is: only after a stretch of time, or when it is too old.
    func isTimeOver(since began: MonotonicTime, _ oldest: Basis?) -> Bool {
        MonotonicTime.now().milliseconds(since: began) > settings.stepMilliseconds || isTooOld(oldest)
    }

    /// Whether the first part of an answer is older than the request allows.
    func isTooOld(_ oldest: Basis?) -> Bool {
        guard !basis.isNewest, let most = request.maxAgeMilliseconds else { return false }
        return basis.older(of: oldest).milliseconds() > most
    }
}

extension PersonalData {
    /// Whether the request itself tells of a person: by a personal field of its question, or by personal keys.
    func isAsked(by selection: Selection, _ question: Query) -> Bool {
        hasKeys && selection.hasKeys || !question.fields.intersection(fields).isEmpty
    }
}

extension ReadView.Start {
    init(_ position: PageToken.Position) {
        switch position {
        case let .at(key): self = .at(key)
        case let .after(key): self = .after(key)
        }
    }
}
