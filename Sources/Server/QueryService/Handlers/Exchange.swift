import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// One request in one snapshot, as its handler sees it: who asks, with which rights, and how to answer. Every operation
/// that names data calls `plan`, since neither the store nor the gate returns anything without one.
struct Exchange {
    let request: Request
    let connection: ClientConnection
    let loop: LoopContext
    /// How new the snapshot is.
    let basis: Basis
    /// The way by which records, keys and counts reach the client. It is stored, so that a GET retains nothing.
    private(set) var gate: GatedRead
    /// The caller, as `identify` has found it.
    private(set) var principal: PrincipalID = PrincipalID(0)
    /// The party that was presented with BIND; nil if the certificate's own principal asks.
    private(set) var party: PresentedHandles.Party?

    init(_ item: WorkItem, basis: Basis, loop: LoopContext) {
        (request, connection, self.basis, self.loop) = (item.request, item.connection, basis, loop)
        gate = GatedRead(gate: loop.gate, outbox: connection.outbox, stream: request.stream)
    }

    /// The stream of the request, or of the current GET of a batch.
    var stream: UInt32 {
        get { gate.stream }
        set { gate.stream = newValue }
    }

    private var handle: UInt32 { gate.handle ?? 0 }
    var settings: QuerySettings { loop.settings }
    var identity: ClientIdentity { connection.identity }
    var presentedHandle: UInt32? { gate.handle }
    var writer: Writer { Writer(principal: principal, party: party, handle: handle) }

    /// Finds who the caller is in this snapshot. False if nobody: then the request is answered with an error.
    @inline(__always)
    mutating func identify(_ caller: Caller, _ view: borrowing ReadView) -> Bool {
        guard let known = caller.principal else { return identify(handle: caller.handle, view) }
        (principal, gate.handle) = (known, nil)
        if party != nil { party = nil }
        return true
    }

    private mutating func identify(handle: UInt32, _ view: borrowing ReadView) -> Bool {
        gate.handle = handle
        switch connection.identity.party(of: handle, view) {
        case let .party(found):
            (principal, party) = (found.principal, found)
            return true
        case .unknown: fail(.unknownHandle)
        // An older state may not know yet what it rests on.
        case let .refused(found):
            party = found
            if basis.isNewest { refuseUnauthenticated() } else { retryAfterBarrier() }
        }
        return false
    }

    /// Ends the request after the gate has taken the last frame of its answer.
    func finish() { connection.answered(stream) }

    func reply(_ message: ControlMessage) { connection.reply(message, on: stream) }
    func fail(_ code: ErrorCode) { fail(with: WireError(code)) }
    func fail(with error: WireError) { connection.fail(stream, error) }

    /// Ends or postpones a request that was refused.
    @inline(never)
    func refuse(_ refusal: ReadRefusal) {
        switch refusal {
        case let .error(error): fail(with: error)
        case let .store(error): fail(with: loop.report(error))
        case .backlog, .share:
            let item = WorkItem(connection: connection, request: postponed())
            item.enter(.sync, at: .now())
            func retry() {
                if item.connection.isOpen { item.connection.submit(item.request) } else { item.abandon() }
            }
            if case .share = refusal { loop.gate.afterShares(retry) } else { loop.gate.afterBacklog(retry) }
        }
    }

    /// Queues the request's next step.
    func submit(_ step: Request.Body, mustBeNewest: Bool = false) {
        let next = Request(stream: stream, caller: request.caller, body: step, mustBeNewest: mustBeNewest)
        if next.isContinuation, loop.hasPaused, basis.isNewest { next.keptGround = request.ground }
        connection.submit(next)
    }

    /// Refuses for want of a right, with an audit line. An unknown dataset gets the same answer.
    func deny(_ dataset: DatasetID, with error: WireError = WireError(.denied)) {
        loop.audit(identity.denial(of: party, by: handle, on: stream, request.operation, dataset))
        connection.tracer.update(stream) { $0.dataset = dataset }
        connection.fail(stream, error)
    }

    /// Notes that the description which is about to be sent makes its client answer `DENIED`.
    func noteDenial(of dataset: DatasetID, because reason: String?) {
        // The public mistypes addresses all day.
        if principal != .anonymous {
            loop.audit(identity.denial(of: party, by: handle, on: stream, request.operation, dataset))
            loop.requestMetrics.failed(.describe, .denied)
        }
        connection.tracer.refuse(ErrorCode.denied.rawValue, because: reason ?? ErrorCode.denied.english)
    }

    /// Adds a step's reading to the request's trace.
    func trace(_ search: borrowing QueryPlan) {
        WorkItem(connection: connection, request: request).trace(search, on: stream)
    }

    /// Ends the request with the answer that was read while its barrier was in flight. False if there is none.
    func releaseSpeculation(under plan: AccessPlan) -> Bool {
        guard let answer = request.speculation.take(), gate.release(answer, under: plan) else { return false }
        finish()
        return true
    }

    /// Refuses an action that the plan lacks, which may be due to a pause alone.
    @inline(never)
    private func deny(_ action: Actions, on dataset: DatasetID, by plan: AccessPlan?) {
        guard let plan, plan.isPaused(action) else { return deny(dataset) }
        deny(dataset, with: .paused(until: plan.endOfPause(for: action)))
    }

    /// Refuses what only a pause forbids. An older state may not know that the pause is over.
    func refuse(_ plan: AccessPlan, pausedUntil end: LogTime?) {
        if basis.isNewest { deny(plan.dataset, with: .paused(until: end)) } else { retryAfterBarrier() }
    }

    /// Whether a pause hides none of the fields that are asked for. Otherwise the request is refused: a client would
    /// take a field that is left out for null.
    @inline(__always)
    func admits(_ fields: FieldMask?, by plan: AccessPlan) -> Bool {
        guard let fields else { return true }
        return admits(named: fields, by: plan)
    }

