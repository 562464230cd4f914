import Core
import Harness
import Records
import Store
import Synchronization
import Testing
import Wire

@testable import AdminService
@testable import Catalogue

@Suite struct QualityJobsTests {
    private let dataset = Dataset(
        id: DatasetID(7), code: "d", name: "D", owner: AgencyID(rawValue: 1), sharing: .open, kind: .data,
        keyName: "key", schema: Schema(version: 1, fields: []), nextField: 1)

    private func refusal(_ body: () async throws -> Void) async -> ErrorCode? {
        do { try await body() } catch { return (error as? AdminService.Failure)?.error.code }
        return nil
    }

    @Test func aFifthJobWaitsUntilOneHasEndedOrIsForsaken() async throws {
        let folder = try TemporaryFolder(prefix: "kho-quality")
        defer { folder.remove() }
        let store = try StateStore(
            directory: folder.path + "/state", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 1 << 20))
        let now = Mutex(MonotonicTime.now())
        let jobs = QualityJobs(now: { now.withLock { $0 } })
        let numbers = try (0..<Limits.qualityJobs).map { _ in try jobs.begin(dataset) }
        #expect(await refusal { _ = try jobs.begin(dataset) } == .throttled)

        // An answer that was lost is given again.
        for _ in 0..<2 { #expect(try await jobs.step(numbers[2], in: store).isDone) }
        _ = try jobs.begin(dataset)
        #expect(await refusal { _ = try await jobs.step(numbers[2], in: store) } == .refused)

        now.withLock { $0 = $0.adding(milliseconds: UInt64(Limits.qualityIdleMilliseconds) + 1) }
        _ = try jobs.begin(dataset)
        #expect(await refusal { _ = try await jobs.step(numbers[0], in: store) } == .refused)
        #expect(try await jobs.step(numbers[1], in: store).isDone)
    }
}
