import Core

/// Divides the time of a request among its phases. A pure value.
package struct Stopwatch: Sendable {
    /// What a request does or waits for.
    package enum Phase: Int, Sendable {
        /// It waits for its turn.
        case queue
        /// It waits for the cluster to confirm an index, or for the state to reach it.
        case barrier
        case work
        /// It waits for the disclosure log, or as a write for the cluster's log.
        case sync
        /// It waits as its client has asked: for credit, or for a change. That does not count.
        case idle
    }

    /// When the first phase began; 0 before.
    private(set) var began: MonotonicTime = MonotonicTime(nanoseconds: 0)
    private(set) var phase: Phase = .idle
    private var since: MonotonicTime = MonotonicTime(nanoseconds: 0)
    private var spent: InlineArray<5, UInt64> = InlineArray(repeating: 0)

    /// Ends the current phase. A time before its beginning is taken for that.
    @inline(__always)
    mutating func enter(_ next: Phase, at now: MonotonicTime) {
        if began.nanoseconds == 0 { began = now }
        if now.nanoseconds > since.nanoseconds {
            spent[phase.rawValue] &+= now.nanoseconds &- since.nanoseconds
            since = now
        }
        phase = next
    }

    /// The time of one phase, without the part that still runs.
    package func nanoseconds(in phase: Phase) -> UInt64 { spent[phase.rawValue] }

    /// The time of all phases that count.
    package var nanoseconds: UInt64 { spent[0] &+ spent[1] &+ spent[2] &+ spent[3] }
}
