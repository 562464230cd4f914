import Archive
import Core
import Raft
import Store

/// The replica's loop: owns the consensus core, steps it with events, and hands its effects to lanes and peers. It
/// never blocks.
///
/// `@unchecked Sendable` because only the batches of its lane use it, of which one runs at a time.
final class ReplicaLoop: LaneWork, @unchecked Sendable {
    let context: ReplicaContext
    let logLane: LogLane
    let applyLane: ApplyLane
    let receiver: SnapshotReceiver
    let barriers: ReadBarriers
    let onRepair: @Sendable (RepairEvent) -> Void
    private let onAlarm: @Sendable (RaftAlarm) -> Void
    var options: ReplicaOptions { context.options }
    var host: ReplicaHost { context.host }
    var machine: any StateMachine { context.machine }

    private(set) var core: RaftCore
    private var effects: [RaftEffect] = []
    private var nextTick = MonotonicTime(nanoseconds: 0)
    private var nextNumber: UInt64
    private var clockAlarm = ClockAlarm()
    private var clocks: ClockPoll
    /// As the core was last told.
    private var reach: LogTime = .zero
    private(set) var isDraining = false
    private(set) var shortages = Shortages()
    private(set) var vitals: VitalsMonitor
    /// An impaired leader does not count: it chooses the time and the target of its handover by `vitals`.
    private var isImpairedFollower = false
    /// Whether the node leads only if no other can.
    var avoidsLeading: Bool { isDraining || repair.isUnderWay || shortages.isStalled || isImpairedFollower }

    // Proposals.
    var proposals: ProposalBatches
    var askers: [ProposalID: Asker] = [:]
    var forwarded: [UInt64: Forwarded] = [:]
    let space: SpaceGate
    var steps = Steps()
    var builds: BuildPoll = BuildPoll()

    // Reads.
    var reads: [ReadID: Round] = [:]
    /// The reads that arrived with the current events.
    var arriving: Round?
    /// When `keepFresh` last asked.
    var lastRound = MonotonicTime(nanoseconds: 0)

    // Snapshots.
    var senders: [SnapshotSender] = []
    var receivers: [Compaction.Receiver] = []
    /// The completion of a snapshot that is being installed. Until then the core hears nothing, and events are put off.
    var installing: (@Sendable (Bool) -> Void)?
    private var putOff: [ReplicaEvent] = []
    var snapshotsInstalled: UInt64 = 0
    private var standbys = Standbys()

    // Repair.
    var repair: Repair
    var comparison = StateComparison()

    /// Nil unless the node archives its log.
    var archive: ArchiveFeed?
    /// The last one that was begun.
    var rewrite: Rewrite?

    init(
        _ context: ReplicaContext, restored: RestoredState, logLane: LogLane, applyLane: ApplyLane,
        receiver: SnapshotReceiver, barriers: ReadBarriers, onAlarm: @escaping @Sendable (RaftAlarm) -> Void,
        onRepair: @escaping @Sendable (RepairEvent) -> Void
    ) {
        self.context = context
        self.logLane = logLane
        self.applyLane = applyLane
        self.receiver = receiver
        self.barriers = barriers
        self.onAlarm = onAlarm
        self.onRepair = onRepair
        let (options, host) = (context.options, context.host)
        clocks = ClockPoll(context)
        vitals = VitalsMonitor(context)
        archive = options.isArchived ? ArchiveFeed() : nil
        repair = Repair(pauseMilliseconds: options.repairMilliseconds)
        proposals = ProposalBatches(pauseMicroseconds: options.batchPauseMicroseconds, siblings: options.batchSiblings)
        space = SpaceGate(context, logLane: logLane)
        // Numbers of another life of this node must not be taken for numbers of this one.
        nextNumber = host.draw() >> 1
        var configuration = RaftConfiguration(
            id: options.node, electionTicks: options.electionTicks, heartbeatTicks: options.heartbeatTicks,
            tickMilliseconds: options.tickMilliseconds, seed: host.draw())
        configuration.waitingReadsMax = 1_000_000
        (configuration.wantsLease, configuration.incarnation) = (options.wantsLease, options.incarnation)
        options.adjustCore(&configuration)
        core = RaftCore(configuration, restored: restored, at: host.now(), into: &effects)
        context.standing.status = core.status
    }

