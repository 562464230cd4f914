import Core

/// Keeps a leader's steps of a long job, such as building an index, close to the members that must apply them too.
///
/// A step is a few bytes in the log and milliseconds in the state, so no bound on the log's bytes would hold it back.
/// Steps go in rounds of half the window, and a round waits until the members have applied the last but one.
struct StepPace {
    /// Rounds that the leader may have applied and a member has not reported.
    static let aheadMax: Int = 2

    /// The ends of the last `aheadMax` rounds, ascending.
    private var rounds: [LogPosition] = []
    /// Only looked up, so their order decides nothing.
    private var reports: [NodeID: LogIndex] = [:]

    /// The last step that the leader has applied.
    var newest: LogPosition? { rounds.last }

    static func steps(inWindow bytes: Int) -> Int {
        min(max(1, bytes / aheadMax / BulkWindow.stepBytes), Limits.indexRoundSteps)
    }

    /// The most steps in a round of a load that began so long ago. Lookups wait for a whole round, and the window learns
    /// of that only at the end of a period. So beside clients a load begins with one step, and doubles that each period.
    static func steps(inWindow bytes: Int, ofLoadAfterMilliseconds milliseconds: Int64) -> Int {
        let periods = Int(min(milliseconds / PeerVitals.reportMilliseconds, 16))
        return min(steps(inWindow: bytes), bytes < BulkWindow.wideBytes ? 1 << periods : .max)
    }

    mutating func note(applied step: LogPosition) {
        rounds.append(step)
        if rounds.count > Self.aheadMax { rounds.removeFirst() }
    }

    mutating func hear(applied index: LogIndex, from node: NodeID) { reports[node] = max(reported(by: node), index) }

    /// Those of the members that the next round waits for.
    func laggards(among members: [NodeID]) -> [NodeID] {
        rounds.count < Self.aheadMax ? [] : members.filter { reported(by: $0) < rounds[0].index }
    }

    private func reported(by node: NodeID) -> LogIndex { reports[node] ?? LogIndex(0) }
}
