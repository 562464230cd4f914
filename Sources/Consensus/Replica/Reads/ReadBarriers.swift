import Core
import Raft
import Store
import Synchronization

/// What threads that answer reads use without the loop: the lease, direct ReadIndex, and the wait until the state shows
/// a confirmed index.
final class ReadBarriers: Sendable {
    typealias Completion = @Sendable (ReadIndex) -> Void

    /// A read whose confirmed index has come before this node knew it as committed.
    private struct EarlyRead {
        let index: LogIndex
        let since: MonotonicTime
        let completion: Completion
    }

    /// What the entries that this node has received are about; nil unless it wants leases.
    let touched: TouchedRecords?
    private let context: ReplicaContext
    private let applyLane: ApplyLane
    private let direct: Mutex<DirectReads>
    private let newestLease = Mutex(ReadLease.none)
    private let noted: Atomic<UInt64> = Atomic(0)
    /// Nil once the loop has ended.
    private let early: Mutex<[EarlyRead]?> = Mutex([])
    /// When the state was last known to be current; 0 for never.
    private let freshNanoseconds = Atomic<UInt64>(0)
    /// The ticks for which reads use rounds after a direct read got no answer.
    private static let directRestTicks = 20
    /// After this time an early read waits for the apply lane, which also tells of damage and of a full disk.
    private static let earlyMillisecondsMax: UInt64 = 200

    init(_ context: ReplicaContext, applyLane: ApplyLane) {
        self.context = context
        self.applyLane = applyLane
        let options = context.options
        touched = options.wantsLease ? TouchedRecords() : nil
        direct = Mutex(
            DirectReads(node: options.node, pauseMilliseconds: UInt64(Self.directRestTicks * options.tickMilliseconds)))
    }

    /// The newest read lease; none while the state is damaged. The loop sets it.
    var lease: ReadLease {
        get { context.standing.isDamaged ? .none : newestLease.withLock { $0 } }
        set { newestLease.withLock { $0 = newValue } }
    }

    /// The last moment at which the state here was known to be current. Of a damaged one nothing is known.
    var freshAt: MonotonicTime? {
        let nanoseconds = freshNanoseconds.load(ordering: .acquiring)
        return nanoseconds > 0 && !context.standing.isDamaged ? MonotonicTime(nanoseconds: nanoseconds) : nil
    }

    var stalenessMilliseconds: UInt64? { freshAt.map { context.host.now().nanoseconds(since: $0) / 1_000_000 } }

    /// Tells reads that were asked at this moment the index that the cluster has confirmed. A round without reads is for
    /// `freshAt` alone.
    func pass(_ index: LogIndex, askedAt: MonotonicTime, _ completions: [Completion]) {
        guard !completions.isEmpty else { return wait(for: index, askedAt: askedAt) { _ in } }
        var answer = ReadIndex.confirmed(index)
        if context.standing.isDamaged {
            answer = .noQuorum
        } else if applyLane.appliedIndex >= index {
            freshNanoseconds.max(askedAt.nanoseconds, ordering: .releasing)
            answer = .applied(index)
        }
        for completion in completions { completion(answer) }
    }

    /// Calls when the state here shows all entries up to the index.
    ///
    /// - Parameter askedAt: the state is then current as of this moment.
    func wait(for index: LogIndex, askedAt: MonotonicTime?, _ completion: @escaping @Sendable (ReadBarrier) -> Void) {
        let finish: @Sendable (Bool) -> Void = { [self] isApplied in
            let isHere = isApplied && !context.standing.isDamaged
            if isHere, let askedAt { freshNanoseconds.max(askedAt.nanoseconds, ordering: .releasing) }
            completion(isHere ? .passed : .noQuorum)
        }
        if applyLane.appliedIndex >= index { finish(true) } else { applyLane.post(.whenApplied(index, finish)) }
    }

    // MARK: Reads that skip entries

    /// `touched` knows what the committed entries through this index are about. Load it before `touched`.
    var notedIndex: LogIndex { LogIndex(noted.load(ordering: .acquiring)) }

