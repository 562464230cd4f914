import Core
import Raft
import Store

extension Limits {
    /// How long a rewrite's copy may apply entries without catching up.
    static let rewriteCatchUpMilliseconds: UInt64 = 1_800_000
    /// How long a rewrite waits to remove the old log and generation: longer than the log is kept for a standby.
    static let rewriteCleanUpMilliseconds: UInt64 = 2 * Standbys.keptMilliseconds
}

/// One rewrite: asks one lane after another for its part (Sources/Consensus/Replica/README.md). Owned by the loop.
final class Rewrite {
    private enum Step {
        /// The receiver, the room and the log's clean segment.
        case preparing
        /// The state has yet to apply the entries before that segment.
        case applying
        case copying, catchingUp
        /// The apply lane has the copy, so the rewrite cannot end.
        case switching
        /// The log before the clean segment may still be needed.
        case retaining
        case finishing
        case ended

        var phase: RewritePhase? {
            switch self {
            case .preparing, .applying: .starting
            case .copying: .copying
            case .catchingUp, .switching: .catchingUp
            case .retaining, .finishing: .cleaning
            case .ended: nil
            }
        }
    }

    /// The most operations in a transaction of the copy. The room is checked after each.
    private static let portionOperations: Int = 4_096

    let number: UInt64
    let lane: RewriteLane
    /// The last entry that the apply lane was given since this rewrite began, and the last checkpoint since any did.
    var handedOver: LogIndex = .init(0), checkpointed: LogIndex = .init(0)

    private let context: ReplicaContext
    private let logLane: LogLane
    private let applyLane: ApplyLane
    private let copy: StateCopy
    private let reply: RewriteReply
    private let began: MonotonicTime
    private var completion: (@Sendable (RewriteOutcome) -> Void)?
    private var step: Step = .preparing
    private var deadline: (at: MonotonicTime, failure: RewriteFailure)?
    /// The last entry before the clean segment, and its time.
    private var boundary: LogPosition = .zero, time: LogTime = .zero
    /// The copy needs no entry through this index.
    private var copied: LogIndex = .init(0)
    private var isPaced: Bool = true
    /// The last entry before the clean segment of this or an earlier attempt, until the log is compacted through it.
    private var uncompacted: LogIndex?
    private var measures: GenerationSwitch.Measures = .init()
    /// It is told once the lane has released all files.
    private var outcome: RewriteOutcome?

    /// Begins it.
    init(_ copy: StateCopy, in loop: ReplicaLoop, _ completion: @escaping @Sendable (RewriteOutcome) -> Void) {
        let (context, number): (ReplicaContext, UInt64) = (loop.context, loop.number())
        (self.context, self.number, self.copy, self.completion) = (context, number, copy, completion)
        (logLane, applyLane, began) = (loop.logLane, loop.applyLane, context.host.now())
        // It must not keep the store open: it may stay in the mailbox of a lane that has failed.
        reply = { [inbox = context.inbox] in inbox.post(.rewrite(number, $0)) }
        lane = RewriteLane(context, copy: copy, reply: reply)
        if let last = loop.rewrite { (uncompacted, checkpointed) = (last.uncompacted, last.checkpointed) }
        lane.start()
        enter(.preparing)
        loop.receiver.dropAbandoned(reply)
    }

    /// The index through which the rewrite waits to compact the log; nil unless it does.
    var awaitedCompaction: LogIndex? { step == .retaining || step == .ended ? uncompacted : nil }

    /// Whether the log that it has waited for in vain is still needed. Another attempt would only add a segment.
    var isStillBlocked: Bool { outcome == .failure(.stillNeeded) && uncompacted != nil }

    /// The last entry that the copy lets compaction remove; nil if it needs none.
    func compactionLimit(in core: RaftCore) -> LogIndex? {
        guard step == .copying || step == .catchingUp else { return nil }
        return max(copied, core.index(keeping: keptBytes))
    }

    /// The most log that is kept for the copy.
    private var keptBytes: Int {
        let options: ReplicaOptions = context.options
        let retained: Int = options.configuredRetentionBytes ?? options.retainedLogBytes
        return max(Compaction.keptForReceivers(retained), options.unappliedBytesMax)
    }

    // MARK: Events

    func take(_ event: RewriteEvent, _ core: RaftCore) {
        switch event {
        case .closed: answer(outcome ?? .failure(.stopped))
        case .logStepped(let position?) where step == .ended: uncompacted = position.index
        case _ where step == .ended: break
        case .receiverIsIdle: lane.post(.checkRoom)
        case .hasRoom, .logStepped(nil):
            // The log lane will have written exactly the core's entries when it takes this step.
            time = min(core.lastTime, LogTime(milliseconds: context.host.wallMilliseconds()))
            logLane.post(.stepToCleanSegment(reply))
        case .logStepped(let position?):
            (boundary, uncompacted) = (position, position.index)
            enter(.applying, within: (3 * context.options.proposalMilliseconds, .notCommitted))
        case .reached(let index):
            if step == .copying { enter(.catchingUp, within: (Limits.rewriteCatchUpMilliseconds, .outrun)) }
            copied = index
            feed(from: core)
        case .switched(let result): switched(result)
        case .logIsClean: lane.post(.finish(time))
        case .finished: end(.success(report))
        case .failed(let failure): fail(failure)
        }
    }

