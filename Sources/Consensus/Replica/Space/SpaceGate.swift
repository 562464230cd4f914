import Archive
import Core
import Raft
import Store

/// Reports this member's space to the voters and, on the leader, lets only those commands into the log that fit on
/// every member. Owned by the replica's loop.
final class SpaceGate {
    /// The fate of a command: it is admitted, unless there is a refusal.
    typealias Decision = (proposal: Proposal, refusal: ProposalRefusal?)

    private struct Held {
        let proposal: Proposal
        let need: Command.Need
        let deadline: MonotonicTime
    }

    /// The longest time between two reports, also while the apply lane is too busy to measure.
    private static let reportMilliseconds: UInt64 = 750
    /// How long a member raises the alarm after a command was refused for its sake.
    private static let refusalMilliseconds: UInt64 = 30_000

    private let context: ReplicaContext
    private let logLane: LogLane
    private var node: NodeID { context.options.node }

    // A member.
    private var space: StateSpace?
    private var nextReport = MonotonicTime(nanoseconds: 0)
    /// The last refusal: the space at that time, and how much more was needed.
    private var refusal: (space: StateSpace, missingBytes: Int, until: MonotonicTime)?

    // The leader.
    private var costs: CostModel?
    private var ledger: SpaceLedger
    private var sessions = ScarceSessions()
    /// Commands that wait for reports, in their order, and their bytes.
    private var held: [Held] = []
    private var heldBytes: Int = 0
    /// Whether the members were asked since the last command was admitted.
    private var hasAsked: Bool = false
    /// The member that is told of a refusal at the next tick.
    private var lacking: (node: NodeID, bytes: Int)?

    init(_ context: ReplicaContext, logLane: LogLane) {
        (self.context, self.logLane) = (context, logLane)
        ledger = SpaceLedger(of: context.options.node)
    }

    /// See `SpaceLedger.growthBytes`.
    var growthBytes: [NodeID: Int] { ledger.growthBytes }

    func tick(_ now: MonotonicTime) {
        if now >= nextReport { sendReport() }
        guard let (member, bytes) = lacking.take() else { return }
        if member == node { hearRefusal(missingBytes: bytes) } else { send(.spaceRefusal(bytes: bytes), to: member) }
    }

    // MARK: A member

    /// Whether writes are refused for this member's sake.
    var isLow: Bool {
        guard let report else { return logLane.currentMetrics.isLowOnSpace }
        guard !report.isLow, let (then, missing, until) = refusal else { return report.isLow }
        let now: StateSpace = report.state
        let gained: Int = max(now.roomBytes - then.roomBytes, now.diskFreeBytes - then.diskFreeBytes)
        return gained < missing && context.host.now() < until
    }

    /// Whether the log may grow for an archive or a standby. That ends before any node on this disk refuses writes.
    var hasSpareDisk: Bool {
        // The log is cut only at the next checkpoint. Until then it grows, and so may that of a node beside this one.
        let needed: Int = Limits.spareSpaceFactor * context.options.lowDiskBytes + 2 * context.options.checkpointBytes
        return !logLane.currentMetrics.isLowOnSpace && space?.diskFreeBytes ?? needed >= needed
    }

    func take(_ space: StateSpace, _ costs: CostModel) {
        (self.space, self.costs) = (space, costs)
        sendReport()
    }

    /// A large command may not fit although the member is not within a reserve.
    func hearRefusal(missingBytes: Int) {
        guard let report, !report.isLow, missingBytes > SpaceReport.lowDiskMissingBytes else { return }
        refusal = (report.state, missingBytes, context.host.now().adding(milliseconds: Self.refusalMilliseconds))
    }

    private var report: SpaceReport? {
        guard let space, !context.standing.isDamaged else { return nil }
        let isLow: Bool = logLane.currentMetrics.isLowOnSpace || space.diskFreeBytes < context.options.lowDiskBytes
        return SpaceReport(state: space, keptDiskBytes: context.options.keptDiskBytes, isDiskLow: isLow)
    }

    /// Reports to all voters, so that a new leader knows from its first command on.
    private func sendReport() {
        let now: MonotonicTime = context.host.now()
        nextReport = now.adding(milliseconds: Self.reportMilliseconds)
        if let report {
            hear(report, from: node)
            for voter in context.standing.membership.voters { send(.spaceReport(report), to: voter) }
        }
        ledger.expire(at: now)
    }

