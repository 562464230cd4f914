import Core
import Raft
import Store

/// Which members have prepared the index that this node has prepared.
struct BuildPoll {
    /// Nil while this node builds, or has nothing to build.
    var index: UInt32?
    /// Until when each member's answer counts, since a restart or a rewrite discards a build. Only looked up.
    var prepared: [NodeID: MonotonicTime] = [:]
    var next: MonotonicTime = MonotonicTime(nanoseconds: 0)
}

/// The leader proposes that an index is ready when it, a majority of the voters and the healthy query nodes have
/// prepared it. That only saves them from waiting: any member can apply the entry, by finishing its build first.
extension ReplicaLoop {
    private static let askMilliseconds: UInt64 = 50, answerMilliseconds: UInt64 = 500
    private static let proposeAgainMilliseconds: UInt64 = 1_000

    func note(preparedIndex index: UInt32?) {
        builds = BuildPoll(index: index)
        tendBuild(host.now())
    }

    func tendBuild(_ now: MonotonicTime) {
        guard let index = builds.index, core.status.role == .leader, now >= builds.next else { return }
        let membership = core.membership
        func isPrepared(_ node: NodeID) -> Bool { node == options.node || builds.prepared[node] ?? now > now }
        let active = core.followers.filter(\.isActive).map(\.id)
        let awaitsQueryNode = active.contains {
            membership.member($0)?.clientAddress.isEmpty == false && !vitals.isImpaired($0) && !isPrepared($0)
        }
        guard !awaitsQueryNode, 2 * membership.voters.count(where: isPrepared) > membership.voters.count else {
            builds.next = now.adding(milliseconds: Self.askMilliseconds)
            for node in active { context.send(.buildQuestion(index: index), to: node) }
            return
        }
        builds.next = now.adding(milliseconds: Self.proposeAgainMilliseconds)
        propose([Command.indexReady(index).encoded()]) { _ in }
    }

    /// A damaged state builds nothing, and gets the index with another node's state.
    func answer(buildQuestion index: UInt32, of node: NodeID) {
        if builds.index == index || repair.isUnderWay { context.send(.buildReport(index: index), to: node) }
    }

    func hear(preparedIndex index: UInt32, from node: NodeID) {
        if builds.index == index { builds.prepared[node] = host.now().adding(milliseconds: Self.answerMilliseconds) }
    }
}
