import Core
import Raft
import Store

/// Which members have prepared the index that this node has prepared.
struct BuildPoll {
    /// Nil while this node builds, or has nothing to build.
    var index: UInt32?
    /// Until when each member's answer counts, since a restart or a rewrite discards a build. Only looked up.
    var prepared: [NodeID: MonotonicTime] = [:]
    var nextQuestion: MonotonicTime = MonotonicTime(nanoseconds: 0)
    var nextProposal: MonotonicTime = MonotonicTime(nanoseconds: 0)
}

/// The leader proposes that an index is ready when every member that answers has prepared it. Any member can apply the
/// entry, by finishing its build first. But it does so in one transaction, which cannot wait for space.
extension ReplicaLoop {
    private static let askMilliseconds: UInt64 = 50, answerMilliseconds: UInt64 = 500
    private static let proposeAgainMilliseconds: UInt64 = 1_000

    func note(preparedIndex index: UInt32?) {
        builds = BuildPoll(index: index)
        tendBuild(host.now())
    }

    func tendBuild(_ now: MonotonicTime) {
        guard let index = builds.index, core.status.role == .leader, now >= builds.nextProposal else { return }
        func isPrepared(_ node: NodeID) -> Bool { node == options.node || builds.prepared[node] ?? now > now }
        let (active, voters) = (core.followers.filter(\.isActive).map(\.id), core.membership.voters)
        if active.allSatisfy(isPrepared), 2 * voters.count(where: isPrepared) > voters.count {
            builds.nextProposal = now.adding(milliseconds: Self.proposeAgainMilliseconds)
            propose([Command.indexReady(index).encoded()]) { _ in }
        } else if now >= builds.nextQuestion {
            builds.nextQuestion = now.adding(milliseconds: Self.askMilliseconds)
            for node in active { context.send(.buildQuestion(index: index), to: node) }
        }
    }

    /// A damaged state builds nothing, and gets the index with another node's state.
    func answer(buildQuestion index: UInt32, of node: NodeID) {
        if builds.index == index || repair.isUnderWay { context.send(.buildReport(index: index), to: node) }
    }

    func hear(preparedIndex index: UInt32, from node: NodeID) {
        guard builds.index == index else { return }
        builds.prepared[node] = host.now().adding(milliseconds: Self.answerMilliseconds)
        // The answer may have expired by the next tick.
        tendBuild(host.now())
    }
}
