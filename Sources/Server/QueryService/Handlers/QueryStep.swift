import Access
import Catalogue
import Core
import Gate
import Records
import Store
import Wire

/// What the earlier steps of a request have found out about indexes.
struct SearchProgress {
    /// No index ended in time, so later steps do not try again.
    var isRaceLost = false
    /// The request is in `QueryMetrics`.
    var isNoted = false
    /// It is counted there among the requests that lack a good index.
    var isMissNoted: Bool = false
    /// What a paused step has left to examine (`StepPacer`).
    var rest: Int?
    /// The records that a paused step has read by an index.
    var recordsBeforePause: Int = 0
}

/// What a step of SCAN and a step of COUNT have in common: the rights and the query, as of one snapshot.
struct QueryStep {
    let plan: AccessPlan
    let query: Query
    private let selection: Selection
    private let exchange: Exchange

    /// Parses the query over what the principal may see, so a hidden field fails like an unknown one. Returns nil if
    /// the request was refused, or waits for a barrier.
    init?(
        _ action: Actions, on dataset: DatasetID, _ selection: Selection, order: String = "", group: String = "",
        _ exchange: Exchange, _ view: borrowing ReadView
    ) {
        guard let plan = exchange.plan(dataset, for: action, view) else { return nil }
        var isRevocable = false
        func parse(through plan: AccessPlan) -> Result<Query, Query.Failure> {
            Result { () throws(Query.Failure) in
                try Query(action, filter: selection.filter, order: order, group: group, through: plan) { list in
                    // No record of the list is read, so its pause does not count.
                    let found = exchange.loop.plans.plan(
                        principal: exchange.principal, dataset: list, in: view.catalogue, at: view.state.time)?
                        .described
                    isRevocable = found?.showsOnlyWhatIsOpen != true
                    return found?.actions.isEmpty == false
                }
            }
        }
        var result: Result<Query, Query.Failure> = parse(through: plan)
        if case .failure = result {
            for later in plan.afterPauses {
                // A query that is wrong without the pauses too gets that reason.
                result = parse(through: later.plan)
                if case .failure = result, exchange.basis.isNewest { continue }
                exchange.refuse(plan, pausedUntil: later.time)
                return nil
            }
        }
        // An older state may not know whether the caller sees the code list.
        if isRevocable, !exchange.basis.isNewest {
            exchange.retryAfterBarrier()
            return nil
        }
        switch result {
        case let .success(query):
            (self.plan, self.query, self.selection, self.exchange) = (plan, query, selection, exchange)
        case let .failure(error):
            let code: ErrorCode = error.isUnfitGroup ? .invalidRequest : .invalidCondition
            let word = error.position.map { Self.word(at: $0, in: selection.filter) }
            let named = [word ?? WrittenOrder(order).name, group].filter { plan.schema.field(named: $0) == nil }
            let hidden = named.compactMap { view.catalogue.dataset(dataset)?.schema.field(named: $0) }.first
            let refusal = WireError(code, position: error.position, detail: error.message)
            exchange.connection.fail(exchange.stream, refusal, because: hidden.map(RequestTracer.reason(hiding:)))
            return nil
        }
    }

    /// The name that begins at this byte of a filter.
    private static func word(at position: Int, in filter: String) -> String {
        let word = filter.utf8.dropFirst(position).prefix { !" \t\r\n=<>!(),'".utf8.contains($0) }
        return String(decoding: word, as: UTF8.self)
    }

    /// The field by which a count groups.
    var group: FieldDefinition? { query.group.flatMap { plan.schema.field($0) } }

    /// Plans the query.
    ///
    /// - Parameter moment: has the records, and so decides which indexes there are.
    func search(_ progress: SearchProgress, at moment: ExportMoment? = nil, _ view: borrowing ReadView)
        throws(ReadRefusal) -> QueryPlan
    {
        do throws(StoreError) {
            var search: QueryPlan =
                if let moment {
                    try moment.withRecords(beside: view) { old throws(StoreError) in
                        try old.search(query, through: plan)
                    }
                } else {
                    try view.search(query, through: plan)
                }
            if progress.isRaceLost { search.raceEntries = 0 }
            return search
        } catch { throw .store(error) }
    }

    func hasUnbuiltIndex(_ view: borrowing ReadView) throws(ReadRefusal) -> Bool {
        do throws(StoreError) {
            for index in view.catalogue.dataset(plan.dataset)?.indexes ?? [] where try !view.status(of: index).isBuilt {
                return true
            }
        } catch { throw .store(error) }
        return false
    }

    /// The end of the pause that keeps the caller from an index for the query's order; nil if none does.
    func endOfPauseOfIndex(_ view: borrowing ReadView) throws(ReadRefusal) -> LogTime? {
        guard let dataset = view.catalogue.dataset(plan.dataset) else { return nil }
        for (time, later) in plan.afterPauses {
            let planner = IndexPlanner(query, through: later, schema: dataset.schema)
            for index in dataset.indexes {
                guard case .success = planner.path(through: index) else { continue }
                do throws(StoreError) { if try view.status(of: index).isUsable { return time } } catch {
                    throw .store(error)
                }
            }
        }
        return nil
    }

    /// Notes how the step was served, for later steps and for administrators.
    func note(
        _ search: QueryPlan, _ progress: inout SearchProgress, since began: MonotonicTime, _ view: borrowing ReadView
    ) {
        exchange.trace(search)
        if search.effort.isRaceLost, search.readsDataset { progress.isRaceLost = true }
        defer { progress.isNoted = true }
        let records: Int = progress.recordsBeforePause + search.effort.records
        progress.recordsBeforePause = progress.rest == nil ? 0 : records
        if let index = search.effort.index {
            if !progress.isNoted { exchange.loop.queryMetrics.used(index) }
            // It may still be a poor one, such as the commune's for one of its citizens.
            guard records >= QueryMetrics.manyRecords else { return }
        }
        // No advice helps a query that has its index and many records, nor one that is by keys or about everything.
        guard query.keys?.sought == nil, !search.paths.contains(where: { $0.covers(query) }),
            !query.fields.isEmpty || !selection.hasKeys && plan.grants.allSatisfy({ $0.condition != nil }),
            let dataset = view.catalogue.dataset(plan.dataset)
        else { return }
        exchange.loop.queryMetrics.missed(
            query, plan, dataset, isFirstStep: !progress.isMissNoted,
            nanoseconds: MonotonicTime.now().nanoseconds(since: began))
        progress.isMissNoted = true
    }

    /// Whether what has begun is answered as it is: after a whole step and a stretch of time, or when it is too old.
    func isTimeOver(since began: MonotonicTime, _ oldest: Basis?, _ progress: SearchProgress) -> Bool {
        progress.rest == nil && MonotonicTime.now().milliseconds(since: began) > exchange.settings.stepMilliseconds
            || isTooOld(oldest)
    }

    /// Whether the first part of an answer is older than the request allows.
    func isTooOld(_ oldest: Basis?) -> Bool {
        guard !exchange.basis.isNewest, let most = exchange.request.maxAgeMilliseconds else { return false }
        return exchange.basis.older(of: oldest).milliseconds() > most
    }
}
