import BenchMeasure
import Foundation
import Testing

@testable import kho_bench

@Suite struct EngineStageTests {
    /// Every way through the code is gone with as few records as there may be, writes beside checkpoints among them.
    @Test func fewRecordsAreReadScannedAndWritten() async throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("engine-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let environment = RunEnvironment(
            processor: "", processors: 2, memoryBytes: 1 << 30, kernel: "Linux", diskSyncNanoseconds: nil, build: "debug", revision: "0", loadBefore: 0)
        let result = try await EngineStage.measure(records: 1_000, rounds: 2, seconds: 0.01, writes: true, environment, to: folder)
        #expect(result.figures.count == 15 && result.figures.allSatisfy { $0.nanoseconds.count == 2 && $0.nanoseconds.allSatisfy { $0 > 0 } })
        #expect(result.aims.map(\.atLeast) == [0.6, 0.6, 0.6, 3_000_000, 3_000_000, 1_000_000])
        #expect(result.aims.allSatisfy { $0.name.contains("1,000 records") })
        #expect(FileManager.default.fileExists(atPath: folder + "/report.html"))
        #expect(result.warnings.contains { $0.hasPrefix("a debug build") })
    }
}
