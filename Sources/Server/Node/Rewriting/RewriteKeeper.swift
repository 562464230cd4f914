import AdminService
import AdminWire
import Core
import Glibc
import Logging
import NodeFiles
import Records
import Replica
import Store
import Synchronization
import Threads

/// Begins the node's rewrites, by the calendar or on request, and knows what became of them.
final class RewriteKeeper: Sendable {
    private struct State {
        var calendar: RewriteCalendar
        var turns: RewriteTurns
        var saved: RewriteCalendar.Record
        var announced: RewriteTurns.Claim = .idle
        var isOrdered: Bool = false
        /// The number of rewrites that have begun since the start.
        var begun: Int64 = 0
        /// The replica's answer, until the task takes it.
        var outcome: RewriteOutcome?
        /// The members that do not follow from the calendar.
        var status: RewriteStatus = RewriteStatus()
    }

    private static let pollPause: Duration = .milliseconds(250)
    /// Longer than an election, and shorter than an announcement lasts.
    private static let barrierLimit: Duration = .seconds(4)
    /// How long a rewrite waits for the steps that remove a field or an index.
    private static let removalWaitMax: Int64 = RewriteCalendar.hour

    private let directory: String
    private let node: NodeID
    private let bounds: NodeConfiguration.Bounds
    private let store: StateStore
    private let replica: Replica
    private let peers: any ReplicaTransport
    private let audit: AuditFile
    private let logger: Logger
    private let file: RewriteTermFile
    private let state: Mutex<State>
    private let task: Mutex<Task<Void, Never>?> = Mutex(nil)

    /// Blocks on the disk.
    ///
    /// - Parameter hasJoined: whether the node is new in a cluster that ran before it. The log that it receives has
    ///   records whose term has begun.
    init(
        _ configuration: NodeConfiguration, place: NodeIdentity.Place, hasJoined: Bool, store: StateStore,
        replica: Replica, peers: any ReplicaTransport, audit: AuditFile, logger: Logger
    ) {
        (directory, node, bounds) = (configuration.data, place.node, configuration.bounds)
        (self.store, self.replica, self.peers, self.audit, self.logger) = (store, replica, peers, audit, logger)
        let file: RewriteTermFile = RewriteTermFile(directory: configuration.data, cluster: place.cluster)
        let (saved, now): (RewriteCalendar.Record?, Int64) = (file.read(), WallClock.now())
        let first: RewriteCalendar.Record = .init(since: min(now, replica.rewritten?.milliseconds ?? now), now: now)
        var calendar: RewriteCalendar = .init(
            days: configuration.rewriteDays, node: place.node, record: saved ?? first, uptime: Self.uptime)
        if saved == nil {
            if hasJoined || file.exists { calendar.hasten() }
            file.write(calendar.record)
        }
        var initial: State = State(calendar: calendar, turns: RewriteTurns(of: place.node), saved: calendar.record)
        initial.status.days = Int64(configuration.rewriteDays)
        self.file = file
        state = Mutex(initial)
    }

    func start() { task.withLock { $0 = Task { try? await run() } } }

    /// The replica's stop aborts a rewrite in progress.
    func stop() async {
        let running: Task<Void, Never>? = task.withLock { $0.take() }
        running?.cancel()
        await running?.value
        await save(isForced: true)
    }

    /// Orders a rewrite, and returns its number. One that has begun does not count: it may lack the latest deletions.
    func order() -> Int64 {
        state.withLock { state in
            state.isOrdered = true
            return state.begun + 1
        }
    }

    func hear(_ claim: RewriteTurns.Claim, from other: NodeID) {
        state.withLock { $0.turns.hear(claim, from: other, at: Self.uptime) }
    }

    var status: RewriteStatus {
        readClock()
        var (status, calendar): (RewriteStatus, RewriteCalendar) = state.withLock { ($0.status, $0.calendar) }
        (status.cleanBefore, status.dueBy, status.isOverdue) = (
            calendar.cleanBefore, calendar.dueBy, calendar.isOverdue
        )
        status.ageSeconds = calendar.cleanBefore.map { max(0, calendar.record.now - $0) / 1_000 }
        return status
    }

    /// Whether the node may miss its term: its last two rewrites have failed, or its disk has no room for the next.
    var isInDoubt: Bool {
        let (attempts, isRunning): (Int64, Bool) = state.withLock {
            ($0.calendar.record.attempts, $0.begun > $0.status.ended)
        }
        return isRunning ? attempts > 2 : attempts >= 2 || room.shortage != nil
    }

    /// What would keep a rewrite from beginning now; nil while one runs.
    var obstacle: RewriteTrouble? {
        state.withLock { $0.begun > $0.status.ended } ? nil : room.shortage.map(RewriteTrouble.aborted)
    }

    /// A damaged state is not read.
    private var room: RewriteRoom {
        RewriteRoom(
            stateBytes: replica.isDamaged ? 0 : StateCopy(of: store).expectedBytes, segmentBytes: bounds.segmentBytes,
            lowSpaceBytes: bounds.lowSpaceBytes, freeBytes: store.freeDiskBytes)
    }

    // MARK: The task

    private func run() async throws {
        while true {
            try await poll(activity: nil)
            guard state.withLock({ $0.isOrdered || $0.calendar.isDue }) else { continue }
            try await waitForRemovals()
            // A command locks this folder while it has a temporary copy beside it.
            let lock: Int32 = open(directory + "/state", O_RDONLY | O_CLOEXEC)
            defer { FileLock.release(lock) }
            try await waitForTemporaryCopies(lock)
            try await waitForTurn()
            await end(try await rewrite(holding: lock))
        }
    }

