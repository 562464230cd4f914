import BenchMeasure
import BenchReport
import Core

/// What a comparison has measured so far: each run is written at once, so that it is there even if a later one fails.
struct ComparedRuns {
    var comparison: Comparison
    let folder: String
    /// Whole results of Kho's builds, by the name under which each takes part.
    private(set) var results: [String: [RunResult]] = [:]
    /// Anonymous memory of Kho's query node by build, the most that any run of a workload saw.
    private var queryNodeBytes: [String: [String: Double]] = [:]

    init(of environment: RunEnvironment, rounds: Int, folder: String) {
        comparison = Comparison(beganAt: WallClock.now() / 1_000, environment: environment, rounds: rounds, runs: [], warnings: [], aims: [])
        self.folder = folder
    }

    /// - Parameter name: under which the target takes part, if not its own.
    mutating func add(_ result: RunResult, _ histograms: [(kind: String, histogram: LatencyHistogram)], _ line: ComparisonPlan.Line, round: Int, name: String? = nil) throws {
        var result = result
        if result.target.name == "kho" { results[name ?? "kho", default: []].append(result) }
        if let name { result.target.name = name }
        let place = "runs/\(line.target)-\(line.workload)-\(line.shape)-\(round)"
        Output.say(Output.line(result, shape: line.shape.description))
        Output.remarks(result)
        if comparison.runs.isEmpty { Destination.removeEarlierRuns(in: folder) }
        try Destination.write(result, histograms: histograms, to: folder + "/" + place)
        // A part of a run does not count as a round.
        if result.stopped != nil {
            Output.say("the unfinished run is in \(try ReportWriter.write(for: folder + "/" + place))")
            return try save()
        }
        comparison.add(result, line, round: round, folder: place)
        if let bytes = result.usage?.anonymousBytesByProcess?.filter({ $0.key.hasPrefix("query") }).values.max() {
            queryNodeBytes[line.target, default: [:]].merge([line.workload: Double(bytes)], uniquingKeysWith: max)
        }
        try save()
    }

    /// The access path in one process, whose aims stand behind those of the runs.
    mutating func add(_ engine: EngineResult) throws {
        comparison.engines = (comparison.engines ?? []) + [engine]
        comparison.warnings += engine.warnings.map { "\(Output.grouped(Double(engine.records))) records in one process: \($0)" }
        try save()
    }

    private func save() throws {
        try RunFolder.write(comparison, to: folder)
        comparison.saveOnInterruption(to: folder)
        try Signals.release()
    }

    /// By line, of the runs so far. The runs of `build` stand in the place of `kho`.
    func medians(of build: String = "kho") -> ComparisonPlan.Medians {
        var rates: [ComparisonPlan.Line: [Double]] = [:]
        var p99s: [ComparisonPlan.Line: [Double]] = [:]
        var medians = ComparisonPlan.Medians()
        for run in comparison.runs where run.target != "kho" || build == "kho" {
            guard let shape = try? LoadShape(run.shape) else { continue }
            let line = ComparisonPlan.Line(target: run.target == build ? "kho" : run.target, workload: run.workload, shape: shape)
            rates[line, default: []].append(run.perSecond)
            p99s[line, default: []].append(run.p99.map { Double($0) } ?? .nan)
            medians.processorTimes[line, default: []].append(run.processorNanoseconds ?? .nan)
        }
        (medians.rates, medians.p99s, medians.queryNodeBytes) = (rates, p99s, queryNodeBytes[build] ?? [:])
        return medians
    }
}

extension Comparison {
    /// Has Ctrl-C write it as it is now, with its report.
    func saveOnInterruption(to folder: String) {
        Signals.onInterruption {
            var comparison: Comparison = self
            comparison.stopped = Signals.reason
            comparison.warnings.insert("STOPPED: \(Signals.reason)", at: 0)
            try RunFolder.write(comparison, to: folder)
            Output.say("the runs so far are in \(try ReportWriter.write(for: folder))")
        }
    }

    /// One more run, with its warnings, what of its checks failed and what its target promised; its folder is below the comparison's.
    mutating func add(_ result: RunResult, _ line: ComparisonPlan.Line, round: Int, folder: String) {
        let latencies = result.own.first.map { $0.response ?? $0.service }
        func total(_ member: KeyPath<OperationResult, UInt64>) -> UInt64 { result.own.reduce(0) { $0 + $1[keyPath: member] } }
        runs.append(
            Run(
                round: round, target: line.target, workload: line.workload, shape: line.shape.description, folder: folder,
                perSecond: result.own.reduce(0) { $0 + $1.perSecond }, p50: latencies?.p50, p99: latencies?.p99,
                processorNanoseconds: result.processorNanoseconds, errors: total(\.errors), late: total(\.late), skipped: total(\.skipped)))
        runs[runs.count - 1].cost = result.cost
        if result.own.first?.writes == false, let writes = result.own.first(where: \.writes).map({ $0.response ?? $0.service }) {
            runs[runs.count - 1].writeP50 = writes.p50
            runs[runs.count - 1].writeP99 = writes.p99
        }
        stopped = stopped ?? result.stopped
        promises = promises ?? []
        promises?.add(result.target, under: line.workload)
        for warning in result.warnings + result.checks.filter({ !$0.passed }).map({ "FAILED: \($0.name): \($0.detail)" }) {
            warnings.append("\(line.target), \(line.workload), \(line.shape), round \(round): \(warning)")
        }
    }
}
