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
