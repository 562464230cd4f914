import Core
import Glibc
import Raft
import Testing

@testable import Replica

/// Reads that a thread asks the cluster for by itself, past its node's core.
@Suite(.serialized) struct DirectReadsTests {
    private static let ids = (1...4).map { NodeID(UInt32($0)) }
    private static let membership = Membership(members: ids.map { Membership.Member(id: $0, peerAddress: "", adminAddress: "") }, voters: Array(ids.prefix(3)))

    private func status(leader: UInt32, term: UInt64 = 5) -> RaftStatus {
        RaftStatus(id: NodeID(4), role: .follower, term: Term(term), leader: NodeID(leader), commitIndex: LogIndex(1), lastIndex: LogIndex(1))
    }

    private func read(at milliseconds: UInt64) -> DirectReads.Read { DirectReads.Read(askedAt: at(milliseconds)) { _ in } }
    private func at(_ milliseconds: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: milliseconds * 1_000_000) }

    @Test func whoIsAsked() throws {
        var reads = DirectReads(node: NodeID(4), pauseMilliseconds: 400)
        #expect(reads.ask(by: 0, read(at: 1)) { 7 } == nil, "nobody is known")
        reads.note(status(leader: 2), Self.membership)
        let first = try #require(reads.ask(by: 3, read(at: 1)) { 7 })
        #expect(first.to == NodeID(1) && first.term == Term(5) && first.read.lane == 3, "a follower vouches")
        #expect(reads.ask(by: ReadID.lanesMax, read(at: 1)) { 7 } == nil)
        reads.note(status(leader: 0), Self.membership)
        #expect(reads.ask(by: 0, read(at: 1)) { 7 } == nil, "there is no leader")
        reads.note(status(leader: 2, term: 6), Self.membership)
        #expect(reads.ask(by: 0, read(at: 1)) { 7 }?.term == Term(6))
        // Of five voters no two are a majority.
        let five = Membership(members: (1...6).map { Membership.Member(id: NodeID($0), peerAddress: "", adminAddress: "") }, voters: (1...5).map { NodeID($0) })
        var others = DirectReads(node: NodeID(6), pauseMilliseconds: 400)
        others.note(status(leader: 2), five)
        #expect(others.ask(by: 0, read(at: 1)) { 7 }?.to == NodeID(2))
        // A voter asks by its core.
        var voter = DirectReads(node: NodeID(3), pauseMilliseconds: 400)
        voter.note(status(leader: 2), Self.membership)
        #expect(voter.ask(by: 0, read(at: 1)) { 7 } == nil)
    }

    @Test func eachIsAnsweredOnceAndOnlyInItsLife() throws {
        var reads = DirectReads(node: NodeID(4), pauseMilliseconds: 400), next = reads
        reads.note(status(leader: 2), Self.membership)
        next.note(status(leader: 2), Self.membership)
        let first = try #require(reads.ask(by: 1, read(at: 1)) { 7 }), second = try #require(reads.ask(by: 2, read(at: 1)) { 7 })
        #expect(first.read != second.read)
        #expect(reads.finish(first.read) != nil && reads.finish(first.read) == nil)
        let later = try #require(next.ask(by: 2, read(at: 1)) { 900 })
        #expect(next.finish(second.read) == nil && next.finish(later.read) != nil)
    }

    @Test func afterNoAnswerAnotherIsAskedLater() throws {
        var reads = DirectReads(node: NodeID(4), pauseMilliseconds: 400)
        reads.note(status(leader: 2), Self.membership)
        for time in [1, 2, 50] as [UInt64] { #expect(try #require(reads.ask(by: 0, read(at: time)) { 7 }).to == NodeID(1)) }
        #expect(reads.overdue(askedBefore: at(1), at: at(41)).isEmpty)
        let late = reads.overdue(askedBefore: at(3), at: at(43))
        #expect(late.map(\.askedAt) == [at(1), at(2)])
        #expect(reads.overdue(askedBefore: at(3), at: at(63)).isEmpty)
        // The first answer counts, by whichever way it comes.
        for (id, askedAt) in late { #expect([reads.finish(id)?.askedAt, reads.finish(id)?.askedAt] == [askedAt, nil]) }
        #expect(reads.ask(by: 0, read(at: 442)) { 7 } == nil)
        #expect(reads.ask(by: 0, read(at: 443)) { 7 }?.to == NodeID(3))
        #expect(reads.removeAll().map(\.askedAt) == [at(50), at(443)])
    }

    /// Reads that fail one after the other on one way are one failure of it: otherwise the turn would come back to the same voter.
    @Test func manyThatFailTogetherCountOnce() throws {
        var reads = DirectReads(node: NodeID(4), pauseMilliseconds: 400)
        reads.note(status(leader: 2), Self.membership)
        let asked = try (0..<4).map { _ in try #require(reads.ask(by: 0, read(at: 1)) { 7 }).read }
        for (time, read) in asked.enumerated() { #expect(reads.fail(read, at: at(UInt64(10 + time))) != nil) }
        #expect(reads.ask(by: 0, read(at: 500)) { 7 }?.to == NodeID(3))
    }

    // MARK: With replicas

    private func clusterWithLearner() throws -> (ReplicaCluster, NodeID) {
        let cluster = try ReplicaCluster()
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        let learner = NodeID(4)
        try cluster.add(learner, incarnation: 4, at: leader)
        try cluster.start(learner, membership: .empty)
        try cluster.wait("the learner to know its leader") { cluster.replicas[learner]?.raftStatus.leader == leader }
        return (cluster, learner)
    }

    @Test func whatWasAcknowledgedElsewhereIsThere() throws {
        let (cluster, learner) = try clusterWithLearner()
        let before = cluster.network.directAnswers
        for i in 1...60 {
            let leader = try cluster.leader()
            try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader)
            try cluster.wait("a barrier") { try cluster.barrier(at: learner, by: i % 2) == .passed }
            #expect(try cluster.records(learner) == UInt64(i))
        }
        try cluster.wait("an answer past the core") { cluster.network.directAnswers > before }
        #expect(try #require(cluster.replicas[learner]?.stalenessMilliseconds) < 10_000)
    }

    @Test func withoutAnAnswerTheUsualWayIsTaken() throws {
        let (cluster, learner) = try clusterWithLearner()
        cluster.network.loseDirectAnswers(true)
        for i in 1...10 {
            let leader = try cluster.leader()
            try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader)
            try cluster.wait("a barrier") { try cluster.barrier(at: learner, by: 0) == .passed }
            #expect(try cluster.records(learner) == UInt64(i))
        }
        try cluster.wait("an answer that is lost") { cluster.network.directAnswers > 0 }
    }

    @Test func whoIsAloneOrStopsSaysSo() throws {
        let (cluster, learner) = try clusterWithLearner()
        #expect(try cluster.barrier(at: learner, by: 0) == .passed)
        cluster.network.isolate(learner)
        #expect(try cluster.barrier(at: learner, by: 0) == .noQuorum)
        cluster.network.heal()
        try cluster.wait("a barrier") { try cluster.barrier(at: learner, by: 0) == .passed }
        // Asked, and not answered before the replica stops.
        cluster.network.loseDirectAnswers(true)
        let answer = Mailbox<ReadBarrier>(), replica = try #require(cluster.replicas[learner])
        replica.readBarrier(by: 0) { answer.post($0) }
        replica.stop()
        #expect(answer.take(atMostNanoseconds: 20_000_000_000) == [.noQuorum])
        replica.readBarrier(by: 0) { answer.post($0) }
        #expect(answer.take(atMostNanoseconds: 20_000_000_000) == [.noQuorum])
    }
}
