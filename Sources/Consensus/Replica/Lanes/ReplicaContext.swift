import Core
import Synchronization

/// What the loop and the lanes of one replica share, and their three ways out: an event to the loop, a message to a
/// peer, and a failure to the node. For any thread.
final class ReplicaContext: Sendable {
    let options: ReplicaOptions
    let host: ReplicaHost
    let machine: any StateMachine
    let transport: any ReplicaTransport
    let standing: Standing
    let finalStatus: FinalStatus = FinalStatus()
    /// The loop's mailbox.
    let inbox: Lane<ReplicaEvent>
    let bulk: BulkBudget = BulkBudget()
    /// Nil on a storage node.
    let clientService: Mutex<ClientService?> = Mutex(nil)
    /// Whether a read has looked for a lease since the last tick.
    let wantsLease: Atomic<Bool> = Atomic(false)
    /// Whether records were read since the last look. Bulk work then leaves room.
    let hasReaders: Atomic<Bool> = Atomic(false)
    /// When the checkpoint in progress last returned from the disk, by `nowMilliseconds`.
    let checkpointMovedAt: Mutex<Int64?> = Mutex(nil)
    /// Rises with each step of the apply lane, and is odd while that works. A count spares the lane the clock.
    let applySteps: Atomic<UInt64> = Atomic(0)
    private let failed: @Sendable (ReplicaFailure) -> Void
    private let hasFailed = Atomic(false)
    private let waitingForSpace = Mutex(Shortages())

    init(
        options: ReplicaOptions, host: ReplicaHost, machine: any StateMachine, transport: any ReplicaTransport,
        membership: Membership, failed: @escaping @Sendable (ReplicaFailure) -> Void
    ) {
        self.options = options
        self.host = host
        self.machine = machine
        self.transport = transport
        self.failed = failed
        standing = Standing(of: options.node, in: membership, damage: machine.damage)
        inbox = Lane(.loop, host: host)
    }

    /// The host's monotonic clock.
    var nowMilliseconds: Int64 { host.now().wholeMilliseconds }

    /// Leaves an event for the loop, or refuses it if the loop has ended.
    func report(_ event: ReplicaEvent) {
        if !inbox.post(event) { event.refuse(self) }
    }

    /// Sends a message, which may be lost.
    func send(_ message: ReplicaMessage, to node: NodeID) { _ = trySend(message, to: node) }

    /// Sends a message; false if it surely is not on its way.
    func trySend(_ message: ReplicaMessage, to node: NodeID) -> Bool {
        let bytes = message.encoded()
        // A read whose own connection is down takes the usual one.
        if let lane = message.readLane, transport.send(bytes, to: node, reads: lane) { return true }
        return transport.send(bytes, to: node, bulk: message.isBulk)
    }

    var shortages: Shortages { waitingForSpace.withLock { $0 } }

    /// Notes that a lane waits for space, or no longer does. The loop hears of a change.
    func note(_ shortage: SpaceShortage?, of lane: WritableKeyPath<Shortages, SpaceShortage?> & Sendable) {
        let before: SpaceShortage? = waitingForSpace.withLock { exchange(&$0[keyPath: lane], with: shortage) }
        if before != shortage { report(.shortageChanged) }
    }

    /// When a lane that has just found no space tries again.
    var nextSpaceRetry: MonotonicTime { host.now().adding(milliseconds: Limits.spaceRetryMilliseconds) }

    /// Tells the node of the first failure of a disk. It is no event, since lanes still write when the loop has ended.
    func fail(_ failure: ReplicaFailure) {
        if !hasFailed.exchange(true, ordering: .acquiringAndReleasing) { failed(failure) }
    }
}
