import Core
import Store

/// Lowers the apply lane's priority during imports and index builds, and returns their memory afterwards. Owned by
/// that lane.
struct ImportLoad {
    /// The size from which an entry counts as an import's, and how long the priority stays low after the last one.
    private static let largeEntryBytes: Int = 16 << 10, standingBackNanoseconds: UInt64 = 1_000_000_000

    /// After so many bytes of such entries, and so long after the last, their memory (some 200 MB) is returned. One
    /// second is too early: an import that follows within ten then runs at 0.78 of its speed, since the first touch of
    /// a page costs 14 to 20 µs if a virtual machine's host must provide it, and 2 µs if the guest still has it.
    private static let memoryBytes: Int = 64 << 20, memoryNanoseconds: UInt64 = 10_000_000_000

    /// When the last entry came.
    private var last = MonotonicTime(nanoseconds: 0)
    /// Whether the priority is low, though clients wait for the lane.
    private var isBack: Bool = false
    /// Bytes since memory was returned.
    private var bytes: Int = 0

    /// Notes entries that are about to be applied: readers must not wait for an import or a build. Short steps
    /// keep the priority, since they come only while clients wait for this lane.
    mutating func note(_ entries: [LogEntry], _ context: ReplicaContext) {
        let isWaitedFor: Bool = context.options.isWaitedFor
        let large: Int = entries.reduce(0) { $0 + ($1.payload.count >= Self.largeEntryBytes ? $1.payload.count : 0) }
        guard large > 0 || isWaitedFor && entries.contains(where: \.isWholeStep) else { return }
        last = context.host.now()
        bytes += large
        guard isWaitedFor, !isBack else { return }
        isBack = true
        context.host.stand(.backForNow)
    }

    /// Restores the priority, and returns the memory, once no such entry has come for long enough.
    mutating func endIfOver(_ context: ReplicaContext) {
        let pause: UInt64 = context.host.now().nanoseconds(since: last)
        if isBack, pause >= Self.standingBackNanoseconds {
            isBack = false
            context.host.stand(.amongAll)
        }
        if bytes >= Self.memoryBytes, pause >= Self.memoryNanoseconds {
            bytes = 0
            context.host.giveMemoryBack()
        }
    }
}

extension LogEntry {
    var isIndexStep: Bool { if case .indexStep? = smallCommand { true } else { false } }

    fileprivate var isWholeStep: Bool { if case .indexStep(_, nil)? = smallCommand { true } else { false } }

    /// No write is so small, so none is decoded here.
    private var smallCommand: Command? {
        kind == .command && payload.count < 16 ? try? Command(decoding: payload) : nil
    }
}