    /// A number that no proposal, read or transfer of this node has had.
    func number() -> UInt64 {
        nextNumber += 1
        return nextNumber
    }

    // MARK: The lane's work

    func begin() -> LanePause {
        host.watch?(core)
        // Nothing is known of what the entries of an earlier life are about.
        barriers.touched?.noteEverything(through: core.status.lastIndex)
        carryOutAll()
        if let what = machine.damage { takeOutOfService(what) }
        nextTick = host.now().adding(milliseconds: UInt64(options.tickMilliseconds))
        return .until(nextTick)
    }

    func take(_ events: [ReplicaEvent]) -> LanePause {
        // After a suspension, what has waited must not be stamped with the time before it.
        if installing == nil, host.now() > nextTick.adding(milliseconds: UInt64(Limits.logTimeLagMilliseconds)) {
            compareClocks()
            step(.clocks(clocks.finding.verdict, wallMilliseconds: clocks.finding.time))
        }
        for event in events { hear(event) }
        flushProposals()
        flushReads()
        let now = host.now()
        if now >= nextTick {
            if installing == nil { tick() }
            barriers.askOverdue()
            // After a pause of the process there is one tick, not all that were missed: others must be heard first.
            nextTick = max(nextTick.adding(milliseconds: UInt64(options.tickMilliseconds)), now)
        }
        guard installing == nil, let due = proposals.due else { return .until(nextTick) }
        return .until(min(due, nextTick))
    }

    func end() {
        for sender in senders { sender.hear(.cancel) }
        installing?(false)
        rewrite?.answer(.failure(.stopped))
        for event in putOff { event.refuse(context) }
        steps.next?.completion(.refused(.notLeader))
        giveUpForwarded { _ in true }
        for id in reads.keys.sorted() { fail(id) }
        for id in askers.keys.sorted() { refuse(id, .notLeader) }
        for completion in barriers.close() { completion(.noQuorum) }
        context.finalStatus.set(status)
        forget()
    }

    func forget() {
        (askers, forwarded, reads, senders, putOff) = ([:], [:], [:], [], [])
        installing = nil
        steps.next = nil
        rewrite?.forget()
        _ = barriers.close()
    }

    // MARK: Events

    private func tick() {
        compareClocks()
        clocks.askIfDue(in: core.membership)
        checkVitals()
        step(.tick(wallMilliseconds: clocks.finding.time))
        let now = host.now()
        giveUpForwarded { $0.deadline < now }
        space.tick(now)
        standbys.tick(now, commit: core.status.commitIndex, standbys: Standbys.followers(of: core))
        keepFresh(now)
        mend(now)
        tendSteps(now)
        tendBuild(now)
        rewrite?.tick(core, mayCompact: isUnneeded(through:))
    }

    private func checkVitals() {
        let isCurrent = !options.isWaitedFor || barriers.stalenessMilliseconds ?? .max < Limits.stalledNodeMilliseconds
        let events = vitals.tick(
            core.status, core.membership, isFit: !avoidsLeading && isCurrent,
            isCheckpointBehind: applyLane.isCheckpointBehind)
        for event in events { step(event) }
        let leads = core.status.role == .leader
        let isImpaired = vitals.impairment != nil && !leads
        if exchange(&isImpairedFollower, with: isImpaired) != isImpaired { step(.drain(avoidsLeading)) }
        if leads, let successor = vitals.takeSuccessor() { transferLeadership(to: successor) { _ in } }
    }

    private func compareClocks() {
        let before: ClockVerdict = clocks.finding.verdict
        if let alarm = clocks.compare(logTime: core.lastTime, in: core.membership) { onAlarm(alarm) }
        let finding: VoterClocks.Finding = clocks.finding
        if finding.verdict != before { step(.clocks(finding.verdict, wallMilliseconds: finding.time)) }
        let allowed: LogTime = clocks.reach(of: core)
        guard allowed != reach else { return }
        reach = allowed
        step(.mayJump(to: allowed))
    }

    /// Takes an event, or puts it off while a snapshot is being installed.
    private func hear(_ event: ReplicaEvent) {
        guard installing != nil else { return take(event) }
        guard case let .snapshotInstalled(snapshot) = event else { return putOff.append(event) }
        installed(snapshot)
        var waiting: [ReplicaEvent] = []
        swap(&waiting, &putOff)
        for event in waiting where snapshot == nil || !event.isOfTheState { hear(event) }
    }

