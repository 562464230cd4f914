import Core
import Testing

@testable import Simulation

/// Commands that are proposed together. `kho-sim --seed S --events N --groups` replays a world.
@Suite struct GroupSimulationTests {
    private func run(_ seed: UInt64, faults: FaultSet? = nil) -> Run.Result {
        var settings = WorldSettings(seed: seed, faults: faults)
        settings.usesGroups = true
        return Run.world(settings, events: 5_000, sink: nil)
    }

    @Test func groupsAreSplitByRefusalsAndCutByChangesOfLeader() {
        var counts = World.Counts()
        for seed in UInt64(1)...100 where seed <= 4 || counts.splitGroups == 0 || counts.cutGroups == 0 {
            let result = run(seed, faults: [.partition, .diskFull])
            #expect(
                result.violation == nil, "kho-sim --seed \(seed) --events 5000 --faults partition,diskFull --groups")
            counts += result.counts
        }
        #expect(counts.groups > 0 && counts.splitGroups > 0 && counts.cutGroups > 0, "\(counts)")
    }

    /// A damaged voter with a full log is needed for a majority, and of all members it can reach only the leader.
    @Test func aDamagedVoterIsNotHeldUpByMembersThatAreAway() {
        var settings = WorldSettings(seed: 5_410)
        settings.usesGroups = true
        #expect(Run.world(settings, events: 10_000, sink: nil).violation == nil)
    }

    /// One voter is damaged, and the log of a second ends before that voter's begins. Only the third has the state.
    @Test func theConnectedMajorityKeepsTheOnlySoundState() {
        var settings = WorldSettings(seed: 9_372)
        settings.usesGroups = true
        #expect(Run.world(settings, events: 10_000, sink: nil).violation == nil)
    }

    /// A snapshot replaces a longer log of an older term, and the power fails just after the log has begun anew.
    @Test func aLogThatBeganAnewMayEndBeforeWhatItHadSynced() {
        var settings = WorldSettings(seed: 5_606, usesStore: true)
        settings.usesGroups = true
        #expect(Run.world(settings, events: 6_000, sink: nil).violation == nil)
    }

    @Test func aWorldWithGroupsReplaysInAnotherProcess() throws {
        let here = run(2, faults: [])
        let command = "\(KhoSim.folder)/kho-sim --seed 2 --faults none --events 5000 --groups --trace"
        let there = try KhoSim.output(of: command)
        #expect(here.counts.groups > 0 && there.contains("trace \(Hex.encode(here.traceHash))"))
        #expect(there.contains(" forwardGroup of ") && there.contains(" groupPlaced of "))
    }
}
