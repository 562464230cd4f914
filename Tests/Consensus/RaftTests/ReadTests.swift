import Core
import Testing

@testable import Raft

/// What has gone wrong with reads in other implementations, and reads that a follower vouches for.
@Suite struct ReadTests {
    @Test func noReadBeforeTheFirstCommitOfTheTerm() {
        var one = OneCore()
        one.lead()
        one.step(.read(ReadID(1)))
        #expect(one.sent.isEmpty)
        one.hear(2, 1, .heartbeatReply(context: 1))
        #expect(!one.effects.contains(.readReady(ReadID(1), LogIndex(0))))
        one.hear(2, 1, .appendAccepted(match: LogIndex(1)))
        one.hear(2, 1, .heartbeatReply(context: 1))
        #expect(one.effects.contains(.readReady(ReadID(1), LogIndex(1))))
    }

    @Test func everyRoundHasItsOwnContext() {
        var one = OneCore.leader(learners: 1)
        one.step(.read(ReadID(1)))
        one.step(.read(ReadID(2)))
        one.hear(4, 1, .heartbeatReply(context: 1))
        #expect(one.effects.isEmpty, "a learner's word makes no quorum")
        one.hear(2, 1, .heartbeatReply(context: 1))
        #expect(one.effects.first == .readReady(ReadID(1), LogIndex(1)))
        one.hear(3, 1, .heartbeatReply(context: 1))
        #expect(one.effects.isEmpty)
        one.hear(3, 1, .heartbeatReply(context: 2))
        #expect(one.effects == [.readReady(ReadID(2), LogIndex(1))])
    }

    @Test func aDeposedLeaderAnswersNobody() {
        var one = OneCore.leader()
        one.step(.read(ReadID(1)))
        one.hear(3, 1, .readRequest(ReadID(5)))
        one.hear(2, 2, .heartbeat(commit: LogIndex(0), context: 0))
        #expect(one.effects.contains(.readFailed(ReadID(1), .noQuorum)))
        #expect(one.waiting.contains { $0.body == .readRefused(ReadID(5), .noQuorum) })
        one.hear(3, 1, .heartbeatReply(context: 1))
        #expect(one.effects.isEmpty)
    }

    @Test func aLateAnswerOfAnotherTermIsNone() {
        var one = OneCore(2)
        one.hear(1, 1, .heartbeat(commit: LogIndex(0), context: 0))
        one.persist()
        one.step(.read(ReadID(1)))
        guard case let .readRequest(wire)? = one.sent.first?.body else { return #expect(Bool(false), "no request") }
        one.hear(3, 2, .heartbeat(commit: LogIndex(0), context: 0))
        #expect(one.effects.contains(.readFailed(ReadID(1), .noQuorum)))
        one.hear(1, 1, .readReply(wire, LogIndex(1)))
        #expect(one.effects.isEmpty)
    }

    /// A vouched read is answered at once by a leader that is a majority with who vouches, and by nobody else.
    @Test func aVouchedReadNeedsAMajorityAndACommitOfTheTerm() {
        var one = OneCore(learners: 2)
        one.lead()
        one.hear(2, 1, .readVouched(ReadID(7), for: n(4)))
        #expect(one.sent.isEmpty, "nothing of the term is committed")
        one.hear(2, 1, .appendAccepted(match: LogIndex(1)))
        one.hear(2, 1, .heartbeatReply(context: 1))
        #expect(one.sent.contains { $0.to == n(4) && $0.body == .readReply(ReadID(7), LogIndex(1)) })
        one.hear(2, 1, .readVouched(ReadID(8), for: n(4)))
        #expect(one.sent.map(\.body) == [.readReply(ReadID(8), LogIndex(1))])
        one.hear(5, 1, .readVouched(ReadID(9), for: n(4)))
        #expect(!one.sent.isEmpty && one.sent.allSatisfy { if case .heartbeat = $0.body { true } else { false } }, "a learner's word makes no quorum")
        one.hear(2, 1, .readVouched(ReadID(10), for: n(9)))
        #expect(one.sent.isEmpty, "nobody of this cluster asked")
        var five = OneCore(voters: 5, learners: 1)
        five.lead()
        for voter in 2...3 { five.hear(UInt32(voter), 1, .appendAccepted(match: LogIndex(1))) }
        five.hear(2, 1, .readVouched(ReadID(7), for: n(6)))
        #expect(five.sent.count == 4, "two of five are no majority")
    }

    @Test func readsAreBounded() {
        var one = OneCore.leader { $0.waitingReadsMax = 2 }
        for id in 1...3 { one.step(.read(ReadID(UInt64(id)))) }
        #expect(one.effects == [.readFailed(ReadID(3), .busy)])
        one.hear(2, 1, .readRequest(ReadID(9)))
        #expect(one.sent.map(\.body) == [.readRefused(ReadID(9), .busy)])
        // Nothing leaks: when they have ended there is room again.
        one.tick(20)
        #expect(one.core.reads.count == 0 && one.core.role == .follower)
    }

    /// What is lost on the way is asked again, and its answers count once.
    @Test func aLostReadIsAskedAgain() {
        var one = OneCore(4, learners: 1)
        one.hear(1, 1, .heartbeat(commit: LogIndex(0), context: 0))
        one.persist()
        one.step(.read(ReadID(1)))
        let request = RaftMessage(from: n(4), to: n(1), term: Term(1), body: .readRequest(ReadID(1)))
        #expect(one.sent == [request])
        one.tick(1)
        #expect(one.sent.isEmpty)
        one.tick(1)
        #expect(one.sent == [request])
        one.hear(1, 1, .readReply(ReadID(1), LogIndex(0)))
        #expect(one.effects == [.readReady(ReadID(1), LogIndex(0))])
        one.hear(1, 1, .readReply(ReadID(1), LogIndex(0)))
        #expect(one.effects.isEmpty)
    }
}
