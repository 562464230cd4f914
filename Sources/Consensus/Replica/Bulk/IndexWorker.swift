import Core
import Store

/// Paces this node's work on declared indexes, and tells the loop what is prepared. Owned by the apply lane.
///
/// Without clients the portions follow each other at once. Otherwise the lane rests at least as long as it has worked,
/// and longer as the window for bulk work narrows.
struct IndexWorker {
    /// The longest rest, as a multiple of the last portion's time.
    private static let restFactorMax: Int = 16
    /// The pause while the state must not grow.
    private static let waitMilliseconds: UInt64 = 100

    private let context: ReplicaContext
    private let checkpoints: CheckpointLane
    private var machine: any StateMachine { context.machine }
    private var restsUntil: MonotonicTime = MonotonicTime(nanoseconds: 0)
    private var reported: UInt32?

    init(_ context: ReplicaContext, checkpoints: CheckpointLane) {
        self.context = context
        self.checkpoints = checkpoints
    }

    /// When the next portion is due; nil if there is no work.
    var due: MonotonicTime? { machine.hasIndexWork ? restsUntil : nil }

    /// Does one portion, with nothing staged.
    mutating func work() throws(StoreError) {
        let began = context.host.now(), written = machine.writtenBytes
        let hasSpace = machine.space.map { $0.roomBytes > 0 && $0.diskFreeBytes >= context.options.lowDiskBytes }
        // Readers may wait for the indexes of a load, so these take from the reserves.
        let isAwaited =
            machine.applied.loadBits != 0 && machine.fullness < .full
            && machine.space?.diskFreeBytes ?? .max >= context.options.lowDiskBytes / 2
        let mayGrow = !checkpoints.isBehind && (isAwaited || hasSpace != false && machine.fullness == .roomy)
        restsUntil = began.adding(milliseconds: Self.waitMilliseconds)
        try machine.workOnIndexes(mayGrow: mayGrow)
        checkpoints.applied(bytes: machine.writtenBytes - written)
        if exchange(&reported, with: machine.preparedIndex) != reported {
            context.report(.indexPrepared(reported))
            // After a crash, applying the index's last entry again would repeat the whole build.
            if reported == nil { checkpoints.request() }
        }
        guard mayGrow else { return }
        let now = context.host.now()
        let factor = min(BulkWindow.sharedBytes / max(1, context.bulk.status.windowBytes), Self.restFactorMax)
        restsUntil = MonotonicTime(nanoseconds: now.nanoseconds + now.nanoseconds(since: began) * UInt64(factor))
    }
}
