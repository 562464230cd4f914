import Core
import Raft
import Synchronization

/// The next step of a long job, which may be repeated as a group.
struct StepProposal: Sendable {
    let payload: [UInt8]
    let shortPayload: [UInt8]
    let stepsMax: Int
    let completion: ProposalCompletion

    func payloads(of size: StepSize) -> [[UInt8]] {
        switch size {
        case .whole: [payload]
        case .group: Array(repeating: payload, count: stepsMax)
        case .short: [shortPayload]
        }
    }
}

/// What the loop keeps for the steps of a long job.
struct Steps {
    var pace = StepPace()
    /// The step that waits for slow members.
    var next: StepProposal?
    var askedAt = MonotonicTime(nanoseconds: 0)
    var reports = StepReports()
}

/// The leader asks every member after each step that it has applied, and a member answers when it has applied it too.
/// Both hold back while their checkpoints are behind or a long reader keeps pages: a step writes megabytes.
extension ReplicaLoop {
    /// After this time a request or its answer counts as lost.
    private static let askAgainMilliseconds: UInt64 = 500

    private var wantedSize: StepSize {
        let size = options.isWaitedFor ? context.stepSize.withLock { $0 } : .group
        return size == .group && !space.hasSpaceForGroups ? .whole : size
    }

    func propose(_ step: StepProposal) {
        guard steps.next == nil else { return step.completion([.refused(.busy)]) }
        steps.next = step
        proposeNextStep()
    }

    /// Runs at each tick, since members fall silent, leaders change, and pauses and checkpoints end.
    func tendSteps(_ now: MonotonicTime) {
        reportSteps(now)
        proposeNextStep()
        guard steps.next != nil, now >= steps.askedAt.adding(milliseconds: Self.askAgainMilliseconds) else { return }
        ask(steps.pace.laggards(among: core.followers))
    }

    // MARK: The leader

    func applied(steps count: Int, through last: LogPosition) {
        for _ in 0..<min(count, Limits.indexGroupWeight) { steps.pace.note(applied: last) }
        ask(core.followers.filter(\.isActive).map(\.id))
    }

    func hear(stepApplied index: LogIndex, wanting size: StepSize, from node: NodeID) {
        steps.pace.hear(applied: index, wanting: size, from: node, at: host.now())
        proposeNextStep()
    }

    private func ask(_ nodes: [NodeID]) {
        guard let step = steps.pace.newest else { return }
        steps.askedAt = host.now()
        for node in nodes { context.send(.stepQuestion(step), to: node) }
    }

    private func proposeNextStep() {
        guard let step = steps.next else { return }
        let leads = core.status.role == .leader
        if leads, applyLane.wouldGrowFile || !steps.pace.laggards(among: core.followers).isEmpty { return }
        steps.next = nil
        guard leads else { return step.completion([.refused(.notLeader)]) }
        let size = steps.pace.size(own: wantedSize, core.followers, at: host.now())
        propose(step.payloads(of: size)) { [context] results in
            // Before the caller can bring the next one.
            for case .applied(_, let position) in results.reversed() {
                context.report(.stepApplied(position, steps: results.count))
                break
            }
            step.completion(results)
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
        if steps.reports.note(applied: index) { return report(step: index) }
        reportSteps(host.now())
    }

    private func reportSteps(_ now: MonotonicTime) {
        guard !steps.reports.isEmpty, !applyLane.wouldGrowFile else { return }
        let pause = context.stepPauseMilliseconds.load(ordering: .relaxed)
        let slack = UInt64(options.tickMilliseconds)
        if let index = steps.reports.due(at: now, pauseMilliseconds: pause, slackMilliseconds: slack) {
            report(step: index)
        }
    }

    private func report(step index: LogIndex) {
        let leader = core.status.leader
        if leader != .none, leader != options.node {
            context.send(.stepReport(index, wanting: wantedSize), to: leader)
        }
    }
}

extension Replica {
    /// Replicates one step of a long job, and answers once it is applied here. The step waits while a member that
    /// answers is `StepPace.aheadMax` steps behind. Only the leader can, and one step at a time; others are refused.
    ///
    /// - Parameters:
    ///   - stepsMax: the step is proposed so many times if every member takes groups.
    ///   - short: is proposed in its place if any member wants short steps.
    package func propose(
        step payload: [UInt8], stepsMax: Int = 1, short: [UInt8]? = nil, _ completion: @escaping ProposalCompletion
    ) {
        guard !isDamaged else { return completion([.refused(.notLeader)]) }
        let step = StepProposal(
            payload: payload, shortPayload: short ?? payload, stepsMax: stepsMax, completion: completion)
        context.report(.proposeStep(step))
    }

    /// From now on this member reports steps at least so far apart, which slows the leader's job to that pace.
    ///
    /// - Parameter size: what its clients can wait for.
    package func pauseBetweenSteps(milliseconds: UInt64, size: StepSize = .whole) {
        context.stepSize.withLock { $0 = size }
        context.stepPauseMilliseconds.store(milliseconds, ordering: .relaxed)
    }
}
