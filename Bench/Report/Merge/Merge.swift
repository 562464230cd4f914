import BenchMeasure
import Foundation

/// Makes one result of the runs that several generators made at the same time.
package struct Merge {
    /// A run, and the folder by which messages name it.
    package struct Part {
        package var name: String
        package var run: RunResult

        package init(name: String, run: RunResult) {
            self.name = name
            self.run = run
        }

        /// Seconds since 1970.
        var begin: Double { Double(run.generators?.map(\.beganAtMilliseconds).min() ?? 0) / 1_000 }
        var end: Double { begin + run.seconds.measure }
        /// Whether the generator started and loaded servers of its own, and did not use a running cluster.
        var hasOwnServers: Bool { run.seconds.load > 0 }
    }

    /// The warning of a run that may have had other generators beside it. A merge drops it.
    package static let partialCostWarning =
        "if other generators loaded the same nodes, the processor time for a request is too high: merge the runs"

    let parts: [Part]
    var first: RunResult { parts[0].run }

    /// - Throws: if the runs are not the parts of one measurement.
    package init(_ parts: [Part]) throws(MergeRefusal) {
        self.parts = parts
        try check()
    }

    /// Counts and rates add up, and latencies are those of all samples together. The machine is the first run's.
    package func merged() -> (result: RunResult, histograms: [(kind: String, histogram: LatencyHistogram)]) {
        let runs = parts.map(\.run)
        var result = first
        result.generators = runs.flatMap { $0.generators ?? [] }
        result.beganAt = runs.map(\.beganAt).min() ?? first.beganAt
        result.seconds.measure = runs.map(\.seconds.measure).max() ?? 0
        result.load.connections = runs.reduce(0) { $0 &+ $1.load.connections }
        result.load.threads = runs.reduce(0) { $0 &+ $1.load.threads }
        result.load.ratePerSecond = first.load.ratePerSecond.map { $0 * Double(runs.count) }
        result.target.configuration = configuration
        let operations = first.operations.indices.map { index in Self.sum(runs.map { $0.operations[index] }) }
        result.operations = operations.map(\.result)
        result.series = series(\.series) ?? []
        (result.readSeries, result.writeSeries) = (series(\.readSeries), series(\.writeSeries))
        (result.failures, result.limits) = (runs.flatMap { $0.failures ?? [] }.summed, nil)
        result.usage = usage
        result.cost = parts[0].hasOwnServers ? nil : RequestCost(result)
        result.target.consistency =
            runs.map(\.target.consistency).first { $0 != TargetDescription.unknownReadMode } ?? first.target.consistency
        result.stolenShare = runs.compactMap(\.stolenShare).max()
        result.leasedShare = runs.compactMap(\.leasedShare).min()
        (result.ceilingPerSecond, result.restoredBytes, result.profile) = (nil, nil, nil)
        let stops = parts.compactMap { part in part.run.stopped.map { "\(part.name): \($0)" } }
        result.stopped = stops.isEmpty ? nil : stops.joined(separator: "; ")
        result.checks = parts.flatMap { part in
            part.run.checks.map { CheckResult(name: $0.name, passed: $0.passed, detail: "\(part.name): \($0.detail)") }
        }
        result.warnings = warnings(of: result)
        return (result, operations.map { ($0.result.kind, $0.histogram) })
    }

    /// Sums the results of one kind of operation; the histogram is that of the reported latencies.
    private static func sum(_ all: [OperationResult]) -> (result: OperationResult, histogram: LatencyHistogram) {
        func total(_ count: (OperationResult) -> UInt64) -> UInt64 { all.reduce(0) { $0 &+ count($1) } }
        func histogram(_ latencies: [Latencies]) -> LatencyHistogram {
            latencies.compactMap(\.buckets).reduce(into: LatencyHistogram()) { $0.add($1) }
        }
        let service = histogram(all.map(\.service))
        let response = all[0].response == nil ? nil : histogram(all.compactMap(\.response))
        let result = OperationResult(
            kind: all[0].kind, count: total(\.count), perSecond: all.reduce(0) { $0 + $1.perSecond },
            errors: total(\.errors), denied: total(\.denied), absent: total { $0.absent ?? 0 }, late: total(\.late),
            skipped: total(\.skipped), service: service.summary, response: response?.summary,
            errorSamples: Array(unique(all.flatMap(\.errorSamples)).prefix(10)))
        return (result, response ?? service)
    }

    /// The runs' configuration, with each line once. A round trip is one generator's, and names it; one generator's
    /// metrics are enough.
    private var configuration: [String] {
        func isTrip(_ line: String) -> Bool { line.contains(", \(TargetDescription.roundTrip) ") }
        let trips = parts.flatMap { part in
            let generators = part.run.generators ?? []
            let origin = generators.count == 1 ? " from \(generators[0].host) (\(part.name))" : ""
            return part.run.target.configuration.filter(isTrip).map { $0 + origin }
        }
        let isMetered = parts.contains { !$0.run.target.configuration.contains(TargetDescription.unmetered) }
        let others = Self.unique(parts.flatMap(\.run.target.configuration)).filter {
            !isTrip($0) && !(isMetered && $0 == TargetDescription.unmetered)
        }
        return Array(others.prefix(1)) + trips + others.dropFirst()
    }

    /// The merged series, if every run has it. A run that began later is shifted by whole seconds.
    private func series(_ points: (RunResult) -> [SeriesPoint]?) -> [SeriesPoint]? {
        guard parts.allSatisfy({ points($0.run) != nil }) else { return nil }
        let begin = parts.map(\.begin).min() ?? 0
        let shifted = parts.map { (by: Int(($0.begin - begin).rounded()), points: points($0.run) ?? []) }
        var series = SecondSeries(seconds: shifted.map { $0.by + $0.points.count }.max() ?? 0)
        var events: [Int: String] = [:]
        for (shift, points) in shifted {
            for (second, point) in zip(shift..., points) {
                series.add(point, at: second)
                events[second] = events[second] ?? point.event
            }
        }
        return series.points(events: events)
    }

    /// Each generator that reads a running cluster's metrics sees the work for all generators, so one reading counts:
    /// the one of the most nodes. Servers that the generators started for themselves add up.
    private var usage: ProcessUsage? {
        let known = parts.compactMap(\.run.usage)
        guard parts[0].hasOwnServers else { return known.max { $0.byProcess.count < $1.byProcess.count } }
        guard known.count == parts.count else { return nil }
        var sum = known[0]
        sum.processorSeconds = known.reduce(0) { $0 + $1.processorSeconds }
        sum.residentBytes = known.reduce(0) { $0 &+ $1.residentBytes }
        (sum.anonymousBytes, sum.anonymousBytesByProcess) = (nil, nil)
        (sum.processes, sum.droppedFrames) = (nil, nil)
        sum.byProcess = zip(parts, known).flatMap { part, usage in usage.byProcess.map { "\(part.name): \($0)" } }
        return sum
    }

    private func warnings(of result: RunResult) -> [String] {
        var warnings: [String] = []
        if parts[0].hasOwnServers {
            warnings.append("each generator started servers of its own: the sum is not the rate of one cluster")
        } else if let usage = result.usage {
            let counted = Set(usage.byProcess.map(Self.node))
            let others = Self.unique(parts.flatMap { $0.run.usage?.byProcess.map(Self.node) ?? [] })
                .filter { !counted.contains($0) }
            if !others.isEmpty {
                warnings.append("the processor time leaves out \(Numbers.list(others)): give one run all --metrics")
            }
        }
        let seeds = result.generators?.map(\.seed) ?? []
        if Set(seeds).count < seeds.count {
            warnings.append("generators with the same --seed asked for the same keys in the same order")
        }
        if commonShare < 0.99 {
            warnings.append("the runs share only \(Int(commonShare * 100)) % of their time, so the rate is too high")
        }
        let own = Self.unique(parts.flatMap(\.run.warnings)).filter { $0 != Self.partialCostWarning }
        return warnings
            + own.map { warning in
                let names = parts.filter { $0.run.warnings.contains(warning) }.map(\.name)
                return names.count == parts.count ? warning : "\(Numbers.list(names)): \(warning)"
            }
    }

    /// The name in a line of `ProcessUsage.byProcess`.
    private static func node(_ line: String) -> String { String(line.prefix { $0 != ":" }) }

    private static func unique(_ texts: [String]) -> [String] {
        var seen: Set<String> = []
        return texts.filter { seen.insert($0).inserted }
    }
}
