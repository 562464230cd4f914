import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// Takes one step of a WATCH. Rights are those of the step's snapshot, and the position is checked again by them.
struct WatchHandler {
    let exchange: Exchange
    let registry: WatchRegistry
    let watch: WatchState
    /// A brief step does little, and so passes the queue of long requests.
    let isBrief: Bool

    func step(_ view: borrowing ReadView) throws(ReadRefusal) {
        let (message, batch) = (watch.message, watch.batch)
        guard let plan = exchange.plan(message.preamble.dataset, for: [.watch, .scan], view) else { return }
        guard exchange.admits(message.preamble.fields, by: plan) else { return }
        guard let dataset = view.catalogue.dataset(plan.dataset), dataset.keepsChanges else { throw .error(.noChanges) }
        let seal = PositionSeal(
            key: view.catalogue.tokenKey, cluster: exchange.settings.clusterID, principal: exchange.principal,
            name: plan.usageKey.principal, dataset: dataset.code, message)
        var feed: Feed = try takeFeed(seal, plan)
        defer { watch.feed = feed }
        watch.prepare(&feed, for: plan)
        // A snapshot that skips entries has the dataset's records, not the index that another node has come to.
        if exchange.maySkipEntries, let position = feed.position, position.newestIndex > view.state.position.index {
            return exchange.retryWithEveryEntry()
        }
        let end: Feed.End = try fill(from: &feed, plan, view)
        watch.hasTakenLongStep = !isBrief

        let isLong: Bool = end == .examined || isBrief && batch.omission == .tooLarge
        let hasTime: Bool = MonotonicTime.now().milliseconds(since: watch.began) <= exchange.settings.stepMilliseconds
        if batch.awaitsShare { return exchange.submit(.watch(watch, isBrief: isBrief)) }
        if isLong, isBrief || hasTime || watch.rest != nil {
            return exchange.submit(.watch(watch, isBrief: false))
        }
        try exchange.gate.checkProgress(of: batch)
        // A copy that has a part of the owner's load is not whole.
        let isLoading = try exchange.loadState(of: plan.dataset, view) != .idle && end == .whole
        if isLoading, batch.count == 0 { throw .error(.loading) }
        if batch.count == 0, end == .whole, !feed.begins, let position = feed.position,
            exchange.settings.clock() < watch.waitEnd, exchange.connection.acceptsRequests
        {
            return try wait(at: position, by: plan)
        }
        var counts: ReadCounts = batch.counts
        // Asking in vain is no sharing, and a new copy is one request, as a scan is.
        if feed.begins || batch.count > 0 && !watch.continuesCopy { counts.requests = 1 }
        plan.counts += counts
        try exchange.gate.send(
            batch, of: feed, isWhole: end == .whole && !isLoading, seal: seal,
            info: exchange.info(view, plan.schema.version))
        exchange.loop.requestMetrics.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: watch.began))
        exchange.finish()
    }

    /// Returns the feed of the previous step, or opens one at the request's position.
    private func takeFeed(_ seal: PositionSeal, _ plan: AccessPlan) throws(ReadRefusal) -> Feed {
        if let feed = watch.feed.take() { return feed }
        let message: Watch = watch.message
        var position: FeedPosition?
        switch seal.open(message.position, rightsNow: plan.rights) {
        case let .position(opened): position = opened
        case .nothing: break
        case .invalid: throw .error(.invalidPosition)
        }
        return Feed(
            position: position, prefix: message.prefix, fields: message.preamble.fields, fromNow: message.fromNow)
    }

    /// Adds as many rows as one step may.
    private func fill(from feed: inout Feed, _ plan: AccessPlan, _ view: borrowing ReadView) throws(ReadRefusal)
        -> Feed.End
    {
        do throws(StoreError) {
            if try feed.beginAnewIfBroken(through: plan, view) { watch.dropRows(goingOnFrom: feed) }
        } catch { throw .store(error) }
        var limits = BatchLimits(
            rows: Int(watch.message.rows), batchBytes: exchange.settings.batchBytes,
            frameBytes: exchange.connection.outbox.frameBytesMax, tailBytes: Limits.positionBytes)
        if isBrief { limits.deferRows(beyondBytes: WatchState.briefBytes) }
        let examinedMax: Int =
            isBrief
            ? min(WatchState.briefExamined, exchange.settings.examinedMax)
            : exchange.loop.beginStep(resuming: watch.rest)
        defer { watch.rest = exchange.loop.endStep() }
        return try exchange.gate.fill(
            watch.batch, from: &feed, limits: limits, examinedMax: examinedMax, through: plan, view)
    }

    private func wait(at position: FeedPosition, by plan: AccessPlan) throws(ReadRefusal) {
        exchange.connection.tracer.enter(.idle, on: exchange.stream)
        let next = Request(stream: exchange.stream, caller: exchange.request.caller, body: .watch(watch, isBrief: true))
        guard
            registry.wait(watch, at: position, by: plan, next: WorkItem(connection: exchange.connection, request: next))
        else {
            throw .error(WireError(.throttled, retryAfterMilliseconds: 1_000))
        }
    }
}

extension WireError {
    fileprivate static let invalidPosition = WireError(
        .invalidToken,
        detail: "the position is damaged, or of another cluster, caller, dataset, prefix or choice of fields")
}
