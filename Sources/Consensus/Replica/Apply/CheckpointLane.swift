import Core
import Store
import Synchronization

/// The checkpoint lane: makes what is applied durable, by bytes or by time, while applying goes on.
final class CheckpointLane: LaneWork {
    enum Item { case due }

    /// The part of the disk's free space that makes a checkpoint due, and its least bytes.
    private static let diskDivisor: Int = 32, dueBytesMin: Int = 4 << 20

    private let lane: Lane<Item>
    private let context: ReplicaContext
    private var bytesMax: Int { context.options.checkpointBytes }
    /// The bytes that make the next checkpoint due.
    private let dueBytes: Atomic<Int>
    private let dirty = Atomic(0)
    /// Held while a checkpoint is taken, so that a snapshot's installation does not take the files away.
    private let taking = Mutex(())
    /// Whether a checkpoint has failed, on either thread that takes them. None follows: a repeated sync may lie.
    private let hasFailed = Mutex(false)
    /// How many wait until none is taken, or for its last one: then it does not give way to others on the disk.
    private let waiting = Atomic(0)

    init(_ context: ReplicaContext) {
        self.context = context
        lane = Lane(.checkpoint, host: context.host)
        dueBytes = Atomic(Self.dueBytes(context))
    }

    /// Fewer on a small disk: the state's file grows by what is written during two checkpoints, and never shrinks.
    private static func dueBytes(_ context: ReplicaContext) -> Int {
        let configured: Int = context.options.checkpointBytes
        guard context.options.lowDiskBytes > 0 else { return configured }
        return min(configured, max(dueBytesMin, context.machine.freeDiskBytes / diskDivisor))
    }

    func start() { lane.start(self) }

    /// Ends, with a last checkpoint, so that the next start has little to apply again.
    func stop() {
        waiting.add(1, ordering: .relaxed)
        lane.stop()
    }

    /// So many bytes were applied.
    func applied(bytes: Int) {
        let (before, after) = dirty.add(bytes, ordering: .relaxed)
        let due: Int = dueBytes.load(ordering: .relaxed)
        if before < due && after >= due { lane.post(.due) }
    }

    /// Asks for a checkpoint now, since it lets the state use its freed pages again.
    func request() { lane.post(.due) }

    /// Far more was written than makes a checkpoint due, and the one before is still being taken. Until it ends, the
    /// state's file grows by every page that is written.
    var isBehind: Bool { dirty.load(ordering: .relaxed) / 4 >= bytesMax }

    /// Takes one on the caller's thread, in haste, after the one that is being taken.
    func takeNow() {
        waiting.add(1, ordering: .relaxed)
        defer { waiting.subtract(1, ordering: .relaxed) }
        dirty.add(1, ordering: .relaxed)
        _ = takeCheckpoint()
    }

    /// Waits for one that is being taken, which makes haste from now on.
    func whileNoneIsTaken(_ body: () throws(StoreError) -> Void) throws(StoreError) {
        waiting.add(1, ordering: .relaxed)
        defer { waiting.subtract(1, ordering: .relaxed) }
        try taken(body)
    }

    /// Waits for one that is being taken, at its own pace.
    func waitForCurrent() { taking.withLock { _ in } }

    private func taken(_ body: () throws(StoreError) -> Void) throws(StoreError) {
        var failure: StoreError?
        taking.withLock { _ in
            do throws(StoreError) { try body() } catch { failure = error }
        }
        if let failure { throw failure }
    }

    /// Of the one that is being taken, which asks between its writes.
    private func haste() -> Haste {
        noteProgress()
        if waiting.load(ordering: .relaxed) > 0 { return .great }
        // Much is written meanwhile: the next one will be due soon, and until this one ends no page is used again.
        return dirty.load(ordering: .relaxed) >= bytesMax / 4 ? .some : .none
    }

    private func noteProgress() { context.checkpointMovedAt.withLock { $0 = context.nowMilliseconds } }

    // MARK: The work

    func begin() -> LanePause { pause }
    func take(_ items: [Item]) -> LanePause { takeCheckpoint() ? pause : .ended }
    func end() { _ = takeCheckpoint() }

    private var pause: LanePause {
        guard context.shortages.checkpoint == nil else { return .until(context.nextSpaceRetry) }
        return .until(context.host.now().adding(milliseconds: UInt64(context.options.checkpointMilliseconds)))
    }

    /// False if the store failed.
    private func takeCheckpoint() -> Bool {
        hasFailed.withLock { hasFailed in
            if !hasFailed { hasFailed = !writeCheckpoint() }
            return !hasFailed
        }
    }

    private func writeCheckpoint() -> Bool {
        dueBytes.store(Self.dueBytes(context), ordering: .relaxed)
        let bytes: Int = dirty.exchange(0, ordering: .relaxed)
        var shortage: SpaceShortage?
        defer { context.note(shortage, of: \.checkpoint) }
        // Of a damaged state the older checkpoint is as good.
        guard bytes > 0, context.machine.damage == nil else { return true }
        do throws(StoreError) {
            var position = LogPosition.zero
            try drawing(on: context.options.reserve) { () throws(StoreError) in
                try taken { () throws(StoreError) in
                    noteProgress()
                    defer { context.checkpointMovedAt.withLock { $0 = nil } }
                    position = try context.machine.checkpoint(haste: { haste() })
                }
            }
            context.report(.checkpointed(position))
            return true
        } catch {
            // The log is cut through no checkpoint that was not made.
            shortage = error.shortage
            if shortage != nil {
                dirty.add(bytes, ordering: .relaxed)
                return true
            }
            if error.isDamage, context.standing.hasOthers {
                context.report(.metDamage("\(error)"))
                return true
            }
            context.fail(.store(error))
            return false
        }
    }
}
