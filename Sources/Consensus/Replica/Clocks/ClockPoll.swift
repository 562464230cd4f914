import Core
import Raft

/// Asks the voters for their wall clocks, answers such questions, and publishes what follows. Owned by the loop.
struct ClockPoll {
    /// The time between two log lines about a disagreement that lasts.
    private static let reportMilliseconds: Int64 = 60_000

    private let context: ReplicaContext
    private var clocks: VoterClocks
    private var downtime: Downtime = Downtime()
    /// Whether a majority has agreed since the start.
    private var hasHeardAgreement: Bool = false
    private var askedAt: Int64?
    private var reportedAt: Int64?
    /// The result of the last `compare`.
    private(set) var finding: VoterClocks.Finding = VoterClocks.Finding()

    init(_ context: ReplicaContext) {
        self.context = context
        clocks = VoterClocks(of: context.options.node)
        context.standing.clusterOffset = context.host.wallMilliseconds() - context.nowMilliseconds
    }

    /// Whether no majority agrees, or this node's clock is far from the majority's.
    var isAlarmed: Bool { finding.spread != nil || abs(finding.ownError ?? 0) >= Limits.logTimeStepMilliseconds }

    /// Asks once a second, and five times as often while this node's clock is not confirmed.
    mutating func askIfDue(in membership: Membership) {
        let pause: Int64 = Limits.clockPollMilliseconds / (finding.ownError == 0 ? 1 : 5)
        if let askedAt, context.nowMilliseconds - askedAt < pause { return }
        ask(in: membership)
    }

    mutating func ask(in membership: Membership) {
        let now: Int64 = context.nowMilliseconds
        askedAt = now
        for member in membership.members where member.id != context.options.node && membership.isVoter(member.id) {
            context.send(.clockQuestion(askedAt: now), to: member.id)
        }
    }

    func answer(_ node: NodeID, askedAt: Int64) {
        context.send(.clockAnswer(askedAt: askedAt, wall: context.host.wallMilliseconds()), to: node)
    }

    mutating func hear(_ wall: Int64, from node: NodeID, askedAt: Int64) {
        clocks.hear(wall, from: node, askedAt: askedAt, now: context.nowMilliseconds)
    }

    /// The time to which the log time may jump by the last `compare`; `.zero` if it may not.
    mutating func reach(of core: borrowing RaftCore) -> LogTime {
        let reach = downtime.reach(
            by: finding, logTime: core.lastTime, hasLeader: core.status.leader != .none, now: context.nowMilliseconds)
        guard let reach else { return .zero }
        return min(reach, context.options.jumpLimit(core.membership.voters.count))
    }

    /// Renews `finding`. Returns a disagreement to log, at most once a minute.
    mutating func compare(logTime: LogTime, in membership: Membership) -> RaftAlarm? {
        let now: Int64 = context.nowMilliseconds
        let wall: Int64 = context.host.wallMilliseconds()
        finding = clocks.compare(wall: wall, now: now, logTime: logTime, in: membership)
        if finding.ownError != nil {
            hasHeardAgreement = true
            context.standing.clusterOffset = finding.time - now
        } else if !hasHeardAgreement {
            // Rights end by this time, so the later one is the safe one.
            context.standing.clusterOffset = (finding.isOfMajority ? max(wall, finding.time) : wall) - now
        }
        let error: Int64 = finding.ownError ?? 0
        let isWrong: Bool = abs(error) > Limits.clockContradictionMilliseconds
        context.standing.votersOffset = finding.ownError == nil ? nil : finding.time - now
        // A single voter is as likely to be wrong as this node.
        context.standing.isClockOutvoted = isWrong && membership.voters.count > 1
        context.standing.wrongClocks = finding.verdict.contradicted

        guard isWrong || finding.spread != nil else { return nil }
        if let reportedAt, now - reportedAt < Self.reportMilliseconds { return nil }
        reportedAt = now
        return finding.spread.map { .noMajorityAgrees(spreadMilliseconds: $0) }
            ?? .ownClockContradicted(aheadMilliseconds: error)
    }
}