    private func send(_ message: ReplicaMessage, to member: NodeID) {
        guard member != node else { return }
        context.send(message, to: member)
    }

    /// Follows a change of the core's status. A leader that has just started has no reports yet.
    func follow(_ new: RaftStatus, after old: RaftStatus) {
        guard new.leader != old.leader || new.term != old.term else { return }
        ledger.forgetCommands()
        sendReport()
    }

    // MARK: The leader

    func hear(_ report: SpaceReport, from member: NodeID) {
        let membership: Membership = context.standing.membership
        guard let host = membership.member(member)?.host else { return }
        let sharers: Int = membership.members.count { $0.host == host }
        ledger.hear(report, from: member, sharers: sharers, at: context.host.now())
    }

    func need(of payload: [UInt8]) -> Command.Need {
        costs.map { Command.need(payload, in: $0.catalogue, at: context.machine.applied.time) } ?? Command.need(payload)
    }

    /// Decides on a new command; nil if it is held, until `release` returns it.
    func offer(_ proposal: Proposal) -> Decision? {
        if held.isEmpty, admits(proposal.payload, as: .patient) == .fits { return (proposal, nil) }
        let need: Command.Need = need(of: proposal.payload)
        if held.isEmpty || need == .withdrawal, let decision = decide(proposal, need) { return decision }
        guard heldBytes < Limits.uncommittedBytes else { return (proposal, .busy) }
        // The node that has forwarded it must hear of it before it times out.
        let deadline: MonotonicTime = context.host.now().adding(milliseconds: context.options.forwardMilliseconds / 2)
        held.append(Held(proposal: proposal, need: need, deadline: deadline))
        heldBytes += proposal.payload.count
        return nil
    }

    /// The held commands that can be decided now, in their order.
    func release() -> [Decision] {
        var decisions: [Decision] = []
        for command in held {
            let decision: Decision? = decide(command.proposal, command.need)
            guard decision != nil || context.host.now() >= command.deadline else { break }
            decisions.append(decision ?? (command.proposal, .busy))
            heldBytes -= command.proposal.payload.count
        }
        held.removeFirst(decisions.count)
        return decisions
    }

    /// Notes that all admitted commands are in the log, which ends at this index.
    func place(through index: LogIndex) { ledger.place(through: index, at: context.host.now()) }

    /// Asks the other members to report at this index, once, if a command waits. Returns whether it has asked.
    func ask(at index: @autoclosure () -> LogIndex) -> Bool {
        guard !held.isEmpty, !hasAsked else { return false }
        hasAsked = true
        for member in context.standing.membership.members { send(.spaceQuestion(index()), to: member.id) }
        return true
    }

    private func decide(_ proposal: Proposal, _ need: Command.Need) -> Decision? {
        switch admits(proposal.payload, as: need) {
        case .fits: return (proposal, nil)
        case .waits: return nil
        case let .lacks(member, bytes):
            lacking = (member, bytes)
            return (proposal, .diskFull)
        }
    }

    /// Judges a command, and books it if it fits.
    private func admits(_ payload: [UInt8], as need: Command.Need) -> SpaceLedger.Verdict {
        let cost: SpaceCost = costs?.cost(of: payload) ?? SpaceCost()
        let verdict: SpaceLedger.Verdict = judge(cost, need)
        guard verdict == .fits else { return verdict }
        if case let .session(principal) = need, case let .lacks(member, bytes) = judge(cost, .patient),
            !sessions.take(principal, since: context.machine.checkpointed)
        {
            return .lacks(member, bytes: bytes)
        }
        ledger.admit(cost)
        hasAsked = false
        return .fits
    }

    private func judge(_ cost: SpaceCost, _ need: Command.Need) -> SpaceLedger.Verdict {
        // The log knows its disk sooner than a measurement, and also while the state is damaged.
        need == .patient && logLane.currentMetrics.isLowOnSpace
            ? .lacks(node, bytes: SpaceReport.lowDiskMissingBytes) : ledger.judge(cost, need)
    }
}

extension Membership.Member {
    /// The peer address without its port. Members on one host may share a disk.
    fileprivate var host: Substring { peerAddress[..<(peerAddress.lastIndex(of: ":") ?? peerAddress.endIndex)] }
}
