import Testing

@testable import BenchMeasure
@testable import BenchReport

/// The servers' processor time for a request, and the processors that they had, in each kind of report.
@Suite struct ProcessorTimeTests {
    /// 41.3 s of processor time for a million operations.
    private func run() -> RunResult {
        var samples = Samples()
        return samples.run(seconds: 10, perSecond: 100_000, middle: 1e6)
    }

    @Test func aRunShowsItWhereItIsKnown() {
        var run = run()
        run.environment.placement = Placement(generator: [1, 2, 3], targets: [0])
        let html = RunReport.html(of: run)
        #expect(html.contains("<dt>processor time, an operation</dt><dd>41.3\u{A0}µs</dd>"))
        #expect(html.contains("kept apart: generator=1-3,targets=0"))
        run.operations[1].kind = "import"
        #expect(!RunReport.html(of: run).contains("41.3\u{A0}µs"))
    }

    @Test func aComparisonShowsItsRatio() {
        let runs = [(1, "kho", 4_000.0), (1, "redis", 3_000), (2, "kho", 8_000), (2, "redis", 6_000)].map {
            Comparison.Run(
                round: $0, target: $1, workload: "w", shape: "4x4", folder: "", perSecond: 1, p50: nil, p99: nil,
                processorNanoseconds: $2)
        }
        let comparison = Comparison(
            beganAt: 0, environment: Samples.environment, rounds: 2, runs: runs, warnings: [], aims: [])
        let html = ComparisonReport.html(of: comparison, runs: [:])
        for figure in ["× 0.750", "4.50\u{A0}µs", "8.00\u{A0}µs"] { #expect(html.contains(">\(figure)<")) }
    }

    @Test func aDifferenceReportsItAndJudgesNoOtherPlacement() {
        let a = run()
        var b = a
        b.usage?.processorSeconds /= 2
        b.environment.placement = Placement(generator: [1], targets: [0])
        let result = Diff.compare(a: [a], b: [b])
        #expect(result.rows.map(\.reason) == Array(repeating: "--cpus differs", count: 4))
        #expect(result.text.contains(/processor +41\.3 µs +20\.\d µs +0\.500 +– +reported/))
    }
}
