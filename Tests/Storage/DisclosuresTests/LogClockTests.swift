import Core
import SimulatedDisk
import Synchronization
import Testing

@testable import Disclosures

/// The time of lines and daily limits while clocks are wrong.
@Suite struct LogClockTests {
    private let rig: LogRig = LogRig(SharedDisk(seed: 4))
    private static let jumps: [Int64] = [-20_000, -20, 20, 20_000].map { $0 * 3_600_000 }

    private var truth: Int64 { rig.time.load(ordering: .relaxed) }
    private func set(ahead: Int64) { rig.skew.store(ahead, ordering: .relaxed) }
    private func start() -> DisclosureClock {
        DisclosureClock(wall: { truth + rig.skew.load(ordering: .relaxed) }, monotonic: { truth - 1_000_000 })
    }

    @Test(arguments: jumps, [1, 3])
    func aJumpOfTheNodesClockHasNoEffectWithOrWithoutAQuorum(_ jump: Int64, _ voters: Int) {
        let clock: DisclosureClock = start(), began: Int64 = truth
        clock.compare(votersTime: truth, voters: voters, logTime: truth)
        set(ahead: jump)
        #expect(clock.now == truth)
        for hasQuorum in [false, false, true, true] {
            rig.pass(days: 1)
            clock.compare(votersTime: hasQuorum ? truth : nil, voters: voters, logTime: hasQuorum ? truth : began)
            #expect(clock.now == truth)
        }
    }

    @Test(arguments: jumps, [1, 3])
    func aNodeThatStartsWithAWrongClockTakesTheClustersTime(_ jump: Int64, _ voters: Int) {
        set(ahead: jump)
        let clock: DisclosureClock = start()
        #expect(!clock.compare(votersTime: nil, voters: voters, logTime: truth))
        // Its state has not caught up yet.
        #expect(clock.compare(votersTime: truth, voters: voters, logTime: truth - 600_000) == (voters > 1))
        #expect(clock.compare(votersTime: truth, voters: voters, logTime: truth))
        #expect(clock.now == truth)
    }

    @Test(arguments: jumps, [1, 3])
    func aLogTimeThatLagsOrHasRunAheadIsNotFollowed(_ jump: Int64, _ voters: Int) {
        let clock: DisclosureClock = start()
        #expect(clock.compare(votersTime: truth, voters: voters, logTime: truth + jump))
        #expect(clock.now == truth)
    }

    @Test(arguments: jumps)
    func aJumpOfTheOnlyVoterIsFollowedOnlyIfTheNodeSharesItForAnHour(_ jump: Int64) {
        let clock: DisclosureClock = start(), began: Int64 = truth
        clock.compare(votersTime: truth, voters: 1, logTime: truth)
        clock.compare(votersTime: truth + jump, voters: 1, logTime: truth + jump)
        #expect(clock.now == truth)
        set(ahead: jump)
        for (minutes, expected): (Int64, Int64) in [(0, 0), (59, 0), (1, jump)] {
            rig.pass(minutes: minutes)
            clock.compare(votersTime: truth + jump, voters: 1, logTime: began)
            #expect(clock.now == truth + expected)
        }
        set(ahead: 0)
        clock.compare(votersTime: truth, voters: 1, logTime: began)
        #expect(clock.now == truth)
    }

    @Test(arguments: jumps)
    func todaysChargesOutliveFilesOfOtherDaysAndAStartWithAWrongClock(_ jump: Int64) throws {
        let log: DisclosureLog = rig.open()
        try log.shows("1", "2")
        set(ahead: jump)
        try log.shows("3")
        log.stop()
        let next: DisclosureLog = rig.open { $0.stateDay = rig.today }
        #expect(next.chargedAtOpening.filter { $0.day == rig.today }.map(\.records) == [2])
        next.stop()
    }
}
