import Core
import Raft

/// Measures this node's delays, exchanges them with the other members, and says what the core must do about them.
/// Owned by the loop, which waits for no disk.
struct VitalsMonitor {
    /// The waits for voters grow by at most this delay.
    private static let delayMillisecondsMax: Int64 = 3_000
    /// A tick that is later than this was held up by a pause of the process.
    private static let pauseMillisecondsMin: Int64 = 100
    /// Pauses that are further apart are no stutter.
    private static let stutterMilliseconds: Int64 = 3_000
    /// A query node asks for leases until so long after its last read.
    private static let leaseInterestMilliseconds: Int64 = 10_000
    /// A checkpoint may sync a gigabyte at once, and applying may wait for that.
    private static let hungStateMilliseconds: Int64 = 30_000
    /// Syncs that are so slow are too few for `RecentSyncs`.
    private static let slowSyncMilliseconds: Int64 = 500

    private let context: ReplicaContext
    private var judge: ImpairmentJudge
    private var own: ImpairmentJudge.Own = ImpairmentJudge.Own()
    private var log: SyncMeter = SyncMeter()
    private var pauses: SyncMeter = SyncMeter()
    /// The apply lane's count of steps at the last tick.
    private var applySteps: UInt64 = 0
    /// The appends that need a sync and are not durable, ascending.
    private var unsynced: [AppendNumber] = []
    private var handovers: GrowingPause = GrowingPause(millisecondsMax: 300_000)
    private var appendedAt: Int64 = 0
    private var tickedAt: Int64?
    private var reportAt: Int64 = 0
    private var leaseWantedAt: Int64
    private var ownWindowBytes: Int = BulkWindow.wideBytes
    /// As the core was last told.
    private var delayTicks: Int = 0
    private var declinesLease: Bool = false

    init(_ context: ReplicaContext) {
        self.context = context
        judge = ImpairmentJudge(of: context.options.node, at: context.nowMilliseconds)
        leaseWantedAt = context.nowMilliseconds
    }

    var impairment: Impairment? { judge.impairment }
    /// The age of the log's sync in progress.
    var pendingSyncMilliseconds: Int64 { own.log.pending }

    /// A disk that hangs or is very slow, whether or not a peer is better.
    var slowDisk: Slowness? {
        let logs = [own.log, own.disclosures].map(Slowness.init).filter {
            $0.milliseconds >= ($0.cause == .syncs ? Self.slowSyncMilliseconds : Limits.hungSyncMilliseconds)
        }
        let checkpoint = context.checkpointMovedAt.withLock { $0 }.map { context.nowMilliseconds - $0 } ?? 0
        let state = [
            Slowness(cause: .pendingSync, milliseconds: checkpoint),
            Slowness(cause: .pendingApply, milliseconds: own.pendingApply),
        ]
        return logs.first ?? state.first { $0.milliseconds >= Self.hungStateMilliseconds }
    }

    func roundTripMilliseconds(to node: NodeID) -> UInt64 { UInt64(judge.peer(node)?.lastingRoundTrip ?? 0) }

    func isImpaired(_ node: NodeID) -> Bool {
        judge.peer(node).map { $0.isFresh(at: context.nowMilliseconds) && $0.report.windowBytes == nil } ?? false
    }

    mutating func hear(_ report: VitalsReport, from node: NodeID) {
        judge.hear(report, from: node, at: context.nowMilliseconds)
    }

    mutating func posted(_ append: AppendEffect) {
        guard !append.entries.isEmpty || append.hardState != nil else { return }
        appendedAt = context.nowMilliseconds
        unsynced.append(append.number)
        log.begin(at: appendedAt)
    }

    mutating func persisted(_ number: AppendNumber) {
        guard let first = unsynced.first, first <= number else { return }
        let now = context.nowMilliseconds
        unsynced.removeAll { $0 <= number }
        log.end(at: now)
        if !unsynced.isEmpty { log.begin(at: now) }
    }