    private func waitForRemovals() async throws {
        let limit: Int64 = Self.uptime + Self.removalWaitMax
        while Leftovers(in: store).areBeingRemoved, Self.uptime < limit { try await poll(activity: .waitsForRemoval) }
    }

    /// The lock only saves disk space, and both sides check that. So an open prompt need not cost the term.
    private func waitForTemporaryCopies(_ lock: Int32) async throws {
        let begin: Int64 = Self.uptime
        while !FileLock.lockUnlessTaken(lock), state.withLock({ $0.calendar.mayWait(since: begin) }) {
            try await poll(activity: .waitsForVerification)
        }
    }

    private func waitForTurn() async throws {
        while !state.withLock({ $0.turns.take(at: Self.uptime) }) {
            let other: NodeID? = state.withLock { $0.turns.blocker(at: Self.uptime) }
            let name: String? = other.flatMap { replica.membership.member($0)?.name }
            try await poll(activity: name.map(RewriteActivity.waitsForMember) ?? .works(.starting))
        }
        announce()
    }

    private func rewrite(holding lock: Int32) async throws -> Result<RewriteReport, RewriteTrouble> {
        readClock()
        state.withLock { state in
            state.calendar.begin()
            (state.isOrdered, state.begun) = (false, state.begun + 1)
        }
        await save()
        if let damage = replica.damage { return .failure(.aborted(.damaged(damage))) }
        let before: RewriteRoom = room
        if let shortage = before.shortage { return .failure(.aborted(shortage)) }
        // After it, the state lacks all that was deleted anywhere before the calendar's reading.
        guard await replica.passesBarrier(within: Self.barrierLimit) else { return .failure(.aborted(.notCommitted)) }
        let isRemoving: Bool = Leftovers(in: store).areBeingRemoved
        logger.notice("the rewrite of the state begins")
        replica.rewrite { [self] outcome in state.withLock { $0.outcome = outcome } }
        while true {
            switch state.withLock({ $0.outcome.take() }) {
            case .success(let report): return isRemoving ? .failure(.removalUnfinished) : .success(report)
            case .failure(let failure): return .failure(room.cause(of: failure, freeBytesBefore: before.freeBytes))
            case nil:
                let phase: RewritePhase = replica.rewritePhase ?? .starting
                // This phase only waits, perhaps for hours.
                if phase == .cleaning {
                    state.withLock { $0.turns.release() }
                    flock(lock, LOCK_UN)
                }
                try await poll(activity: .works(phase))
            }
        }
    }

    private func end(_ result: Result<RewriteReport, RewriteTrouble>) async {
        let report: RewriteReport? = try? result.get()
        let since: Int64 = state.withLock { state in
            state.calendar.end(isSuccess: report != nil)
            state.turns.release()
            return state.calendar.record.since
        }
        await save()
        var failure: String?
        switch result {
        case .success(let report):
            // The audit file raises its own alarm.
            try? await audit.writeDurably("rewritten", [("before", .string(TimestampText.write(since)))])
            logger.notice(
                "the state is rewritten", metadata: ["bytes": "\(report.bytesAfter)", "ms": "\(report.milliseconds)"])
        case .failure(let trouble):
            failure = trouble.description
            logger.warning("the rewrite of the state failed", metadata: ["why": "\(trouble)"])
        }
        state.withLock { state in
            (state.status.ended, state.status.failure, state.status.activity) = (state.begun, failure, nil)
            if let report { state.status.last = RewriteStatus.Finished(report) }
        }
    }

    /// Publishes what the node does, and pauses. Throws when the node stops.
    private func poll(activity: RewriteActivity?) async throws {
        state.withLock { $0.status.activity = activity?.description }
        announce()
        try await Task.sleep(for: Self.pollPause)
        readClock()
        await save()
    }

    private func announce() {
        let (claim, before): (RewriteTurns.Claim, RewriteTurns.Claim) = state.withLock { state in
            let claim: RewriteTurns.Claim = state.turns.claim(at: Self.uptime)
            return (claim, exchange(&state.announced, with: claim))
        }
        guard claim != .idle || before != .idle else { return }
        for member in replica.membership.members where member.id != node {
            _ = peers.send(claim.message, to: member.id, bulk: false)
        }
    }

    // MARK: The clock and the file

    private static var uptime: Int64 { Int64(MonotonicTime.now().nanoseconds / 1_000_000) }

    private func readClock() {
        state.withLock { $0.calendar.advance(clock: replica.votersTime, uptime: Self.uptime) }
    }

    /// Writes the calendar if more than its time has changed, and every ten minutes.
    private func save(isForced: Bool = false) async {
        let changed: RewriteCalendar.Record? = state.withLock { state in
            let record: RewriteCalendar.Record = state.calendar.record
            var saved: RewriteCalendar.Record = state.saved
            if record.now - saved.now < 10 * RewriteCalendar.minute {
                (saved.now, saved.uptime) = (record.now, record.uptime)
            }
            guard isForced || saved != record else { return nil }
            state.saved = record
            return record
        }
        if let changed { await Blocking.run { [file] in file.write(changed) } }
    }
}

extension RewriteStatus.Finished {
    fileprivate init(_ report: RewriteReport) {
        self.init()
        (bytesBefore, bytesAfter) = (Int64(report.bytesBefore), Int64(report.bytesAfter))
        (milliseconds, pauseMicroseconds) = (Int64(report.milliseconds), Int64(report.pauseMicroseconds))
    }
}