    private func take(_ event: ReplicaEvent) {
        switch event {
        case let .propose(payloads, completion): propose(payloads, completion)
        case let .proposeMembership(membership, completion): propose(membership, completion)
        case let .proposeStep(step): propose(step)
        case let .stepApplied(position): applied(stepsThrough: position)
        case let .stepReached(index): reached(step: index)
        case let .indexPrepared(index): note(preparedIndex: index)
        case let .transferLeadership(node, completion): transferLeadership(to: node, completion)
        case let .drain(draining):
            flushProposals(always: true)
            isDraining = draining
            step(.drain(avoidsLeading))
        case .shortageChanged:
            shortages = context.shortages
            step(.drain(avoidsLeading))
        case let .read(askedAt, completion): queueRead(askedAt, completion)
        case let .inspect(completion): completion(status)
        case let .committed(request, completion):
            var items: CommittedItems? = archive?.answer(request, core: core, now: host.now())
            items?.urgentThrough = rewrite?.awaitedCompaction
            completion(items)
        case let .beginRewrite(completion): beginRewrite(completion)
        case let .rewrite(number, event): if rewrite?.number == number { rewrite?.take(event, core) }
        case .snapshotArrives: rewrite?.end(.failure(.snapshotArrived))
        case let .message(message, node): take(message, from: node)
        case let .persisted(number):
            vitals.persisted(number)
            step(.persisted(number))
        case let .applied(index):
            archive?.applied = index
            step(.applied(index))
        case let .spaceMeasured(state, costs): space.take(state, costs)
        case let .checkpointed(position):
            rewrite?.checkpointed = position.index
            compact(behind: min(position.index, lastUnneededByStandbys ?? position.index))
        case let .metDamage(what): applyLane.reportDamage(what)
        case let .compacted(index): step(.compacted(through: index))
        case let .snapshotReceived(snapshot, completion): install(snapshot, completion)
        case .snapshotInstalled: break
        case let .damaged(what): takeOutOfService(what)
        case let .digested(digest): compare(own: digest)
        case let .digestBegan(index): archive?.awaited = index
        case let .snapshotFinished(node, position, delivered):
            senders.removeAll { $0.node == node }
            step(.snapshotFinished(to: node, through: position, delivered: delivered))
        case let .disconnected(node):
            step(.unreachable(node))
            giveUpForwarded { $0.leader == node }
        }
    }

    private func take(_ message: ReplicaMessage, from node: NodeID) {
        switch message {
        // A quorum that confirmed reads and committed nothing would stop the log's time, and no right would expire.
        case .raft where shortages.log != nil: break
        case let .raft(raft): if !isTooMuch(raft) { step(.message(raft)) }
        case let .forward(id, payloads): queue(payloads, from: .remote(node, id: id))
        case let .placed(id, placements): hear(placements, of: id)
        case let .spaceReport(report): space.hear(report, from: node)
        case let .spaceQuestion(index): applyLane.measureSpace(at: index)
        case let .spaceRefusal(bytes): space.hearRefusal(missingBytes: bytes)
        case let .snapshotAck(transfer, next): sender(of: transfer, to: node)?.hear(.ack(next: next))
        case let .snapshotDone(transfer, installed): sender(of: transfer, to: node)?.hear(.done(installed: installed))
        case let .snapshotWanted(index): sendWantedSnapshot(to: node, atLeast: index)
        case let .stateDigest(scheme, digest): compare(digest, scheme: scheme, from: node)
        case let .clockQuestion(askedAt): clocks.answer(node, askedAt: askedAt)
        case let .clockAnswer(askedAt, wall):
            clocks.hear(wall, from: node, askedAt: askedAt)
            compareClocks()
        case let .vitals(report): vitals.hear(report, from: node)
        case let .stepQuestion(position): answer(stepQuestion: position)
        case let .stepReport(index): hear(stepApplied: index, from: node)
        case let .buildQuestion(index): answer(buildQuestion: index, of: node)
        case let .buildReport(index): hear(preparedIndex: index, from: node)
        case .snapshotBegin, .snapshotChunk, .snapshotEnd: break
        }
    }