    /// - Parameter mayCompact: whether no archive and no other node needs the log through an index.
    func tick(_ core: RaftCore, mayCompact: (LogIndex) -> Bool) {
        guard step != .ended else { return compactAfterFailure(core, mayCompact: mayCompact) }
        if let damage = context.standing.damage { return end(.failure(.damaged(damage))) }
        if let deadline, context.host.now() >= deadline.at { return end(.failure(deadline.failure)) }
        switch step {
        case .applying where core.status.commitIndex >= boundary.index: beginCopy(core)
        case .copying where isPaced && core.index(keeping: keptBytes / 4) > copied:
            // At its pace the copy might lose against steady writes, in every attempt.
            isPaced = false
            lane.post(.hurry)
        case .copying where core.base.index > copied: end(.failure(.outrun))
        case .retaining where checkpointed >= boundary.index && mayCompact(boundary.index):
            step = .finishing
            uncompacted = nil
            logLane.post(.compact(through: boundary.index))
            logLane.post(.confirmClean(reply))
        default: break
        }
    }

    // MARK: Steps

    private func enter(_ next: Step, within limit: (milliseconds: UInt64, failure: RewriteFailure)? = nil) {
        step = next
        deadline = limit.map { (context.host.now().adding(milliseconds: $0.milliseconds), $0.failure) }
        context.standing.rewritePhase = next.phase
    }

    private func beginCopy(_ core: RaftCore) {
        guard boundary != .zero, core.term(at: boundary.index) ?? boundary.term == boundary.term else {
            return end(.failure(.notCommitted))
        }
        copied = context.machine.applied.position.index
        // Readers are shown entries at once only if somebody waits for them.
        guard copied >= boundary.index else { return applyLane.post(.whenApplied(boundary.index) { _ in }) }
        enter(.copying)
        lane.post(.copy)
    }

    /// Gives the copy its next entries. The last few go to the apply lane, after all that this was given so far.
    private func feed(from core: RaftCore) {
        guard copied >= core.base.index else { return end(.failure(.outrun)) }
        let (entries, load): ([LogEntry], TransactionLoad) = nextPortion(of: core)
        guard entries.last?.index ?? copied >= handedOver, load.fits(GenerationSwitch.restMax) else {
            return lane.post(.apply(entries))
        }
        enter(.switching)
        applyLane.post(.switchTo(GenerationSwitch(copy: copy, rest: entries, reply: reply)))
    }

    private func nextPortion(of core: RaftCore) -> ([LogEntry], TransactionLoad) {
        let options: ReplicaOptions = context.options
        let operationsMax: Int = min(options.applyOperationsMax, Self.portionOperations)
        let committed: [LogEntry] = core.committedEntries(
            after: copied, entriesMax: min(options.applyEntriesMax, operationsMax), bytesMax: options.applyBytesMax)
        var load: TransactionLoad = .init()
        for entry in committed {
            guard entry.index <= handedOver, load.operations < operationsMax else { break }
            load = load.adding(entry)
        }
        return (Array(committed.prefix(load.entries)), load)
    }

    private func switched(_ result: Result<GenerationSwitch.Measures, RewriteFailure>) {
        step = .catchingUp
        if let outcome { return end(outcome) }
        do throws(RewriteFailure) { measures = try result.get() } catch { return fail(error) }
        enter(.retaining, within: (Limits.rewriteCleanUpMilliseconds, .stillNeeded))
        lane.post(.closeOldFile)
    }

    // MARK: The end

    private var report: RewriteReport {
        RewriteReport(
            time: time, bytesBefore: measures.bytesBefore, bytesAfter: measures.bytesAfter,
            milliseconds: context.host.now().nanoseconds(since: began) / 1_000_000,
            pauseMicroseconds: measures.pauseMicroseconds)
    }

    private func fail(_ failure: RewriteFailure) {
        if case .damaged(let what) = failure, !applyLane.reportDamage(what) {
            context.standing.hasMetDamageAlone = true
        }
        end(.failure(failure))
    }

    /// Frees the segments before the clean one, or each failed attempt would add one to the log.
    private func compactAfterFailure(_ core: RaftCore, mayCompact: (LogIndex) -> Bool) {
        guard let index = uncompacted, context.standing.damage == nil else { return }
        if index > core.base.index {
            guard checkpointed >= index, mayCompact(index) else { return }
            logLane.post(.compact(through: index))
        }
        uncompacted = nil
    }

    /// Ends it, after the switch if that is in progress. The first outcome counts.
    func end(_ first: RewriteOutcome) {
        outcome = outcome ?? first
        guard step != .switching, step != .ended else { return }
        step = .ended
        lane.close()
    }

    /// Tells the caller, once.
    func answer(_ outcome: RewriteOutcome) {
        enter(.ended)
        completion.take()?(outcome)
    }

    /// See `LaneWork.forget`.
    func forget() { completion = nil }
}
