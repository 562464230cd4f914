import Core
import Raft

/// How much of a long job a member wants to apply at a time. The raw value is that of its report.
package enum StepSize: UInt8, Sendable {
    /// Releases up to 0.5.0 want no other.
    case whole = 0
    /// A group writes each page once for all of its steps, but occupies the apply lane for as long as they all take.
    case group = 1
    /// For a member whose clients wait for the apply lane.
    case short = 2
}

/// Keeps a leader's steps of a long job, such as building an index, close to the members that must apply them too.
///
/// A step is a few bytes in the log and milliseconds in the state, so no bound on the log's bytes would hold it back.
struct StepPace {
    /// Steps that the leader may have applied and a member has not reported.
    static let aheadMax = 8
    /// For so long a member's report that it takes groups holds.
    private static let consentMilliseconds: UInt64 = 2_000

    /// The last `aheadMax` steps, ascending.
    private var steps: [LogPosition] = []
    private var reports: [(node: NodeID, index: LogIndex, size: StepSize, at: MonotonicTime)] = []

    /// The last step that the leader has applied.
    var newest: LogPosition? { steps.last }

    mutating func note(applied step: LogPosition) {
        steps.append(step)
        if steps.count > Self.aheadMax { steps.removeFirst() }
    }

    mutating func hear(applied index: LogIndex, wanting size: StepSize, from node: NodeID, at now: MonotonicTime) {
        let before = reported(by: node)
        reports.removeAll { $0.node == node }
        reports.append((node, max(before, index), size, now))
    }

    /// The members that the next step waits for. One that does not answer the leader holds nothing up.
    func laggards(among followers: [FollowerStatus]) -> [NodeID] {
        guard steps.count == Self.aheadMax else { return [] }
        return followers.filter { $0.isActive && reported(by: $0.id) < steps[0].index }.map(\.id)
    }

    /// The smallest size that the leader or a member that answers wants.
    func size(own: StepSize, _ followers: [FollowerStatus], at now: MonotonicTime) -> StepSize {
        var size = own
        for follower in followers where follower.isActive {
            let report = reports.first { $0.node == follower.id }
            if report?.size == .short { return .short }
            let isFresh = report.map { now < $0.at.adding(milliseconds: Self.consentMilliseconds) } ?? false
            if size == .group, report?.size != .group || !isFresh { size = .whole }
        }
        return size
    }

    private func reported(by node: NodeID) -> LogIndex { reports.first { $0.node == node }?.index ?? LogIndex(0) }
}

/// A member's reports of the steps that it has applied. A pause between two of them is one between the leader's steps.
struct StepReports {
    /// The applied steps that are not reported yet, ascending.
    private var waiting: [LogIndex] = []
    private var last: (index: LogIndex, at: MonotonicTime)?

    var isEmpty: Bool { waiting.isEmpty }

    /// True if the step was reported before, so that the leader may hear of it again at once.
    mutating func note(applied index: LogIndex) -> Bool {
        if let last, index <= last.index { return true }
        if waiting.last.map({ $0 < index }) ?? true { waiting.append(index) }
        if waiting.count > StepPace.aheadMax { waiting.removeFirst() }
        return false
    }

    /// The newest step whose report is due now; a report covers those before it.
    ///
    /// - Parameter slack: how late the caller may come without making the pauses longer.
    mutating func due(at now: MonotonicTime, pauseMilliseconds pause: UInt64, slackMilliseconds slack: UInt64)
        -> LogIndex?
    {
        var found: LogIndex?
        while let index = waiting.first {
            let due = last?.at.adding(milliseconds: pause) ?? now
            guard due <= now else { break }
            last = (index, due.adding(milliseconds: slack) < now ? now : due)
            found = waiting.removeFirst()
        }
        return found
    }
}
