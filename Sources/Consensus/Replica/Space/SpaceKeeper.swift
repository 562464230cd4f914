import Core
import Store

/// Measures the state's space for the loop, and keeps copied pages from growing its file into a reserve: before an
/// entry that may not fit, it frees them by a checkpoint. That also covers a node that replays its log or catches up,
/// which no leader paces. Owned by the apply lane.
struct SpaceKeeper {
    private static let measureMilliseconds: UInt64 = 400
    /// Less is worth neither a transaction nor a checkpoint of its own.
    private static let bytesMin: Int = 512 << 10
    /// The part of the disk's free space that is used between two measurements: other nodes may share the disk.
    private static let diskDivisor: Int = 4

    private let context: ReplicaContext
    private let checkpoints: CheckpointLane
    private var machine: any StateMachine { context.machine }
    /// As of the beginning of the open transaction.
    private var costs: CostModel?
    /// The cost of the open transaction, and the bytes that it can have at least.
    private var open = SpaceCost()
    private var creditBytes: Int = 0
    private var measured: (policy: LogIndex, at: MonotonicTime)?

    init(_ context: ReplicaContext, checkpoints: CheckpointLane) {
        (self.context, self.checkpoints) = (context, checkpoints)
    }

    /// Counts the entry into the open transaction. If it may not fit, the caller commits and calls `makeRoom`.
    mutating func fits(_ entry: LogEntry, isFirst: Bool) -> Bool {
        if isFirst {
            creditBytes -= open.peak(ofData: costs?.dataBytes ?? 0)
            (costs, open) = (machine.costs, SpaceCost())
        }
        guard let costs else { return true }
        if entry.kind == .command { open = open + costs.cost(of: entry.payload) }
        let needed: Int = open.peak(ofData: costs.dataBytes)
        guard needed > creditBytes, let space = machine.space else { return true }
        let disk: Int = (space.diskFreeBytes - context.options.lowDiskBytes) / Self.diskDivisor
        creditBytes = max(0, min(space.limitBytes - space.reserveBytes - space.fileBytes, disk))
        if needed > creditBytes { creditBytes += machine.releasedBytes }
        return needed <= creditBytes || (!isFirst && needed <= Self.bytesMin)
    }

    /// Begins a transaction with the entry, after a checkpoint if that helps. Blocks for the disk.
    mutating func makeRoom(for entry: LogEntry) throws(StoreError) {
        guard !fits(entry, isFirst: true), let space = machine.space,
            space.freeBytes - machine.releasedBytes >= Self.bytesMin
        else { return }
        try machine.commitNothing()
        checkpoints.takeNow()
    }

    /// Measures twice a second, and after a change of the catalogue.
    mutating func measureIfDue() {
        let (policy, now): (LogIndex, MonotonicTime) = (machine.applied.policyIndex, context.host.now())
        if let measured, measured.policy == policy, now < measured.at.adding(milliseconds: Self.measureMilliseconds) {
            return
        }
        (measured, creditBytes) = ((policy, now), 0)
        Self.measure(context)
    }

    /// On the apply lane only. A damaged state is not read.
    static func measure(_ context: ReplicaContext) {
        guard !context.standing.isDamaged, let space = context.machine.space, let costs = context.machine.costs
        else { return }
        context.report(.spaceMeasured(space, costs))
    }
}
