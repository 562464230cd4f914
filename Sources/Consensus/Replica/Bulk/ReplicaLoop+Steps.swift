import Core
import Raft
import Store

/// Steps of a long job that are proposed together.
struct StepProposal: Sendable {
    let steps: [Command]
    /// Gets the result of the first step that was not applied, or else of the last.
    let completion: @Sendable (ProposalResult) -> Void
}

/// What the loop keeps for the steps of a long job.
struct Steps {
    var pace: StepPace = StepPace()
    /// The round that waits for slow members.
    var next: StepProposal?
    var askedAt: MonotonicTime = MonotonicTime(nanoseconds: 0)
    /// The last step that this member has applied, until it tells the leader.
    var unreported: LogIndex?
}

/// The leader asks every member after each round that it has applied, and a member answers when it has applied it too.
/// Both hold back while their checkpoints are behind or a long reader keeps pages: a step may write megabytes.
extension ReplicaLoop {
    /// After this time a request or its answer counts as lost.
    private static let askAgainMilliseconds: UInt64 = 500

    func propose(_ round: StepProposal) {
        guard steps.next == nil else { return round.completion(.refused(.busy)) }
        steps.next = round
        proposeNextRound()
    }

    /// Runs at each tick, since members fall silent, leaders change, and checkpoints end.
    func tendSteps(_ now: MonotonicTime) {
        reportSteps()
        proposeNextRound()
        guard steps.next != nil, now >= steps.askedAt.adding(milliseconds: Self.askAgainMilliseconds) else { return }
        ask(laggards)
    }

    // MARK: The leader

    /// A member that is silent or impaired holds nothing up.
    private var laggards: [NodeID] {
        steps.pace.laggards(among: core.followers.filter { $0.isActive && !vitals.isImpaired($0.id) }.map(\.id))
    }

    func applied(stepsThrough last: LogPosition) {
        steps.pace.note(applied: last)
        ask(core.followers.filter(\.isActive).map(\.id))
    }

    func hear(stepApplied index: LogIndex, from node: NodeID) {
        steps.pace.hear(applied: index, from: node)
        proposeNextRound()
    }

    private func ask(_ nodes: [NodeID]) {
        guard let step = steps.pace.newest else { return }
        steps.askedAt = host.now()
        for node in nodes { context.send(.stepQuestion(step), to: node) }
    }

    private func proposeNextRound() {
        guard let round = steps.next else { return }
        let status = core.status
        if status.role == .leader, applyLane.wouldGrowFile || !laggards.isEmpty { return }
        steps.next = nil
        guard status.role == .leader else { return round.completion(.refused(.notLeader)) }
        propose(round.steps.map { $0.encoded() }) { [context] results in
            // Before the caller can bring the next round.
            for case .applied(_, let position) in results.reversed() {
                context.report(.stepApplied(position))
                break
            }
            round.completion(
                results.first { if case .applied = $0 { false } else { true } } ?? results.last ?? .unknown)
        }
    }

    // MARK: A member

    func answer(stepQuestion step: LogPosition) {
        // A damaged state applies nothing, and gets the steps with another node's state.
        if repair.isUnderWay || applyLane.appliedIndex >= step.index { return reached(step: step.index) }
        // Applied is enough: the lane may keep many steps in one transaction.
        expect([.success(step)]) { [context] results in
            if case .applied = results[0] { context.report(.stepReached(step.index)) }
        }
    }

    func reached(step index: LogIndex) {
        steps.unreported = max(steps.unreported ?? index, index)
        reportSteps()
    }

    private func reportSteps() {
        guard let index = steps.unreported, !applyLane.wouldGrowFile else { return }
        steps.unreported = nil
        let leader = core.status.leader
        if leader != .none, leader != options.node { context.send(.stepReport(index), to: leader) }
    }
}

extension Replica {
    /// How many steps the next round should have.
    package var roundSteps: Int { StepPace.steps(inWindow: context.bulk.status.windowBytes) }

    /// The same for a load whose first step was proposed so long ago.
    package func roundSteps(ofLoadAfterMilliseconds milliseconds: Int64) -> Int {
        StepPace.steps(inWindow: context.bulk.status.windowBytes, ofLoadAfterMilliseconds: milliseconds)
    }

    /// Replicates a round of steps, and answers once they are applied here. It waits while a member is
    /// `StepPace.aheadMax` rounds behind. Only the leader can, and one round at a time; others are refused.
    package func propose(steps: [Command], _ completion: @escaping @Sendable (ProposalResult) -> Void) {
        invariant(!steps.isEmpty, "a round without steps")
        guard !isDamaged else { return completion(.refused(.notLeader)) }
        context.report(.proposeStep(StepProposal(steps: steps, completion: completion)))
    }
}
