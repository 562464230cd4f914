import Core
import Raft
import Records
import Store
import Testing

@testable import Replica

/// The pace of a long job's steps. A step for an index that does not exist does nothing, and is paced like any other.
@Suite(.serialized) struct StepTests {
    private let query = NodeID(4)
    private let image = LaneOwned<SnapshotSource?>(nil)
    private let step = Command.indexStep(index: 4_000)

    private func cluster(_ cluster: ReplicaCluster? = nil) throws -> (ReplicaCluster, leader: NodeID) {
        let cluster = try cluster ?? ReplicaCluster()
        // Members report steps that their readers do not see yet.
        cluster.commitPauseMilliseconds = 1_000
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        try cluster.add(query, incarnation: 4, at: leader)
        try cluster.start(query, membership: Membership.empty)
        try cluster.passBarrier(at: query)
        return (cluster, leader)
    }

    private func begin(_ other: Command? = nil, at node: NodeID, of cluster: ReplicaCluster) throws -> Mailbox<
        ProposalResult
    > {
        let answer = Mailbox<ProposalResult>()
        try #require(cluster.replicas[node]).propose(steps: [other ?? step]) { answer.post($0) }
        return answer
    }

    private func end(_ answer: Mailbox<ProposalResult>) -> ProposalResult? {
        answer.take(atMostNanoseconds: 20_000_000_000)?.first
    }

    private func isApplied(_ answer: Mailbox<ProposalResult>) -> Bool {
        if case .applied? = end(answer) { true } else { false }
    }

    /// Keeps the query node from reporting by a long reader, and returns the first step that has to wait for it.
    private func stall(_ cluster: ReplicaCluster, _ leader: NodeID) throws -> Mailbox<ProposalResult> {
        image.value = try cluster.stores[query]?.exportSnapshot()
        for _ in 0..<StepPace.aheadMax { try #require(isApplied(try begin(at: leader, of: cluster))) }
        let waiting = try begin(at: leader, of: cluster)
        for number in 0..<20 { try cluster.apply(try cluster.put("k\(number)", at: leader), at: query) }
        #expect(end(try begin(at: leader, of: cluster)) == .refused(.busy), "the step before still waits")
        return waiting
    }

    @Test func aSlowQueryNodeMakesTheBuildWaitWhileWritesGoOn() throws {
        let (cluster, leader) = try cluster()
        let waiting = try stall(cluster, leader)
        image.value = nil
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
        image.value = nil
        #expect(isApplied(waiting))
        for _ in 0..<10 { try #require(isApplied(try begin(at: leader, of: cluster))) }
        try cluster.start(query, membership: Membership.empty)
        try cluster.passBarrier(at: query)
        for _ in 0..<10 { try #require(isApplied(try begin(at: leader, of: cluster))) }
    }

    @Test func aStepThatWaitsIsRefusedWhenItsLeaderStops() throws {
        let (cluster, leader) = try cluster()
        let waiting = try stall(cluster, leader)
        cluster.stop(leader)
        #expect(end(waiting) == .refused(.notLeader))
    }

    @Test func questionsAndReportsKeepTheirBytes() throws {
        let question = ReplicaMessage.stepQuestion(LogPosition(index: LogIndex(7), term: Term(2)))
        let report = ReplicaMessage.stepReport(LogIndex(7))
        for (message, kind) in [(question, UInt8(12)), (report, 13)] {
            #expect(message.encoded().first == kind)
            #expect(try ReplicaMessage(decoding: message.encoded()) == message)
        }
    }
}
