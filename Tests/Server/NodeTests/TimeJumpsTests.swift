import Core
import Testing

@testable import Node
@testable import NodeFiles

/// A single voter's limit, and the time by which files expire. Times are hours from the start.
@Suite struct TimeJumpsTests {
    private static let hour: Int64 = 3_600_000
    private static let epoch: Int64 = 480_000 * hour

    private struct Rig {
        var jumps: TimeJumps = TimeJumps(at: LogTime(milliseconds: epoch))
        var time: Int64 = epoch

        var expiry: Int64 { (jumps.expiryTime - epoch) / hour }
        /// How far a single voter may still jump.
        var allowed: Int64 { (jumps.limit(voters: 1).milliseconds - time) / hour }

        mutating func jump(hours: Int64) {
            time += hours * hour
            jumps.advance(by: 0, to: LogTime(milliseconds: time))
        }

        mutating func run(hours: Int) {
            for _ in 0..<hours {
                time += hour
                jumps.advance(by: hour, to: LogTime(milliseconds: time))
            }
        }
    }

    @Test func filesExpireByAJumpOnlyAfterADayOfRunning() {
        var rig = Rig()
        rig.run(hours: 5)
        #expect(rig.expiry == 5)
        rig.jump(hours: 100)
        rig.run(hours: 23)
        #expect(rig.expiry == 28)
        #expect(rig.jumps.daysLate == 4)
        rig.run(hours: 1)
        #expect(rig.expiry == 129)
        #expect(rig.jumps.daysLate == 0)
    }

    @Test func aSingleVotersJumpsTotal31DaysUntilItHasRunForADay() {
        var rig = Rig()
        #expect(rig.allowed == 31 * 24)
        rig.jump(hours: 20 * 24)
        rig.run(hours: 12)
        rig.jump(hours: 11 * 24)
        rig.run(hours: 11)
        #expect(rig.allowed == 0)
        #expect(rig.jumps.limit(voters: 2).milliseconds == .max)
        rig.run(hours: 1)
        #expect(rig.allowed == 31 * 24)
        #expect(rig.expiry == 21 * 24, "the second jump is only twelve hours old")
    }

    @Test(arguments: [1, 8]) func aMachineThatIsOffEachNightAlwaysJumpsAndExpiresWithinDays(hours: Int) {
        var rig = Rig()
        for day in Int64(1)...100 {
            rig.jump(hours: 24 - Int64(hours))
            #expect(rig.allowed >= 0)
            rig.run(hours: hours)
            #expect((16...4 * 24).contains(day * 24 - rig.expiry))
        }
    }

    @Test func aTimeThatWasSetBackEndsTheProbation() {
        var rig = Rig()
        rig.jump(hours: 100)
        rig.jump(hours: -100)
        #expect(rig.jumps == Rig().jumps)
    }

    @Test func aRestorationIsAJumpThatUsesUpNoLimit() throws {
        let folder = try TemporaryFolder(prefix: "kho-jumps")
        defer { folder.remove() }
        let time = LogTime(milliseconds: Self.epoch + 1_000 * Self.hour)
        let jumps = TimeJumps(at: time, former: LogTime(milliseconds: Self.epoch))
        try TimeJumpFiles(directory: folder.path).begin(jumps, keepsTime: false)
        let keeper = JumpKeeper(directory: folder.path, logTime: time)
        #expect(keeper.expiryTime == Self.epoch)
        #expect(keeper.limit(voters: 1).milliseconds == time.milliseconds + Limits.loneJumpMilliseconds)
    }

    @Test func aRestartRenewsNeitherTheLimitNorTheExpiry() throws {
        let folder = try TemporaryFolder(prefix: "kho-jumps")
        defer { folder.remove() }
        let limit = LogTime(milliseconds: Self.epoch + Limits.loneJumpMilliseconds)
        for time in [LogTime(milliseconds: Self.epoch), limit] {
            let keeper = JumpKeeper(directory: folder.path, logTime: time)
            #expect(keeper.limit(voters: 1) == limit)
            #expect(keeper.expiryTime == Self.epoch)
        }
        try TimeJumpFiles(directory: folder.path).begin(TimeJumps(at: limit), keepsTime: true)
        #expect(JumpKeeper(directory: folder.path, logTime: limit).limit(voters: 3) == .zero)
    }
}