    /// Measures, judges and reports. Returns what the core must hear.
    ///
    /// - Parameter isFit: whether nothing else keeps the node from another member's work.
    mutating func tick(_ status: RaftStatus, _ membership: Membership, isFit: Bool, isCheckpointBehind: Bool)
        -> [RaftEvent]
    {
        let now = context.nowMilliseconds
        let service = context.clientService.withLock { $0 }
        measure(at: now)
        own.disclosures = service?.disclosureSyncs ?? SyncMeter.Reading()
        own.isQueryNode = service != nil && !membership.isVoter(status.id)
        if status.leader != .none { own.leader = status.leader }
        judge.judge(own, in: membership, at: now)
        context.standing.impairment = impairment
        let delay = min(judge.quorumDelay(own, in: membership, at: now), Self.delayMillisecondsMax)
        let wasRead = context.wantsLease.exchange(false, ordering: .relaxed)
        if now >= reportAt {
            if context.options.isWaitedFor {
                let hadReaders = context.hasReaders.exchange(false, ordering: .relaxed)
                ownWindowBytes = context.bulk.adjust(hasReaders: hadReaders, quorumMilliseconds: delay)
            }
            let widest = isCheckpointBehind && context.options.isWaitedFor ? BulkWindow.stepBytes : .max
            report(
                to: membership, isAvailable: isFit && impairment == nil && service?.takesClients != false,
                windowBytes: min(ownWindowBytes, widest), at: now)
        }
        let windows = judge.peers.filter { $0.isFresh(at: now) }.compactMap(\.report.windowBytes)
        context.bulk.publish(windowBytes: min(ownWindowBytes, Int(windows.min() ?? .max)))

        var events: [RaftEvent] = status.role == .leader && lacksEvidence(at: now) ? [.writeTime] : []
        let ticks = Int(delay) / context.options.tickMilliseconds
        if exchange(&delayTicks, with: ticks) != ticks { events.append(.delay(ticks: ticks)) }
        // Whoever has just switched leases on gets one before the first read.
        if wasRead || membership.readMode != .lease { leaseWantedAt = now }
        let declines = impairment != nil || now - leaseWantedAt > Self.leaseInterestMilliseconds
        if exchange(&declinesLease, with: declines) != declines { events.append(.declineLease(declines)) }
        return events
    }

    /// The voter to which an impaired leader hands over now.
    mutating func takeSuccessor() -> NodeID? {
        guard let successor = judge.replacement, handovers.take(at: context.nowMilliseconds) else { return nil }
        return successor
    }

    private mutating func measure(at now: Int64) {
        let due = (exchange(&tickedAt, with: now) ?? now) + Int64(context.options.tickMilliseconds)
        if now - due >= Self.pauseMillisecondsMin {
            pauses.begin(at: due)
            pauses.end(at: now)
        } else if let began = pauses.lastBegan, now - began - own.pauses.latest > Self.stutterMilliseconds {
            pauses = SyncMeter()
        }
        own.pauses = pauses.reading(at: now)
        // By ticks, so that a pause of the whole process does not count.
        let steps = context.applySteps.load(ordering: .relaxed)
        let standsStill = exchange(&applySteps, with: steps) == steps && steps % 2 == 1
        own.pendingApply = standsStill ? own.pendingApply + Int64(context.options.tickMilliseconds) : 0
        // A log that waits for space has an alarm and a remedy of its own.
        own.log = context.shortages.log == nil ? log.reading(at: now) : SyncMeter.Reading()
    }

    /// Whether a member in trouble waits to see the others sync, and nothing has been written since it began.
    private func lacksEvidence(at now: Int64) -> Bool {
        let others = judge.peers.compactMap { peer in peer.report.troubleAge.map { peer.heardAt - $0 } }
        return (others + [judge.troubleSince ?? 0]).contains {
            $0 > appendedAt && now - $0 >= PeerVitals.reportMilliseconds
        }
    }

    private mutating func report(to membership: Membership, isAvailable: Bool, windowBytes: Int, at now: Int64) {
        reportAt = now + PeerVitals.reportMilliseconds
        let receivers = membership.members.map(\.id).filter { $0 != context.options.node }
        judge.forget { !receivers.contains($0) }
        var report = judge.report(own, in: membership, at: now)
        report.isAvailable = isAvailable
        report.windowBytes = impairment == nil ? Int64(windowBytes) : nil
        report.syncAge = log.lastBegan.map { now - $0 }
        for node in receivers {
            let peer = judge.peer(node)
            report.echo = peer?.report.sentAt
            report.echoAge = now - (peer?.heardAt ?? now)
            context.send(.vitals(report), to: node)
        }
    }
}

/// What a query node's replica knows of the service above it.
package struct ClientService: Sendable {
    let takesClients: Bool
    let disclosureSyncs: SyncMeter.Reading

    /// - Parameter takesClients: whether the port is open and the disclosure log works.
    package init(takesClients: Bool, disclosureSyncs: SyncMeter.Reading = SyncMeter.Reading()) {
        self.takesClients = takesClients
        self.disclosureSyncs = disclosureSyncs
    }
}
