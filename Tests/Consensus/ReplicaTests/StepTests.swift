import Core
import Raft
import Store
import Testing

@testable import Replica

/// The pace of a long job's steps. A step for an index that does not exist does nothing, and is paced like any other.
@Suite(.serialized) struct StepTests {
    private let query = NodeID(4)
    private let step = Command.indexStep(index: 4_000).encoded()

    private func cluster(_ cluster: ReplicaCluster? = nil) throws -> (ReplicaCluster, leader: NodeID) {
        let cluster = try cluster ?? ReplicaCluster()
        // Members report steps that their readers do not see yet.
        cluster.commitPauseMilliseconds = 1_000
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        try cluster.apply(.level(.newest, actor: PrincipalID(2)), at: leader)
        try cluster.add(query, incarnation: 4, at: leader)
        try cluster.start(query, membership: Membership.empty)
        try cluster.passBarrier(at: query)
        return (cluster, leader)
    }

    private func begin(at node: NodeID, of cluster: ReplicaCluster) throws -> Mailbox<ProposalResult> {
        let answer = Mailbox<ProposalResult>()
        try #require(cluster.replicas[node]).propose(step: step) { answer.post($0[0]) }
        return answer
    }

    private func end(_ answer: Mailbox<ProposalResult>) -> ProposalResult? {
        answer.take(atMostNanoseconds: 20_000_000_000)?.first
    }

    private func isApplied(_ answer: Mailbox<ProposalResult>) -> Bool {
        if case .applied? = end(answer) { true } else { false }
    }