    @inline(never)
    private func admits(named fields: FieldMask, by plan: AccessPlan) -> Bool {
        let paused: FieldMask = fields.intersection(plan.pausedFields)
        if !paused.isEmpty { refuse(plan, pausedUntil: plan.endOfPause { paused.isSubset(of: $0.known) }) }
        return paused.isEmpty
    }

    /// Refuses a caller that is no active principal, with an audit line.
    func refuseUnauthenticated() {
        loop.audit(identity.refusal(of: party))
        fail(.unauthenticated)
    }

    /// Whether the principal is an active one, and the one that the connection's certificate names. Otherwise the
    /// request is answered with an error, after a barrier, since an older state may not know the principal yet.
    func isAuthenticated(_ view: borrowing ReadView) -> Bool {
        // It was found in this snapshot.
        if party != nil { return true }
        if let who = view.catalogue.principal(principal), who.active,
            !basis.isNewest || identity.confirm(principal, view)
        {
            return true
        }
        if basis.isNewest { refuseUnauthenticated() } else { retryAfterBarrier() }
        return false
    }

    /// - Parameter other: the basis of what else the answer holds.
    func info(_ view: borrowing ReadView, _ schemaVersion: UInt32 = 0, with other: Basis? = nil) -> ReplyInfo {
        ReplyInfo(
            appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex,
            stalenessMilliseconds: basis.older(of: other).milliseconds(), schemaVersion: schemaVersion)
    }

    /// The principal's plan for the dataset, if it may do the action with some record and the snapshot is young enough.
    /// Otherwise the request is answered with an error, and nil.
    @inline(__always)
    func plan(_ dataset: DatasetID, for action: Actions, _ view: borrowing ReadView) -> AccessPlan? {
        if basis.isNewest, connection.identity.isConfirmed,
            let plan = loop.plans.lastPlan(
                principal: principal, dataset: dataset, policyIndex: view.state.policyIndex, at: view.state.time),
            plan.actions.contains(action), view.state.loadBits & AppliedState.loadBit(of: dataset) == 0
        {
            return plan
        }
        return findPlan(dataset, for: action, view)
    }

    @inline(never)
    private func findPlan(_ dataset: DatasetID, for action: Actions, _ view: borrowing ReadView) -> AccessPlan? {
        guard isAuthenticated(view) else { return nil }
        // A gateway's requests have many principals, so this is frequent. A plan that holds needs no catalogue.
        var found: AccessPlan? = loop.plans.keptPlan(principal: principal, dataset: dataset)
        if found?.holds(policyIndex: view.state.policyIndex, at: view.state.time) != true {
            found = loop.plans.plan(principal: principal, dataset: dataset, in: view.catalogue, at: view.state.time)
        }
        guard let plan = found, plan.actions.contains(action) else {
            // An older state may not know of the right yet, nor of the dataset.
            if !basis.isNewest {
                retryAfterBarrier()
            } else if let closed = view.catalogue.closedError {
                fail(with: closed)
            } else {
                deny(action, on: dataset, by: found)
            }
            return nil
        }
        do throws(ReadRefusal) {
            if try loadState(of: dataset, view) == .exclusive { throw .error(.loading) }
        } catch {
            refuse(error)
            return nil
        }
        guard !basis.isNewest else { return plan }
        // Where rights can be taken away, an older state may still show what they no longer show.
        guard plan.showsOnlyWhatIsOpen else {
            retryAfterBarrier()
            return nil
        }
        return isYoungEnough() ? plan : nil
    }

    /// How far a load of the dataset's owner is applied. Costs nothing while none is.
    func loadState(of dataset: DatasetID, _ view: borrowing ReadView) throws(ReadRefusal) -> OwnersLoad.State {
        guard view.state.loadBits & AppliedState.loadBit(of: dataset) != 0 else { return .idle }
        do throws(StoreError) { return try view.ownersLoad(of: dataset).state } catch { throw .store(error) }
    }

    /// `OwnersLoad.changedAt`, for an answer that is read in several steps. Throws `LOADING` during such a load.
    func lastLoad(of dataset: DatasetID, _ view: borrowing ReadView) throws(ReadRefusal) -> LogIndex {
        let load: OwnersLoad
        do throws(StoreError) { load = try view.ownersLoad(of: dataset) } catch { throw .store(error) }
        guard load.state == .idle else { throw .error(.loading) }
        return load.changedAt
    }

    /// Whether the older state is no older than the request allows. Otherwise the request is answered with an error.
    func isYoungEnough() -> Bool {
        if let most = request.maxAgeMilliseconds, basis.milliseconds() <= most, basis != .older(since: nil) {
            return true
        }
        connection.fail(stream, WireError(.stale, retryAfterMilliseconds: 200))
        return false
    }

    /// Whether the snapshot may lack acknowledged entries that touch none of the request's records.
    var maySkipEntries: Bool { basis.isNewest && request.ground != .barrier }

    /// Answers the request from a snapshot that lacks none.
    func retryWithEveryEntry() {
        request.wantsBarrier = true
        request.needsEveryEntry = true
        retryAfterBarrier()
    }

    /// Answers the request after a barrier instead.
    func retryAfterBarrier() { connection.submit(postponed()) }

    /// The request, or the one GET or lookup at hand, to be answered later from the newest state.
    private func postponed() -> Request {
        if case let .gets(batch) = request.body {
            if batch.lastTaken?.isLookup != true { loop.requestMetrics.postponedGet() }
            return Request(
                stream: request.stream, caller: request.caller, body: .gets(batch.last()), mustBeNewest: true,
                stopwatch: request.stopwatch)
        }
        request.mustBeNewest = true
        return request
    }
}
