import Archive
import Core
import Raft
import SegmentLog
import Store

/// One node's replica of the cluster's state: drives the consensus core, its log and its state machine, each in a lane of its own.
///
/// Everything here may be called from any thread and never blocks, but `start` and `stop`. Completions are called from the replica's
/// threads, or where a message is received, and must not block.
package final class Replica: Sendable {
    let context: ReplicaContext
    let barriers: ReadBarriers
    private let loop: ReplicaLoop
    private let logLane: LogLane
    let applyLane: ApplyLane
    private let checkpointLane: CheckpointLane
    private let receiver: SnapshotReceiver
    private var standing: Standing { context.standing }

    /// Puts a replica together from what the log and the store hold; starts nothing.
    ///
    /// - Parameters:
    ///   - failed: called once, from any thread, if the log or the store fails. The node must stop.
    ///   - alarm: something that an administrator should hear of.
    ///   - repair: what befalls a damaged state.
    package init(
        options: ReplicaOptions, machine: any StateMachine, log: any DurableLog, recovered: RecoveredLog, transport: some ReplicaTransport,
        host: ReplicaHost = .system,
        failed: @escaping @Sendable (ReplicaFailure) -> Void, alarm: @escaping @Sendable (RaftAlarm) -> Void = { _ in },
        repair: @escaping @Sendable (RepairEvent) -> Void = { _ in }
    ) throws(ReplicaFailure) {
        let log = ResumableLog(log, reserve: options.reserve)
        let restored = try Restoration.restore(machine: machine, log: log, recovered: recovered, firstMembership: options.firstMembership)
        context = ReplicaContext(
            options: options, host: host, machine: machine, transport: transport,
            membership: restored.applied.membership, failed: failed)
        logLane = LogLane(context, log: log)
        checkpointLane = CheckpointLane(context)
        applyLane = ApplyLane(context, checkpoints: checkpointLane)
        receiver = SnapshotReceiver(context)
        barriers = ReadBarriers(context, applyLane: applyLane)
        loop = ReplicaLoop(
            context, restored: restored, logLane: logLane, applyLane: applyLane, receiver: receiver, barriers: barriers,
            onAlarm: alarm, onRepair: repair)
    }

    package func start() {
        logLane.start()
        checkpointLane.start()
        applyLane.start()
        receiver.start()
        context.inbox.start(loop)
    }

    /// Stops in order: nothing more is decided, what was decided is written, a last checkpoint is made. Blocks for the disk.
    package func stop() {
        context.inbox.stop()
        receiver.stop()
        logLane.stop()
        applyLane.stop()
        // After the apply lane, which may have been switching to its copy.
        loop.rewrite?.lane.stop()
        checkpointLane.stop()
    }

    // MARK: Damage

    /// Takes the replica out of service until another replica's state has taken the place of its own, over restarts too: barriers fail, commands are
    /// refused, nothing is known of how old the state is. It goes on voting and writing its log. To be called when a stored record does not
    /// fit its checksum, or when a rescan finds a difference.
    ///
    /// - Returns: false if there is no other replica to rebuild it from; it then serves on (`hasMetDamageAlone`).
    @discardableResult
    package func reportDamage(_ what: String) -> Bool {
        if applyLane.reportDamage(what) { return true }
        standing.hasMetDamageAlone = true
        return false
    }

    /// Takes the replica out of service like `reportDamage`, but says nothing against a state that must serve on.
    package func rebuild(because reason: String) -> Bool { applyLane.reportDamage(reason) }

    /// Whether damage was reported since the start that no other replica could repair.
    package var hasMetDamageAlone: Bool { standing.hasMetDamageAlone }

    /// Why the replica is out of service; nil if it serves.
    package var damage: String? { standing.damage }
    /// Whether the replica is out of service. Costs a load, and shares nothing that is written.
    package var isDamaged: Bool { standing.isDamaged }

    /// Why a write of this replica waits for space; nil if none does.
    package var shortage: SpaceShortage? { context.shortages.gravest }

    // MARK: Slowness

    /// Nil unless the node is slow, and another member could do its work clearly better.
    package var impairment: Impairment? { standing.impairment }

    /// Makes this the replica of a query node. To be called several times a second.
    package func note(_ service: ClientService) { context.clientService.withLock { $0 = service } }

    // MARK: What clients want

    /// Replicates a command, wherever the leader is, and answers once it is applied here.
    package func propose(_ payload: [UInt8], _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        propose(together: [payload]) { completion($0[0]) }
    }

    /// The same for several commands, which travel as one and are answered at once. Each is an entry of its own, in their order.
    ///
    /// - Parameter payloads: one, or up to `Limits.groupedCommands` with `Limits.groupedCommandBytes` in all.
    package func propose(together payloads: [[UInt8]], _ completion: @escaping ProposalCompletion) {
        invariant((1...Limits.groupedCommands).contains(payloads.count), "a group of \(payloads.count) commands")
        let event = ReplicaEvent.propose(payloads, completion)
        // What becomes of them could not be said here; elsewhere it can.
        if standing.refusesRequests { event.refuse(context) } else { context.report(event) }
    }

    /// Changes the membership. Only the leader can; others refuse.
    package func propose(_ membership: Membership, _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        context.report(.proposeMembership(membership, completion))
    }

    /// Hands leadership over to this voter, or to the one that is best fit. Only the leader can; others refuse.
    package func transferLeadership(to node: NodeID?, _ completion: @escaping @Sendable (TransferResult) -> Void) {
        context.report(.transferLeadership(node, completion))
    }

    /// The node shall not lead as long as others can, or shall again. Forgotten at a restart.
    package func drain(_ isDraining: Bool) { context.report(.drain(isDraining)) }

    /// Calls when the state here contains everything that was acknowledged anywhere before this call. All barriers that wait here
    /// share one question to a quorum.
    ///
    /// - Parameter lane: the number of a thread that has connections of its own to the voters
    ///   (`ReplicaTransport.send(_:to:reads:)`), from 0 on. It is mostly told on that thread.
    package func readBarrier(by lane: Int? = nil, _ completion: @escaping @Sendable (ReadBarrier) -> Void) {
        let askedAt = context.host.now()
        barriers.confirm(by: lane) { [barriers, applyLane] answer in
            applyLane.noteInterest()
            guard case let .confirmed(index) = answer else { return completion(answer == .noQuorum ? .noQuorum : .passed) }
            barriers.wait(for: index, askedAt: askedAt, completion)
        }
    }

    /// The first half of a barrier, for reads that wait only for the entries that can change their answers.
    package func readIndex(by lane: Int?, _ completion: @escaping @Sendable (ReadIndex) -> Void) {
        barriers.confirm(by: lane) { [barriers] answer in
            if case let .confirmed(index) = answer { barriers.whenNoted(index, completion) } else { completion(answer) }
        }
    }

    /// The second half: calls when the state here shows the confirmed index.
    package func whenApplied(_ index: LogIndex, _ completion: @escaping @Sendable (ReadBarrier) -> Void) {
        guard !standing.refusesRequests else { return completion(.noQuorum) }
        applyLane.noteInterest()
        barriers.wait(for: index, askedAt: nil, completion)
    }

    /// Milliseconds since the state here was known to be current; nil if it never was.
    package var stalenessMilliseconds: UInt64? { barriers.stalenessMilliseconds }

    // MARK: The archive

    /// Answers with the next committed entries and their digests; with nil if the replica has stopped, or has not
    /// committed the entry at `request.after`. Needs `ReplicaOptions.isArchived`.
    package func committed(_ request: CommittedRequest, _ completion: @escaping @Sendable (CommittedItems?) -> Void) {
        context.report(.committed(request, completion))
    }

    // MARK: Rewrites

    /// Copies the state into a new generation while it serves, and removes the old one and the log before the copy.
    package func rewrite(_ completion: @escaping @Sendable (RewriteOutcome) -> Void) {
        context.report(.beginRewrite(completion))
    }

    /// Nil unless a rewrite is in progress.
    package var rewritePhase: RewritePhase? { standing.rewritePhase }
    /// `RewriteReport.time` of the last finished rewrite, also after a restart; nil if there was none.
    package var rewritten: LogTime? { context.machine.rewritten }

    // MARK: Clocks

    /// The time that a majority of the voters agrees on, in milliseconds since 1970; nil while none is heard to agree.
    package var votersTime: Int64? { standing.votersOffset.map { $0 + context.nowMilliseconds } }
    /// `votersTime` while a majority of two or more contradicts this node's wall clock.
    /// Otherwise nil, at the cost of one atomic load.
    package var correctedTime: Int64? { standing.isClockOutvoted ? votersTime : nil }
    /// The time by the last majority of the voters that has agreed; before the first, no earlier than this node's clock.
    /// In milliseconds since 1970. Costs one atomic load.
    package func clusterTime(at now: MonotonicTime) -> Int64 {
        standing.clusterOffset + Int64(now.nanoseconds / 1_000_000)
    }
    /// The voters whose wall clock a majority contradicts.
    package var wrongClocks: [NodeID] { standing.wrongClocks }

    // MARK: What the others say

    /// A message from another node's replica. One that cannot be read is dropped; false then.
    @discardableResult
    package func receive(_ bytes: [UInt8], from node: NodeID) -> Bool {
        do throws(DecodingError) {
            let message = try ReplicaMessage(decoding: bytes)
            switch message {
            case let .raft(raft) where raft.from != node || raft.to != context.options.node: return false
            case let .raft(raft) where raft.body.counts && context.transport.standsIn(node): return true
            case let .raft(raft) where barriers.hear(raft): return true
            case .snapshotBegin, .snapshotChunk, .snapshotEnd: receiver.hear(message, from: node)
            default: context.report(.message(message, from: node))
            }
            return true
        } catch { return false }
    }

    /// The connection to the node is lost, and what was under way to it.
    package func disconnected(_ node: NodeID) { context.report(.disconnected(node)) }

    // MARK: What administrators ask

    /// A replica that has stopped answers with its last status.
    package func status(_ completion: @escaping @Sendable (ReplicaStatus) -> Void) {
        context.report(.inspect(completion))
    }

    /// The core's word of role, term and leader, as of its last step.
    package var raftStatus: RaftStatus { standing.status }
    package var membership: Membership { standing.membership }
    /// The node's newest read lease, or none.
    package var readLease: ReadLease { barriers.lease }
}
