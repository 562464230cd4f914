import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchTargets
import Testing

@testable import kho_bench

/// Values of options that are refused, and the verdicts of `--fail-at`.
@Suite struct OptionValueTests {
    @Test(arguments: [
        "search --from=nan", "search --from=inf", "search --from=-1", "search --from=0", "search --from=1e300",
        "calibrate --rounds=0", "calibrate --shapes=,", "null-server --cert c --key k --ca a --port=65536",
        "run --seconds=nan", "run --warm-up=inf", "changes --records=0", "run --fail-at=errors=1",
        "run --fail-at=errors=100%", "run --fail-at=p99=nanms", "run --fail-at=p99=1ms,",
    ]) func aValueOutOfRangeIsRefusedByName(line: String) throws {
        let words: [String] = line.split(separator: " ").map(String.init)
        let error: any Error = try #require(throws: (any Error).self) { try KhoBench.parseAsRoot(words) }
        #expect(KhoBench.message(for: error).hasPrefix(words[words.count - 1].prefix { $0 != "=" }))
    }

    @Test func writesThatDoNotFitAreRefused() throws {
        var workload: Workload = try Places.workload("bulk-import")
        try LoadShape("open-20").check(workload, seconds: 3_600)
        #expect(throws: BenchError.self) { try LoadShape("1000x1024").check(workload, seconds: 1) }
        (workload.importBatch, workload.valueBytes) = (4_096, 4_000)
        #expect(throws: BenchError.self) { try LoadShape("1x1").check(workload, seconds: 1) }
    }

    /// 100 reads of 1 ms; 97 writes of 10 ms and 3 that failed.
    private var run: RunResult {
        let operations: [OperationResult] = [("get", 1_000_000, 0), ("put", 10_000_000, 3)].map {
            (kind: String, latency: UInt64, errors: UInt64) in
            var histogram: LatencyHistogram = LatencyHistogram()
            for _ in errors..<100 { histogram.record(latency) }
            return OperationResult(
                kind: kind, count: 100, perSecond: 1, errors: errors, denied: 0, late: 0, skipped: 0,
                service: histogram.summary, response: nil, errorSamples: [])
        }
        let request: TargetSession.Request = .brief
        return RunResult(
            beganAt: 0, environment: request.environment,
            target: .init(
                name: "kho", version: "", durability: "", replication: "", encryption: "", filtering: "",
                consistency: "", configuration: []),
            workload: .init(name: "w", file: "", records: 1, valueBytes: 1, seed: 1),
            load: request.shape.load(threads: 1, arrivals: .constant),
            seconds: .init(load: 0, warmUp: 0, measure: 2, check: 0), operations: operations, series: [], usage: nil,
            checks: [], warnings: [])
    }

    @Test(arguments: [
        ("errors=1.5%", 0), ("errors=1.4%", 3), ("read:errors=0", 0), ("write:errors=2%", 3), ("p99=5ms", 3),
        ("read:p99=5ms,write:p9999=11ms", 0), ("max=11ms,write:p50=9ms", 3),
    ]) func aLimitDecidesTheExitStatus(limits: String, status: Int) throws {
        var found: Int32 = 0
        do { try FailOptions.parse(["--fail-at", limits]).judged(run).conclude() } catch let code as ExitCode {
            found = code.rawValue
        }
        #expect(found == status)
    }

    @Test func aRunWithoutAnAnswerFailsUnlessItWasStopped() throws {
        let options: FailOptions = try FailOptions.parse([])
        var silent: RunResult = run
        try options.judged(silent).conclude()
        for index in silent.operations.indices { silent.operations[index].count = 0 }
        #expect(throws: ExitCode.failure) { try options.judged(silent).conclude() }
        silent.stopped = "--stop-at"
        #expect(throws: StopOptions.exitCode) { try options.judged(silent).conclude() }
    }

    @Test func anOutageDoesNotHideBehindFewRequests() throws {
        var (closed, open): (RunResult, RunResult) = (run, run)
        var series: SecondSeries = SecondSeries(seconds: 2)
        series.record(at: 0, latency: 1)
        closed.series = series.points()
        open.operations[0].skipped = 200
        for run in [closed, open] { #expect(try !FailLimit("errors=10%").judge(run).passed) }
    }

    @Test func eachKindHasItsOwnLatencies() {
        #expect(Output.details(run).map { $0.split(separator: " ")[3].prefix(3) } == ["1.0", "10."])
    }
}