    /// Called by the loop after each step.
    func noted(through index: LogIndex) {
        guard index > notedIndex else { return }
        noted.store(index.rawValue, ordering: .releasing)
        for read in takeEarly(where: { $0.index <= index }) { read.completion(.confirmed(read.index)) }
    }

    /// Passes a confirmed index on once it is known what the entries up to it are about.
    func whenNoted(_ index: LogIndex, _ completion: @escaping Completion) {
        let read = EarlyRead(index: index, since: context.host.now(), completion: completion)
        // A node that waits for space would skip ever more.
        guard touched != nil, !context.shortages.isStalled else { return waitForAll(read) }
        let answer: ReadIndex? = early.withLock { early in
            guard index > notedIndex else { return .confirmed(index) }
            early?.append(read)
            return early == nil ? .noQuorum : nil
        }
        if let answer { completion(answer) }
    }

    private func waitForAll(_ read: EarlyRead) {
        wait(for: read.index, askedAt: nil) { read.completion($0 == .passed ? .applied(read.index) : .noQuorum) }
    }

    private func takeEarly(where isTaken: (EarlyRead) -> Bool) -> [EarlyRead] {
        early.withLock { early in
            defer { early?.removeAll(where: isTaken) }
            return early?.filter(isTaken) ?? []
        }
    }

    // MARK: Direct ReadIndex

    /// Chooses whom to ask, after the core's status or the membership has changed.
    func reroute(hasOtherMembers: Bool) {
        let (status, membership) = (context.standing.status, context.standing.membership)
        direct.withLock { direct in
            if hasOtherMembers { direct.forgetRoute() }
            direct.note(status, membership)
        }
    }

    /// Stops asking, and returns the reads that still wait.
    func close() -> [Completion] {
        let asked = direct.withLock { direct in
            direct.forgetRoute()
            return direct.removeAll()
        }
        return asked.map(\.completion) + (early.withLock { $0.take() } ?? []).map(\.completion)
    }

    /// Asks the cluster for an index.
    ///
    /// - Parameter lane: of a thread that has lanes of its own.
    func confirm(by lane: Int?, _ completion: @escaping Completion) {
        guard !context.standing.refusesRequests else { return completion(.noQuorum) }
        let read = DirectReads.Read(askedAt: context.host.now(), completion: completion)
        guard let lane, let request = direct.withLock({ $0.ask(by: lane, read, draw: context.host.draw) }) else {
            return ask(read)
        }
        let message = RaftMessage(
            from: context.options.node, to: request.to, term: request.term, body: .readRequest(request.read))
        guard !context.trySend(.raft(message), to: request.to) else { return }
        if let read = direct.withLock({ $0.fail(request.read, at: read.askedAt) }) { ask(read) }
    }

    /// Confirms the read by a round of the core.
    private func ask(_ read: DirectReads.Read) { context.report(.read(read.askedAt, read.completion)) }

    /// Handles the answer to a direct read. Returns false for any other message.
    func hear(_ message: RaftMessage) -> Bool {
        switch message.body {
        case let .readReply(id, index) where id.lane != nil:
            guard let read = direct.withLock({ $0.finish(id) }) else { return true }
            pass(index, askedAt: read.askedAt, [read.completion])
        case let .readRefused(id, _) where id.lane != nil:
            if let read = direct.withLock({ $0.fail(id, at: context.host.now()) }) { ask(read) }
        default: return false
        }
        return true
    }

    /// Repeats the reads that have had no answer for two ticks; the first answer counts. Called once a tick.
    func askOverdue() {
        let now = context.host.now()
        takeEarly { $0.since.adding(milliseconds: Self.earlyMillisecondsMax) < now }.forEach(waitForAll)
        let patience = 2 * UInt64(context.options.tickMilliseconds) * 1_000_000
        guard now.nanoseconds > patience else { return }
        let late = direct.withLock {
            $0.overdue(askedBefore: MonotonicTime(nanoseconds: now.nanoseconds - patience), at: now)
        }
        for (id, askedAt) in late {
            context.report(.read(askedAt, { [self] barrier in direct.withLock { $0.finish(id) }?.completion(barrier) }))
        }
    }
}
