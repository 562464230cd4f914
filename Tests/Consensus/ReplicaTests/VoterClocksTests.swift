import Core
import Raft
import Testing

@testable import Replica

/// The time that node 1 takes from the voters' clocks. Clocks and results are given as errors from the true time.
@Suite struct VoterClocksTests {
    private static let day: Int64 = 86_400_000

    private struct Rig {
        static let epoch: Int64 = 20_000 * day
        var clocks = VoterClocks(of: NodeID(1))
        var now: Int64 = 0
        var logTime = LogTime(milliseconds: epoch)

        /// - Parameter errors: one for each voter; nil for a voter that does not answer.
        mutating func compare(_ errors: Int64?...) -> VoterClocks.Finding {
            let voters: [NodeID] = errors.indices.map { NodeID(UInt32($0 + 1)) }
            let members: [Membership.Member] = voters.map {
                Membership.Member(id: $0, name: "\($0)", peerAddress: "", adminAddress: "", incarnation: Incarnation(1))
            }
            let time: Int64 = Self.epoch + now
            for case let (voter, error?) in zip(voters, errors).dropFirst() {
                clocks.hear(time + error, from: voter, askedAt: now, now: now)
            }
            var finding = clocks.compare(
                wall: time + (errors[0] ?? 0), now: now, logTime: logTime,
                in: Membership(members: members, voters: voters))
            finding.time -= time
            return finding
        }
    }

    @Test(arguments: [day, -day, 11_000]) func aMinorityIsOutvoted(error: Int64) {
        var rig = Rig()
        let verdict = ClockVerdict(confirmed: [NodeID(2), NodeID(3)], contradicted: [NodeID(1)])
        #expect(rig.compare(error, 0, 0) == .init(time: 0, verdict: verdict, ownError: error))
        #expect(rig.compare(error, error, 0, 0, 0).time == 0)
        #expect(rig.compare(7, error, 0).time == 7)
    }

    @Test func aClockThatIsALittleOffIsNeitherFollowedNorContradicted() {
        var rig = Rig()
        #expect(rig.compare(8_000, 0, 0).time == 0)
        #expect(rig.compare(8_000, 0, 0).verdict.contradicted == [])
    }

    @Test(arguments: [day, -day]) func withoutAMajorityTheLogTimeKeepsItsPace(error: Int64) {
        var rig = Rig()
        #expect(rig.compare(error, nil, nil) == .init(time: 0))
        rig.now += 60_000
        #expect(rig.compare(error, 0, nil) == .init(time: 0, spread: Self.day))
        rig.now += 60_000
        #expect(rig.compare(error, 2 * error, 0) == .init(time: 0, spread: 2 * Self.day))
    }

    @Test func withoutAMajorityTheLogTimeStaysBetweenTheClocks() {
        var rig = Rig()
        rig.logTime = LogTime(milliseconds: Rig.epoch - Self.day)
        #expect(rig.compare(Self.day, 0, nil).time == 0)
        rig.logTime = LogTime(milliseconds: Rig.epoch + Self.day)
        #expect(rig.compare(-Self.day, 0, nil).time == 0)
    }

    @Test func aWrongMajorityIsFollowedOnlyWhileItAnswers() {
        var rig = Rig()
        #expect(rig.compare(Self.day, Self.day, 0).time == Self.day)
        rig.now += Limits.clockReadingMilliseconds + 1
        #expect(rig.compare(Self.day, nil, 0).time == 0)
    }

    @Test func aLateAnswerDoesNotCount() {
        var rig = Rig()
        for askedAt: Int64 in [-1_001, 1, .min] {
            rig.clocks.hear(Rig.epoch, from: NodeID(2), askedAt: askedAt, now: 0)
        }
        #expect(rig.compare(0, nil, nil).ownError == nil)
    }

    @Test func aNewClusterWaitsAMomentForAMajority() {
        var rig = Rig()
        rig.logTime = .zero
        #expect(rig.compare(Self.day, 0, nil).time == -Rig.epoch)
        rig.now += Limits.clockReadingMilliseconds
        #expect(rig.compare(Self.day, 0, nil).time == 0)
    }

    @Test func aloneTheOwnClockCounts() {
        var rig = Rig()
        #expect(rig.compare(Self.day).time == Self.day)
    }

    @Test func theMessagesAreReadAsWrittenUnlessTheTimeCouldOverflow() throws {
        for message in [ReplicaMessage.clockQuestion(askedAt: 7), .clockAnswer(askedAt: 7, wall: Rig.epoch)] {
            #expect(try ReplicaMessage(decoding: message.encoded()) == message)
        }
        let bytes: [UInt8] = ReplicaMessage.clockAnswer(askedAt: 7, wall: .min).encoded()
        #expect(throws: (any Error).self) { try ReplicaMessage(decoding: bytes) }
    }
}
