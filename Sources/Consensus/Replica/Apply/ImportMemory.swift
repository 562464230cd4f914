import Core

/// Returns the memory of an import to the system afterwards. Owned by the apply lane.
struct ImportMemory {
    /// The size from which an entry counts as an import's.
    private static let largeEntryBytes: Int = 16 << 10

    /// After so many bytes of such entries, and so long after the last, their memory (some 200 MB) is returned. One
    /// second is too early: an import that follows within ten then runs at 0.78 of its speed, since the first touch of
    /// a page costs 14 to 20 µs if a virtual machine's host must provide it, and 2 µs if the guest still has it.
    private static let memoryBytes: Int = 64 << 20, memoryNanoseconds: UInt64 = 10_000_000_000

    /// When the last entry came.
    private var last = MonotonicTime(nanoseconds: 0)
    /// Bytes since memory was returned.
    private var bytes: Int = 0

    /// Notes entries that are about to be applied.
    mutating func note(_ entries: [LogEntry], _ host: ReplicaHost) {
        let large = entries.reduce(0) { $0 + ($1.payload.count >= Self.largeEntryBytes ? $1.payload.count : 0) }
        guard large > 0 else { return }
        last = host.now()
        bytes += large
    }

    /// Returns the memory once no such entry has come for long enough.
    mutating func endIfOver(_ host: ReplicaHost) {
        guard bytes >= Self.memoryBytes, host.now().nanoseconds(since: last) >= Self.memoryNanoseconds else { return }
        bytes = 0
        host.giveMemoryBack()
    }
}
