import Access
import Core
import Gate
import NIOCore
import Reads
import Replica
import Store
import Wire

/// The services, caches and metrics that all parts of one event loop use. It keeps no connection and no request.
///
/// `@unchecked Sendable` because it is used on its event loop only; other threads come back through
/// `eventLoop.execute`.
final class LoopContext: @unchecked Sendable {
    let eventLoop: any EventLoop
    let replica: Replica
    let store: StateStore
    let settings: QuerySettings
    let gate: DisclosureGate
    /// What the connections of all loops occupy together.
    let occupancy: Occupancy
    let certificateEnds: CertificateEnds
    let audit: @Sendable (QueryEvent) -> Void
    let pacer: StepPacer?

    // Nothing calls back while these change, so exclusivity is not checked for each GET.
    @exclusivity(unchecked) var plans: PlanCache = PlanCache()
    @exclusivity(unchecked) var requestMetrics: RequestMetrics = RequestMetrics()
    @exclusivity(unchecked) var turnMetrics: TurnMetrics = TurnMetrics()
    /// The state is damaged or awaits its upgrade, so no request is answered from it.
    @exclusivity(unchecked) private(set) var isOutOfService: Bool = false
    /// No turn's snapshot has had a level that is served. A level never falls, so this stays false once it is.
    @exclusivity(unchecked) private var awaitsUpgrade: Bool = true
    @exclusivity(unchecked) var queryMetrics: QueryMetrics = QueryMetrics()
    var keptViews: KeptViews = KeptViews()
    var moments: KeptMoments = KeptMoments()
    var keptSorts: KeptSorts = KeptSorts()
    /// Whether the last long step has paused.
    private(set) var hasPaused: Bool = false
    private var sharedUntil: MonotonicTime = MonotonicTime(nanoseconds: 0)
    @exclusivity(unchecked) private var processorWaits: ProcessorWaits = ProcessorWaits()

    init(
        eventLoop: any EventLoop, replica: Replica, store: StateStore, settings: QuerySettings, gate: DisclosureGate,
        occupancy: Occupancy, certificateEnds: CertificateEnds, audit: @escaping @Sendable (QueryEvent) -> Void
    ) {
        (self.eventLoop, self.replica, self.store, self.settings) = (eventLoop, replica, store, settings)
        (self.gate, self.occupancy, self.certificateEnds, self.audit) = (gate, occupancy, certificateEnds, audit)
        pacer = settings.diskReads.map { StepPacer(reads: $0, clock: settings.clock) }
    }

    /// Where clients reach the cluster's query nodes, as many as a greeting has room for.
    var queryNodes: [String] { Welcome.fitting(replica.membership.members.map(\.clientAddress).filter { !$0.isEmpty }) }

    /// Returns the time by which tokens expire, in milliseconds since 1970: this node's clock, or the log's time if
    /// that is later. So a clock that is set back revives no token. The voters' time replaces an outvoted clock.
    func tokenTime(_ time: LogTime) -> Int64 { max(replica.correctedTime ?? settings.wallClock(), time.milliseconds) }

    /// How long a turn goes on with long requests alone.
    var longTurnMilliseconds: Double { pacer?.isShared == true ? 0.5 : settings.turnMilliseconds }

    func beginTurn(at now: MonotonicTime, hasShortRequests: Bool) {
        if hasShortRequests { sharedUntil = now.adding(milliseconds: settings.sharedMilliseconds) }
        pacer?.isShared = now < sharedUntil
        turnMetrics.turns += 1
        isOutOfService = replica.isDamaged
        pacer?.poll()
        guard now >= processorWaits.due else { return }
        let reads = requestMetrics.successes(.get) + requestMetrics.successes(.scan)
        let delayed = processorWaits.sample(
            at: now, reads: reads, applied: store.applied.position.index, waitedNanoseconds: settings.processorWait)
        replica.noteDelayed(reads: delayed)
    }

    /// Takes the loop out of service for this turn, if the turn's snapshot is below `Level.oldestServed`.
    func followLevel(of view: borrowing ReadView) {
        guard awaitsUpgrade else { return }
        awaitsUpgrade = !view.catalogue.level.isServed
        if awaitsUpgrade { isOutOfService = true }
    }

    /// Returns what a request is told while `isOutOfService`. A state of unknown age may lack the upgrade.
    @inline(never)
    func refusal(on basis: Basis) -> WireError {
        awaitsUpgrade && !replica.isDamaged && basis != .older(since: nil) ? .awaitsUpgrade : .tryAnotherNode
    }

    /// While the log's time lags, has the plans go by the voters' time too, rounded up so that they last for a second.
    func followClocks(logTime: LogTime, at now: MonotonicTime) {
        let time: Int64 = replica.clusterTime(at: now)
        let lags: Bool = time - logTime.milliseconds > Limits.logTimeLagMilliseconds
        plans.follow(horizon: lags ? LogTime(milliseconds: time / 1_000 * 1_000 + 999) : .zero)
    }

    /// The caller's plan in this snapshot, if it has one. It refuses nobody, and writes no audit line.
    func plan(of caller: Caller, on connection: ClientConnection, for dataset: DatasetID, _ view: borrowing ReadView)
        -> AccessPlan?
    {
        guard let principal = caller.principal ?? connection.identity.party(of: caller.handle, view).principal else {
            return nil
        }
        let kept = plans.keptPlan(principal: principal, dataset: dataset)
        if kept?.holds(policyIndex: view.state.policyIndex, at: view.state.time) == true { return kept }
        return plans.plan(principal: principal, dataset: dataset, in: view.catalogue, at: view.state.time)
    }

    /// Begins a long step, which may pause until `endStep`. Returns how many records it may examine.
    ///
    /// - Parameter rest: what `endStep` has last returned for this request.
    func beginStep(resuming rest: Int?) -> Int {
        pacer?.beginStep()
        return rest ?? settings.examinedInStep()
    }

    /// Returns the records that are left to examine if the step has paused, otherwise nil.
    func endStep() -> Int? {
        let rest = pacer?.endStep()
        hasPaused = rest != nil
        if hasPaused { turnMetrics.pauses += 1 }
        return rest
    }

    /// Updates `TurnMetrics.coldMinutes`, also on an idle loop.
    func sweepPacer() {
        pacer?.poll()
        turnMetrics.coldMinutes = pacer?.coldSince.map { Int(settings.clock().milliseconds(since: $0) / 60_000) } ?? 0
    }

    /// Reports an error of the store, and returns what the request is told. Damage takes the node out of service,
    /// unless there is no other node.
    func report(_ error: StoreError) -> WireError {
        if case let .corruptRecord(dataset) = error { audit(.damagedRecord(dataset: dataset)) }
        guard error.isDamage, replica.reportDamage("\(error)") else { return WireError(.internal) }
        isOutOfService = true
        return .tryAnotherNode
    }

    /// Notices a disclosure log that hangs, and hands it what was read since the last call.
    func sweepDisclosures() {
        gate.checkLog()
        gate.logCounts(of: &plans)
    }
}

extension WireError {
    static let tryAnotherNode: WireError = WireError(.unavailable, retryAfterMilliseconds: 200)
}
