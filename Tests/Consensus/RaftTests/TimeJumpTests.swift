import Core
import Testing

@testable import Raft

@Suite struct TimeJumpTests {
    private static let day: Int64 = 86_400_000

    @Test func aLeaderLogsAnAllowedJumpAtOnceAndTheRestInSteps() {
        var one = OneCore.leader()
        one.step(.mayJump(to: LogTime(milliseconds: Self.day)))
        #expect(one.appended.flatMap(\.entries).map(\.time.milliseconds) == [Self.day])
        one.tick(1, wall: 2 * Self.day)
        one.step(.propose([Proposal(id: ProposalID(1), payload: [1])]))
        #expect(one.core.lastTime.milliseconds == Self.day + Limits.logTimeStepMilliseconds)
    }

    @Test(arguments: [false, true]) func aNewLeadersFirstEntryJumpsUnlessThatWasWithdrawn(isWithdrawn: Bool) {
        var one = OneCore(hardState: HardState(term: Term(1)), entries: [1])
        one.step(.mayJump(to: LogTime(milliseconds: Self.day)))
        #expect(one.core.last.index == LogIndex(1))
        if isWithdrawn { one.step(.mayJump(to: .zero)) }
        one.lead()
        #expect(one.core.lastTime.milliseconds == (isWithdrawn ? 1_000 : Self.day))
    }
}
