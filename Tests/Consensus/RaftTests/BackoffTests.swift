import Core
import Testing

@testable import Raft

/// Waits grow with what they wait for. The election timeout here is 10 to 19 ticks.
@Suite struct BackoffTests {
    private func campaign(_ one: inout OneCore) {
        while one.core.role != .preCandidate { one.tick(1) }
        one.hear(2, one.core.term.rawValue + 1, .preVoteReply(granted: true))
    }

    /// Ticks until the node has another role.
    private func patience(_ one: inout OneCore) -> Int {
        let role = one.core.role
        var ticks = 0
        while one.core.role == role, ticks < 1_000 {
            one.tick(1)
            ticks += 1
        }
        return ticks
    }

    @Test func aCandidatesTimeStartsWhenItsVoteIsOnDisk() {
        var one = OneCore()
        campaign(&one)
        #expect(patience(&one) == 1_000)
        one.persist()
        #expect((10..<20).contains(patience(&one)))
    }

    @Test func theWaitDoublesFromTheThirdCampaignUntilATermCommits() {
        var one = OneCore()
        for least in [10, 10, 20, 40, 80, 160, 160] {
            campaign(&one)
            one.persist()
            #expect((least..<2 * least).contains(patience(&one)))
        }
        one.lead()
        one.hear(2, one.core.term.rawValue, .appendAccepted(match: LogIndex(1)))
        #expect(patience(&one) == 10)
    }

    @Test func aMeasuredDelayLengthensCampaignsAndCheckQuorumButNotTheWaitForALeader() {
        var one = OneCore()
        one.step(.delay(ticks: 50))
        #expect(patience(&one) < 20)
        campaign(&one)
        one.persist()
        #expect(patience(&one) >= 110)
        one.lead()
        #expect(patience(&one) == 110)
    }

    @Test(arguments: [249, 250], [4, 10]) func aReadTakesALateAnswerUntilItsDeadline(_ ticks: Int, election: Int) {
        var one = OneCore(2) { ($0.tickMilliseconds, $0.electionTicks) = (20, election) }
        one.hear(1, 1, .heartbeat(commit: LogIndex(0), context: 0))
        one.persist()
        one.step(.read(ReadID(7)))
        for _ in 0..<ticks {
            one.hear(1, 1, .heartbeat(commit: LogIndex(0), context: 0))
            one.tick(1)
        }
        #expect(one.effects.contains(.readFailed(ReadID(7), .noQuorum)) == (ticks == 250))
        one.hear(1, 1, .readReply(ReadID(7), LogIndex(0)))
        #expect(one.effects.contains(.readReady(ReadID(7), LogIndex(0))) == (ticks < 250))
    }

    @Test func answersThatWaitForAHungDiskAreBounded() {
        var one = OneCore(2)
        for _ in 0..<5_000 { one.hear(1, 1, .heartbeat(commit: LogIndex(0), context: 0)) }
        #expect(one.core.writes.lastNumber == AppendNumber(4_096))
    }
}
