import BenchMeasure
import Core
import Testing

@testable import BenchTargets
@testable import kho_bench

@Suite struct ChangesTests {
    private static func time(_ milliseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: milliseconds * 1_000_000)
    }

    /// Key 1 is for the consumers 0 and 1. It was sent at 10 ms and acknowledged at 20; each row comes 10 ms later.
    private func hearings(_ rows: [(consumer: Int, key: UInt8)]) -> Hearings {
        var hearings = Hearings()
        hearings.notices[[1]] = .init(audience: 0..<2, sent: Self.time(10), acknowledged: Self.time(20))
        hearings.rows = rows.enumerated().map { ($1.consumer, [$1.key], Self.time(15 + 10 * UInt64($0))) }
        return hearings
    }

    @Test func anAnswerBeforeTheAcknowledgementCountsAsNoDelay() {
        let heard = hearings([(1, 1), (0, 1)])
        #expect(heard.check.passed)
        #expect(heard.milliseconds(fromSending: false) == [0, 5])
        #expect(heard.milliseconds(fromSending: true) == [5, 15])
    }

    @Test func aRowThatIsMissingRepeatedOrForAnotherFailsTheCheck() {
        #expect(hearings([(0, 1)]).check.detail == "1 writes, 1 of 2 rows heard, 0 others")
        for rows in [[(0, 1)], [(0, 1), (0, 1)], [(0, 1), (2, 1)], [(0, 1), (1, 1), (1, 7)]] as [[(Int, UInt8)]] {
            #expect(!hearings(rows).check.passed)
        }
        var failed = hearings([(0, 1), (1, 1)])
        failed.failures = ["the copy began anew"]
        #expect(!failed.check.passed)
    }

    /// Twenty consumers need two principals, of which the second is not full.
    @Test @Conductor func consumersOfARealClusterHearAndCatchUp() async throws {
        let kho = try ChangesTarget(programs: Places.programs)
        let session = TargetSession(kho.target, records: 1_000, valueBytes: 168)
        defer { session.stop() }
        try await session.start()
        let request = TargetSession.Request.brief
        let findings = Findings("changes", request.environment, folder: "")
        let trial = ChangesTrial(kho, session, request, rounds: 1, findings: findings)
        try await trial.catchUp(changes: 50)
        try await trial.latency(waiting: 20, areDistinct: true)
        try await trial.readers(waiting: 20, areDistinct: false)
        let checks = findings.result.checks
        #expect(checks.filter { !$0.passed } == [])
        #expect(checks.first?.detail == "50 and 1000 rows")
        #expect(checks.count { $0.name.hasSuffix("heard what concerns it, and nothing else") } == 5)
        #expect(checks.last { $0.name.contains("heard") }?.detail == "1 writes, 20 of 20 rows heard, 0 others")
        #expect(findings.result.aims.map(\.atLeast).filter { $0 > 0 } == [100, 99, 99, 99])
    }
}