    /// Slows the query node to one report, and returns the first step that has to wait for its second.
    private func stall(_ cluster: ReplicaCluster, _ leader: NodeID) throws -> Mailbox<ProposalResult> {
        try #require(cluster.replicas[query]).pauseBetweenSteps(milliseconds: 3_600_000)
        try #require(isApplied(try begin(at: leader, of: cluster)))
        try cluster.apply(try cluster.put("after the first report", at: leader), at: query)
        for _ in 0..<StepPace.aheadMax { try #require(isApplied(try begin(at: leader, of: cluster))) }
        let waiting = try begin(at: leader, of: cluster)
        for number in 0..<20 { try cluster.apply(try cluster.put("k\(number)", at: leader), at: query) }
        #expect(end(try begin(at: leader, of: cluster)) == .refused(.busy), "the step before still waits")
        return waiting
    }

    @Test func aSlowQueryNodeMakesTheBuildWaitWhileWritesGoOn() throws {
        let (cluster, leader) = try cluster()
        let waiting = try stall(cluster, leader)
        cluster.replicas[query]?.pauseBetweenSteps(milliseconds: 0)
        #expect(isApplied(waiting))
        for _ in 0..<30 { try #require(isApplied(try begin(at: leader, of: cluster))) }
        #expect(end(try begin(at: query, of: cluster)) == .refused(.notLeader))
    }

    @Test(arguments: [true, false]) func aBuildWaitsForACheckpointThatIsBehind(isOfLeader: Bool) throws {
        let made = try ReplicaCluster()
        var machines: [NodeID: StrayingMachine] = [:]
        made.machine = { node, store in
            let machine = StrayingMachine(store)
            machines[node] = machine
            return machine
        }
        let (cluster, leader) = try cluster(made)
        let node = isOfLeader ? leader : query
        let machine = try #require(machines[node])
        func write() throws {
            try cluster.apply(try cluster.put("k", at: leader), at: node)
            try cluster.passBarrier(at: node)
        }
        machine.slowCheckpoints()
        try cluster.wait("a slow checkpoint") {
            try write()
            return machine.slowCheckpointsBegun > 0
        }
        machine.inflateNextCommit(by: 4 * ReplicaOptions(node: node).checkpointBytes)
        // The second commit comes after the first was counted.
        for _ in 0..<2 { try write() }
        for _ in 0..<(isOfLeader ? 0 : StepPace.aheadMax) {
            try #require(isApplied(try begin(at: leader, of: cluster)))
        }
        let waiting = try begin(at: leader, of: cluster)
        for _ in 0..<20 { try write() }
        #expect(end(try begin(at: leader, of: cluster)) == .refused(.busy), "the step before still waits")
        machine.endSlowCheckpoints()
        #expect(isApplied(waiting))
    }

    @Test(arguments: [true, false]) func aBuildWaitsForALongReader(isOfLeader: Bool) throws {
        let (cluster, leader) = try cluster()
        var image: SnapshotSource? = try cluster.stores[isOfLeader ? leader : query]?.exportSnapshot()
        for _ in 0..<(isOfLeader ? 0 : StepPace.aheadMax) {
            try #require(isApplied(try begin(at: leader, of: cluster)))
        }
        let waiting = try begin(at: leader, of: cluster)
        for number in 0..<20 { try cluster.apply(try cluster.put("k\(number)", at: leader), at: query) }
        #expect(end(try begin(at: leader, of: cluster)) == .refused(.busy), "the step before still waits")
        withExtendedLifetime(image) {}
        image = nil
        #expect(isApplied(waiting))
    }

    @Test func aMemberThatIsDownHoldsNothingUpAndIsAskedAgainWhenItIsBack() throws {
        let (cluster, leader) = try cluster()
        let waiting = try stall(cluster, leader)
        cluster.stop(query)
        #expect(isApplied(waiting))
        for _ in 0..<10 { try #require(isApplied(try begin(at: leader, of: cluster))) }
        try cluster.start(query, membership: Membership.empty)
        try cluster.passBarrier(at: query)
        for _ in 0..<10 { try #require(isApplied(try begin(at: leader, of: cluster))) }
    }

    @Test func stepsComeInGroupsOnceEveryMemberTakesThem() throws {
        let (cluster, leader) = try cluster()
        func proposed() throws -> Int? {
            let answer = Mailbox<Int>()
            try #require(cluster.replicas[leader]).propose(step: step, stepsMax: 16) { answer.post($0.count) }
            return answer.take(atMostNanoseconds: 20_000_000_000)?.first
        }
        #expect(try proposed() == 1, "no member has reported yet")
        cluster.replicas[query]?.pauseBetweenSteps(milliseconds: 0, size: .group)
        try cluster.wait("a group") { try proposed() == 16 }
    }

    @Test func aStepThatWaitsIsRefusedWhenItsLeaderStops() throws {
        let (cluster, leader) = try cluster()
        let waiting = try stall(cluster, leader)
        cluster.stop(leader)
        #expect(end(waiting) == .refused(.notLeader))
    }

    @Test func reportsAreAPauseApartHoweverLateTheTicksCome() {
        var reports = StepReports()
        for index in 1...5 { _ = reports.note(applied: LogIndex(UInt64(index))) }
        func due(at milliseconds: UInt64) -> UInt64? {
            let now = MonotonicTime(nanoseconds: milliseconds * 1_000_000)
            return reports.due(at: now, pauseMilliseconds: 40, slackMilliseconds: 10)?.rawValue
        }
        let found = [0, 39, 48, 80, 500, 501].map(due)
        #expect(found == [1, nil, 2, 3, 4, nil])
        let again = [4, 5].map { reports.note(applied: LogIndex($0)) }
        #expect(again == [true, false])
    }

    @Test func questionsAndReportsKeepTheirBytes() throws {
        let question = ReplicaMessage.stepQuestion(LogPosition(index: LogIndex(7), term: Term(2)))
        for (message, kind) in [
            (question, UInt8(12)), (.stepReport(LogIndex(7)), 13), (.stepReport(LogIndex(7), wanting: .group), 13),
            (.stepReport(LogIndex(7), wanting: .short), 13),
        ] {
            #expect(message.encoded().first == kind)
            #expect(try ReplicaMessage(decoding: message.encoded()) == message)
        }
    }
}
