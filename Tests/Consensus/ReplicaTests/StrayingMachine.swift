import Core
import Cryptography
import Glibc
import Store
import Synchronization

@testable import Replica

/// A store that applies an entry otherwise than the others do, on demand: its records are sound, and they are others. Or one that says to be fuller than it is, or whose
/// checkpoints take as long as they may.
final class StrayingMachine: StateMachine {
    private let store: StateStore
    private let measuresSpace: Bool
    private let strays = Atomic(false)
    private let said = Mutex<Fullness?>(nil)
    private let saidFreeBytes = Mutex<Int?>(nil)
    private let most = Atomic(0)
    private let isSlow = Atomic(false)
    private let slow = Atomic(0)
    private let staged = Atomic(0)
    private let inflation = Atomic(0), inflated = Atomic(0)

    /// While it is set, a rewrite's lane stands still at its next check of the disk.
    let holdsRewrite: Atomic<Bool> = .init(false)

    /// Unless it is set, the node does no work on declared indexes.
    let buildsIndexes: Atomic<Bool> = .init(false)

    /// The most commands that came together so far.
    var commandsMax: Int { most.load(ordering: .relaxed) }

    /// Entries that were applied, whether readers see what they changed or not.
    var entriesStaged: Int { staged.load(ordering: .relaxed) }

    /// - Parameter measuresSpace: false where a disk is to fill before the leader hears of it.
    init(_ store: StateStore, measuresSpace: Bool = true) { (self.store, self.measuresSpace) = (store, measuresSpace) }

    /// The next write is taken for nothing.
    func stray() { strays.store(true, ordering: .relaxed) }

    /// From now on; nil for what is so.
    func say(_ fullness: Fullness?) { said.withLock { $0 = fullness } }
    func say(freeDiskBytes: Int) { saidFreeBytes.withLock { $0 = freeDiskBytes } }

    /// Checkpoints that begin from now on go on until somebody is in a hurry.
    func slowCheckpoints() { isSlow.store(true, ordering: .relaxed) }

    /// Lets the one that goes on end, and those after it.
    func endSlowCheckpoints() { isSlow.store(false, ordering: .relaxed) }

    /// The next commit says that it has written so many bytes more.
    func inflateNextCommit(by bytes: Int) { inflation.store(bytes, ordering: .relaxed) }

    /// How many of them have begun.
    var slowCheckpointsBegun: Int { slow.load(ordering: .relaxed) }

    func stage(_ entries: [LogEntry]) throws(StoreError) -> [CommandOutcome?] {
        var entries = entries
        most.max(entries.count { $0.kind == .command }, ordering: .relaxed)
        if let place = entries.firstIndex(where: { $0.kind == .command }), strays.exchange(false, ordering: .relaxed) {
            let entry = entries[place]
            entries[place] = LogEntry(index: entry.index, term: entry.term, kind: .empty, time: entry.time)
        }
        staged.add(entries.count, ordering: .relaxed)
        return try store.stage(entries)
    }

    func commit() throws(StoreError) {
        try store.commit()
        inflated.add(inflation.exchange(0, ordering: .relaxed), ordering: .relaxed)
    }

    var applied: AppliedState { store.applied }
    var checkpointed: LogPosition { store.checkpointed }
    var usedBytes: Int { store.usedBytes }
    var fullness: Fullness { said.withLock { $0 } ?? store.fullness }
    var freeDiskBytes: Int {
        while holdsRewrite.load(ordering: .relaxed),
            (try? FileAccess.text("/proc/thread-self/comm")) == LaneKind.rewrite.rawValue + "\n"
        { usleep(1_000) }
        return saidFreeBytes.withLock { $0 } ?? store.freeDiskBytes
    }
    var space: StateSpace? {
        guard measuresSpace else { return nil }
        guard let said = said.withLock({ $0 }), var space = store.space else { return store.space }
        space.freeBytes = 0
        space.fileBytes = space.limitBytes - space.reserveBytes * (said == .full ? 3 : 7) / 8
        return space
    }
    var hasIndexWork: Bool { buildsIndexes.load(ordering: .relaxed) && store.hasIndexWork }
    var preparedIndex: UInt32? { store.preparedIndex }
    func workOnIndexes(mayGrow: Bool) throws(StoreError) { try store.workOnIndexes(mayGrow: mayGrow) }
    var costs: CostModel? { store.costs }
    var writtenBytes: Int { store.writtenBytes + inflated.load(ordering: .relaxed) }
    var damage: String? { store.damage }
    func markDamaged(_ what: String) throws(StoreError) { try store.markDamaged(what) }
    func membership() throws(StoreError) -> Membership { try (store as any StateMachine).membership() }
    func digest() throws(StoreError) -> Digest { try store.digest() }
    func longDigest(rowsMin: Int) throws(StoreError) -> (@Sendable () -> Result<Digest, StoreError>)? {
        try store.longDigest(rowsMin: rowsMin)
    }
    func checkpoint(haste: () -> Haste) throws(StoreError) -> LogPosition {
        if isSlow.load(ordering: .relaxed) {
            slow.add(1, ordering: .relaxed)
            let begin = MonotonicTime.now()
            while haste() != .great, isSlow.load(ordering: .relaxed) {
                guard MonotonicTime.now().milliseconds(since: begin) < 60_000 else { throw .corrupt(path: "state", what: "nobody was in a hurry") }
                usleep(500)
            }
        }
        return try store.checkpoint(haste: haste)
    }
    func makeCopy() -> StateCopy? { store.makeCopy() }
    func beginSending() throws(StoreError) -> any OutgoingSnapshot { try store.beginSending() }
    func beginReceiving(_ header: SnapshotHeader) throws(StoreError) -> any IncomingSnapshot { try store.beginReceiving(header) }
}
