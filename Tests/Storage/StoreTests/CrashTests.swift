import Core
import CrashRig
import Foundation
import Harness
import TestSeed
import Testing

/// The short form of the crash rig for the state; `kho-crash` is the long one.
@Suite struct CrashTests {
    @Test func anyStopLeavesACheckpointAndTheLogBringsTheRest() {
        let seed = TestSeed.value % 1_000_000
        let figures = StoreRig(seed: seed, cuts: 1).run(from: 1 + Int(seed % 17), stride: 17)
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
        #expect(figures.points > 20 && figures.images > 40, "\(figures)")
    }

    @Test func aStopDuringABuildLeavesIndexesChangesAndMarksAsTheyWere() {
        let figures = StoreRig(seed: 3, cuts: 1, hasIndexes: true).run(from: 30, stride: 47)
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
        #expect(figures.unfinishedIndexes > 0 && figures.withChanges > 0 && figures.withMarks > 0, "\(figures.content)")
        #expect(figures.atNewestLevel > 0)
    }

    @Test func aStopDuringALoadLeavesItToBeFinished() {
        let figures = StoreRig(seed: 1, cuts: 1, hasLoads: true).run(from: 30, stride: 97)
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
        #expect(figures.unfinishedLoads > 0, "\(figures.content)")
    }

    @Test func aStopDuringARewriteLeavesOneGenerationAtItsLastCheckpoint() {
        let seed = TestSeed.value % 1_000_000
        let figures = StoreRig(seed: seed, cuts: 1, rewrites: true).run(from: 30 + Int(seed % 19), stride: 19)
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
        #expect(figures.points > 20 && figures.rewritten > 0)
    }

    /// The names that a first start makes, the state's own folder among them, are durable before anything in them counts: also those that
    /// another process made and this one found.
    @Test func theNamesOfAFirstStartAreDurable() {
        let figures = StoreRig(seed: 1, cuts: 2).run(from: 1, through: 25, stride: 4)
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
    }

    @Test func aFlippedBitIsNoticedOrHarmless() throws {
        let seed = TestSeed.value % 1_000_000
        let program = try #require(
            (["/proc/self/exe"] + CommandLine.arguments).lazy
                .map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().deletingLastPathComponent() }
                .flatMap { [$0, $0.deletingLastPathComponent(), $0.deletingLastPathComponent().deletingLastPathComponent()] }
                .map { $0.path + "/kho-crash" }.first { Files.exists($0) })
        let result = try ChildProcess.run(program, ["--workload", "damaged state", "--points", "1", "--quick", "--jobs", "1", "--seed", "\(seed)"], timeoutMilliseconds: 300_000)
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        #expect(result.output.contains("200 images"), "\(result.output)")
    }
}
