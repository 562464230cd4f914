import CrashRig
import SimulatedDisk
import Testing

@Suite struct ArchiveCrashTests {
    @Test func theWriterGoesOnAfterAFaultAtAnyCall() {
        let figures: Figures = ArchiveRig.run(seed: 1)
        #expect(figures.archives > 400)
        #expect(figures.violations.prefix(3) == [])
    }

    @Test func theRigNoticesMissingSyncs() {
        #expect(!ArchiveRig.run(seed: 1, lie: .names).violations.isEmpty)
    }
}
