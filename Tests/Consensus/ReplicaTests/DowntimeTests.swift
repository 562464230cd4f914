import Core
import Testing

@testable import Replica

/// How far a node lets the log's time jump. Times are given from the last entry before the start.
@Suite struct DowntimeTests {
    private static let day: Int64 = 86_400_000

    private enum Clocks { case agree, disagree, areUnknown }

    private struct Rig {
        static let epoch: Int64 = 20_000 * day
        var downtime: Downtime = Downtime()
        var now: Int64 = 0

        mutating func reach(_ time: Int64, _ clocks: Clocks = .agree, log: Int64 = 0, isLed: Bool = false) -> Int64? {
            var finding = VoterClocks.Finding(time: Self.epoch + time)
            if clocks == .agree { finding.ownError = 0 }
            if clocks == .disagree { finding.spread = day }
            let logTime = LogTime(milliseconds: Self.epoch + log)
            let reach = downtime.reach(by: finding, logTime: logTime, hasLeader: isLed, now: now)
            return reach.map { $0.milliseconds - Self.epoch }
        }
    }

    @Test func aStartBelievesAMajorityOnce() {
        var rig = Rig()
        #expect(rig.reach(3 * Self.day, .areUnknown) == nil)
        #expect(rig.reach(3 * Self.day) == 3 * Self.day)
        #expect(rig.reach(3 * Self.day, log: 3 * Self.day) == nil)
        #expect(rig.reach(4 * Self.day, log: 3 * Self.day) == nil)
    }

    @Test func clocksThatDisagreeOrAreNotSetYetEndNoStart() {
        var rig = Rig()
        #expect(rig.reach(-Self.day, isLed: true) == nil)
        #expect(rig.reach(Self.day, .disagree) == Self.day)
        #expect(rig.reach(Self.day, .disagree, log: Self.day) == nil)
        #expect(rig.reach(3 * Self.day, log: Self.day) == 3 * Self.day)
    }

    @Test func aNodeThatStartsInARunningClusterTakesOverItsSteps() {
        var rig = Rig()
        #expect(rig.reach(Self.day, isLed: true) == Self.day)
        rig.now += Limits.logTimeLagMilliseconds + 1
        #expect(rig.reach(Self.day, isLed: true) == nil)
        #expect(rig.reach(Self.day) == nil)
    }

    @Test func aSuspensionOrALostQuorumCountsAsFarAsBothClocksHaveGone() {
        var rig = Rig()
        #expect(rig.reach(0) == nil)
        rig.now += 2 * Self.day
        #expect(rig.reach(Self.day) == Self.day)
        #expect(rig.reach(9 * Self.day) == 2 * Self.day)
    }
}
