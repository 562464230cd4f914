import Core
import Cryptography
import Store

/// The replicated state, as a replica uses it. `stage`, `commit` and a snapshot's `install` are called by one lane, `checkpoint` by another; what only
/// looks, by any. Deterministic: the same entries make the same state, however they are batched.
package protocol StateMachine: Sendable {
    /// How far the log has been applied for all to see.
    var applied: AppliedState { get }
    /// What survives any stop.
    var checkpointed: LogPosition { get }
    /// Bytes in use.
    var usedBytes: Int { get }
    /// Free bytes of its disk.
    var freeDiskBytes: Int { get }
    /// Whether there is room for more. Asked often: cheap as long as there is.
    var fullness: Fullness { get }
    /// Its space, and what commands cost in it; nil if that is not known. By the lane that applies.
    var space: StateSpace? { get }
    var costs: CostModel? { get }
    /// The free pages that the next transaction can use.
    var releasedBytes: Int { get }
    /// Whether writing that can wait should, for a long reader.
    var isHeldByReader: Bool { get }
    /// Lets the next checkpoint free all pages that were replaced so far. By the lane that applies.
    func commitNothing() throws(StoreError)
    /// Bytes that applying has written since the machine was opened, as far as known: what checkpoints have to make durable.
    var writtenBytes: Int { get }
    /// Entries of indexes that the staged writes have changed. By the lane that applies.
    var stagedIndexEntries: Int { get }
    /// This node's own work on declared indexes, as `StateStore` describes it. By the lane that applies.
    var hasIndexWork: Bool { get }
    var preparedIndex: UInt32? { get }
    func workOnIndexes(mayGrow: Bool) throws(StoreError)
    /// Why the state must not be used any more; nil if nothing is known against it. Survives any stop.
    var damage: String? { get }
    /// Notes that durably, until a snapshot is installed. By the lane that applies.
    func markDamaged(_ what: String) throws(StoreError)
    /// The membership as applied; empty if there was none yet.
    func membership() throws(StoreError) -> Membership
    /// A digest of the state as it is, the same on every node whose machine is at this index. By the lane that applies, some times a minute.
    func digest() throws(StoreError) -> Digest
    /// The work of `digest` on the state as it is now, to be run once on another thread; nil if it has fewer rows than this.
    func longDigest(rowsMin: Int) throws(StoreError) -> (@Sendable () -> Result<Digest, StoreError>)?
    /// Applies entries that follow the last one, and shows nobody what they change. An outcome for each; nil for those without one. After an error nothing that was staged since
    /// the last commit is left.
    func stage(_ entries: [LogEntry]) throws(StoreError) -> [CommandOutcome?]
    /// Shows readers what was staged, all at once, together with how far it goes.
    func commit() throws(StoreError)
    /// Makes what readers see survive any stop. It may take its time, for the sake of others on the disk, as its `haste` allows.
    func checkpoint(haste: () -> Haste) throws(StoreError) -> LogPosition
    /// A consistent image of what is applied now; throws if that is known to be damaged.
    func beginSending() throws(StoreError) -> any OutgoingSnapshot
    /// Begins to receive an image beside the state. Nothing changes before `install`.
    func beginReceiving(_ header: SnapshotHeader) throws(StoreError) -> any IncomingSnapshot
    /// A copy for a rewrite, which has not begun; nil if the machine has no files.
    func makeCopy() -> StateCopy?
    /// What the last finished rewrite has noted.
    var rewritten: LogTime? { get }
}

/// An image of a state, on its way to another node. Used by one lane.
package protocol OutgoingSnapshot: AnyObject, Sendable {
    var header: SnapshotHeader { get }
    /// Why it should be given up; nil if it may go on. Asked before each stretch of chunks.
    var obstacle: String? { get }
    /// The next chunk; nil after the last. Bytes 4 to 7 are its number, from 0.
    func nextChunk() throws(StoreError) -> [UInt8]?
}

/// An image of another node's state that is being received. Its owner moves with the transfer.
package protocol IncomingSnapshot: AnyObject, Sendable {
    var header: SnapshotHeader { get }
    /// The number of the chunk that is wanted next.
    var next: UInt32 { get }
    /// Takes a chunk. One taken before is passed over; one out of order or damaged throws `badSnapshot` and changes nothing.
    func write(_ chunk: [UInt8]) throws(StoreError)
    /// Checks the whole and makes it durable, so that `install` is quick.
    func prepare() throws(StoreError)
    /// Puts it in the state's place. A stop at any step leaves the old state or the new one.
    func install() throws(StoreError)
    /// Frees the space of one that will not be installed.
    func discard()
}

extension StateStore: StateMachine {
    package func membership() throws(StoreError) -> Membership {
        try withReadView { view throws(StoreError) in try view.membership() }
    }

    package func beginSending() throws(StoreError) -> any OutgoingSnapshot {
        if let damage { throw .corrupt(path: directory, what: damage) }
        return try exportSnapshot()
    }

    package func beginReceiving(_ header: SnapshotHeader) throws(StoreError) -> any IncomingSnapshot {
        StoreSnapshot(store: self, sink: try beginInstall(header))
    }

    package func longDigest(rowsMin: Int) throws(StoreError) -> (@Sendable () -> Result<Digest, StoreError>)? {
        guard try catalogueRows() >= rowsMin else { return nil }
        return try pinDigest()
    }

    package func makeCopy() -> StateCopy? { StateCopy(of: self) }
}

extension SnapshotSource: OutgoingSnapshot {}

/// A snapshot that is being received into a store.
final class StoreSnapshot: IncomingSnapshot {
    private let store: StateStore
    private let sink: SnapshotSink

    init(store: StateStore, sink: SnapshotSink) {
        self.store = store
        self.sink = sink
    }

    var header: SnapshotHeader { sink.header }
    var next: UInt32 { sink.next }
    func write(_ chunk: [UInt8]) throws(StoreError) { try sink.write(chunk) }
    func prepare() throws(StoreError) { try sink.prepare() }
    func install() throws(StoreError) { try store.install(sink) }
    func discard() { sink.discard() }
}

extension StateMachine {
    // A machine that does not measure its space.
    package var space: StateSpace? { nil }
    package var costs: CostModel? { nil }
    package var releasedBytes: Int { 0 }
    package var isHeldByReader: Bool { false }
    package func commitNothing() throws(StoreError) {}
    package func longDigest(rowsMin: Int) throws(StoreError) -> (@Sendable () -> Result<Digest, StoreError>)? { nil }

    /// Of a machine without indexes.
    package var stagedIndexEntries: Int { 0 }
    package var hasIndexWork: Bool { false }
    package var preparedIndex: UInt32? { nil }
    package func workOnIndexes(mayGrow: Bool) throws(StoreError) {}
    /// Of a machine without a disk.
    package var freeDiskBytes: Int { .max }
    package func makeCopy() -> StateCopy? { nil }
    package var rewritten: LogTime? { nil }
}