    var lastUnneededByStandbys: LogIndex? {
        guard space.hasSpareDisk else { return nil }
        let bound: LogIndex = core.index(keeping: Compaction.keptForReceivers(options.retainedLogBytes))
        return standbys.lastUnneeded(by: Standbys.followers(of: core), bound: bound, at: host.now())
    }

    private var status: ReplicaStatus {
        let lags = Standbys.followers(of: core).map { ($0.id, standbys.lagMilliseconds(of: $0, at: host.now())) }
        let disk = logLane.currentMetrics
        let readers = reads.values.reduce(0) { $0 + $1.completions.count }
        return ReplicaStatus(
            raft: core.status, membership: core.membership, followers: core.followers,
            standbyLags: Dictionary(uniqueKeysWithValues: lags), growthBytes: space.growthBytes, logBase: core.base,
            applied: machine.applied, checkpointed: machine.checkpointed, logBytes: disk.bytes,
            dataBytes: machine.usedBytes, syncMicroseconds99: disk.syncMicroseconds99(at: host.now()),
            syncs: disk.times,
            isDiskSlow: disk.recent.areSlow(at: host.now()),
            isLowOnSpace: space.isLow,
            shortage: shortages.gravest,
            stalenessMilliseconds: barriers.stalenessMilliseconds,
            isClockAlarmed: clocks.isAlarmed || clockAlarm.isOn(at: host.now()),
            waiting: askers.count + forwarded.count + readers + senders.count + applyLane.waitingCount,
            isDraining: isDraining, snapshotsInstalled: snapshotsInstalled, damage: context.standing.damage,
            isDisputed: comparison.isDisputed && context.standing.hasOthers,
            oldestUnarchivedCommand: archive?.oldestCommand(in: core), impairment: vitals.impairment,
            slowDisk: vitals.slowDisk, pendingSyncMilliseconds: vitals.pendingSyncMilliseconds,
            bulk: context.bulk.status)
    }

    // MARK: Effects

    func step(_ event: RaftEvent) {
        core.step(event, at: host.now(), into: &effects)
        host.watch?(core)
        carryOutAll()
    }

    private func carryOutAll() {
        noteTouched(effects)
        guard !effects.isEmpty else { return }
        var now: [RaftEffect] = []
        swap(&now, &effects)
        for effect in now { carryOut(effect) }
        now.removeAll(keepingCapacity: true)
        if effects.isEmpty { swap(&now, &effects) }
    }

    /// Before anything of the step is carried out: a lease among its effects says that these entries are received.
    private func noteTouched(_ effects: [RaftEffect]) {
        guard let touched = barriers.touched else { return }
        for case let .append(append) in effects where !append.entries.isEmpty { touched.note(append.entries) }
        // Not the last index: the end of the log may be a deposed leader's, and other entries may be committed there.
        barriers.noted(through: core.status.commitIndex)
    }

    private func carryOut(_ effect: RaftEffect) {
        switch effect {
        case let .append(append):
            vitals.posted(append)
            logLane.post(.append(append))
        case let .send(message): context.send(.raft(message), to: message.to)
        case let .apply(entries):
            applyLane.post(.apply(entries))
            if let rewrite, let last = entries.last { rewrite.handedOver = last.index }
        case let .accepted(id, position): answer(id, position)
        case let .refused(id, refusal): refuse(id, refusal)
        case let .handedOver(id, node):
            if case let .transfer(completion)? = askers.removeValue(forKey: id) { completion(.leads(node)) }
        case let .leaseChanged(lease): barriers.lease = lease
        case let .readReady(id, index): passed(id, index)
        case let .readFailed(id, _): fail(id)
        case let .sendSnapshot(node): sendSnapshot(to: node)
        case let .membershipChanged(membership):
            context.standing.membership = membership
            barriers.reroute(hasOtherMembers: true)
            context.transport.membershipChanged(membership, at: core.membershipIndex)
        case let .statusChanged(status):
            space.follow(status, after: context.standing.status)
            context.standing.status = status
            barriers.reroute(hasOtherMembers: false)
            // The answers arrive before the votes, and so before a new leader's first entry.
            if status.role == .candidate { clocks.ask(in: core.membership) }
            // The next leader sends its own: two transfers to one node would replace each other again and again.
            if status.role != .leader { for sender in senders where !sender.isWanted { sender.hear(.cancel) } }
        case let .alarm(alarm):
            clockAlarm.raise(at: host.now())
            onAlarm(alarm)
        }
    }
}
