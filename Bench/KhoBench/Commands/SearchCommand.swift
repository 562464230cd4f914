import ArgumentParser
import BenchMeasure
import BenchReport
import BenchTargets
import Core
import Foundation

/// What latencies must keep to: `p99=5ms`.
struct Objective: Equatable {
    enum Figure: String, CaseIterable { case p50, p90, p95, p99, p999, p9999, max }
    var figure: Figure
    var nanoseconds: UInt64

    init(_ text: String) throws {
        let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
        let units: [(String, Double)] = [("ms", 1e6), ("us", 1e3), ("µs", 1e3), ("s", 1e9)]
        guard parts.count == 2, let figure = Figure(rawValue: parts[0]), let unit = units.first(where: { parts[1].hasSuffix($0.0) }),
            let number = Double(parts[1].dropLast(unit.0.count)), number > 0, number < 100_000
        else {
            let names = Figure.allCases.map(\.rawValue).joined(separator: ", ")
            throw BenchError("\(text) is no objective", remedy: "write a percentile and a time, as p99=5ms; the percentiles are \(names)")
        }
        self.figure = figure
        nanoseconds = UInt64(number * unit.1)
    }

    /// Of all requests, the share that may take longer.
    var shareAbove: Double {
        switch figure {
        case .p50: 0.5
        case .p90: 0.1
        case .p95: 0.05
        case .p99: 0.01
        case .p999: 0.001
        case .p9999: 0.0001
        case .max: 0
        }
    }

    /// Throws if the network alone takes longer for too many requests, which go to the endpoints in equal shares.
    func checkReachable(over roundTrips: [(endpoint: Endpoint, milliseconds: Double)]) throws {
        let far = roundTrips.filter { $0.milliseconds * 1e6 >= Double(nanoseconds) }
        guard Double(far.count) > shareAbove * Double(roundTrips.count), let farthest = far.max(by: { $0.milliseconds < $1.milliseconds }) else { return }
        throw BenchError(
            "the objective is below the network's round trip to \(farthest.endpoint), \(Numbers.short(farthest.milliseconds)) ms, so it holds at no rate",
            remedy: "measure from a machine nearer to the cluster, or allow more: --slo \(figure)=\(Int((farthest.milliseconds * 3).rounded(.up)))ms")
    }

    /// The figure; nil if too few samples carry it.
    func reached(_ latencies: Latencies) -> UInt64? {
        switch figure {
        case .p50: latencies.p50
        case .p90: latencies.p90
        case .p95: latencies.p95
        case .p99: latencies.p99
        case .p999: latencies.p999
        case .p9999: latencies.p9999
        case .max: latencies.max
        }
    }
}

/// `kho-bench search`
struct SearchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Finds the highest rate of an open load at which an objective holds.",
        discussion: """
            Doubles the rate until it does not hold, then halves the interval until it is 5 % wide. A rate holds if no request was skipped or failed. Writes a \
            comparison of the rates.
            """)

    @Option(help: "kho, redis, redis-tls, redis-tls-io, redis-repl, redis-repl-io, etcd, postgres, postgres-batch.") var target = "kho"
    @Option(help: "The name of a built-in workload, or the path of a .toml file.") var workload = "lgsp-lookup"
    @Option(help: "As p99=5ms.") var slo = "p99=5ms"
    @Option(help: "The rate to begin with.") var from = 2_000.0
    @OptionGroup var options: MeasureOptions
    @OptionGroup var open: OpenLoadOptions
    @OptionGroup var placement: PlacementOptions
    @OptionGroup var stop: StopOptions
    @OptionGroup(title: "A running cluster") var choice: TargetChoice

    func validate() throws {
        guard LoadShape.rates.contains(from) else { throw ValidationError("--from is from 1 to 10000000, not \(from)") }
        try choice.validate(target: target, options)
        _ = try placement.placement(placesTargets: !choice.isRunningCluster)
    }

    func run() async throws {
        let workload = try choice.workload(named: workload), objective = try Objective(slo)
        try LoadShape("open-\(from)").check(target: target)
        let control = try stop.control(of: workload, on: target)
        let machine = MeasureOptions.environment(startsKho: target == "kho" && !choice.isRunningCluster, isRunningCluster: choice.isRunningCluster)
        let environment = try placement.apply(to: machine, placesTargets: !choice.isRunningCluster)
        let folder = try options.checkedFolder("search-\(target)-\(workload.name)", replaces: !choice.isRunningCluster)
        // A comparison of one target: its report has the picture of the rate against p99.
        var comparison = Comparison(beganAt: WallClock.now() / 1_000, environment: environment, rounds: 1, runs: [], warnings: [], aims: [])
        try await Stage.whileSet {
            let session = try await choice.session(target, workload, connections: open.connections ?? LoadShape.openConnections, options)
            if let cluster = await session.cluster { try objective.checkReachable(over: await cluster.roundTrips) }
            var held: Double?
            var failed: Double?
            var rate = from
            do {
                while failed == nil || failed! / (held ?? 1) > 1.05 {
                    let shape = open.applied(to: LoadShape(connections: LoadShape.openConnections, depth: LoadShape.openDepth, ratePerSecond: rate.rounded()))
                    var request = options.request(shape, environment, ceilings: [:])
                    request.control = control
                    request.isKeptOnSignal = true
                    let (result, histograms) = try await session.measure(workload, request)
                    let verdict = Result { try holds(result, objective, hasFailedAbove: held == nil ? failed : nil) }
                    let stop = result.checks.allSatisfy(\.passed) ? result.stopped : nil
                    let words = stop.map { "\n    STOPPED: \($0)" } ?? (try? verdict.get()).map { $0 ? "  holds" : "  does not hold" }
                    Output.say(Output.line(result, shape: shape.description) + (words ?? ""))
                    Output.details(result).forEach(Output.say)
                    if comparison.runs.isEmpty { Destination.removeEarlierRuns(in: folder) }
                    try Destination.write(result, histograms: histograms, to: "\(folder)/runs/\(shape)")
                    let line = ComparisonPlan.Line(target: result.target.name, workload: workload.name, shape: shape)
                    comparison.add(result, line, round: 1, folder: "runs/\(shape)")
                    try RunFolder.write(comparison, to: folder)
                    comparison.saveOnInterruption(to: folder)
                    try Signals.release()
                    if stop != nil { break }
                    let isHeld = try verdict.get()
                    if isHeld { held = rate } else { failed = rate }
                    if let failed, held == nil, failed < 100 { break }
                    rate = failed == nil ? rate * 2 : held == nil ? rate / 2 : (rate + (isHeld ? failed! : held!)) / 2
                    if rate > LoadShape.rates.upperBound { break }
                }
            } catch {
                if !Signals.haveCome, !comparison.runs.isEmpty, let report = try? ReportWriter.write(for: folder) { Output.say("the search did not end; the rates so far are in \(report)") }
                throw error
            }
            comparison.aims = [Aim(name: "highest rate at which \(slo) holds", atLeast: 0, reached: (held ?? 0).rounded(), unit: "requests/s")]
            try RunFolder.write(comparison, to: folder)
            try ReportWriter.write(for: folder)
            if let held { Output.say("\(slo) holds at \(Output.grouped(held)) requests a second") }
            Output.say("written to \(folder); read \(folder)/report.html")
            if comparison.stopped != nil { throw StopOptions.exitCode }
            if held == nil {
                throw BenchError("\(slo) does not hold at \(Int(failed ?? from)) requests a second", remedy: "begin lower with --from, or allow more time")
            }
        }
    }

    /// - Parameter higher: the lowest rate so far, if the objective has held at none.
    /// - Throws: if that cannot be said: too few samples carry the percentile, or what the target did is not what was asked.
    private func holds(_ result: RunResult, _ objective: Objective, hasFailedAbove higher: Double?) throws -> Bool {
        if let failed = result.checks.first(where: { !$0.passed }) { throw BenchError("\(failed.name) failed: \(failed.detail)") }
        return try result.operations.allSatisfy { operation in
            guard operation.errors == 0, operation.skipped == 0 else { return false }
            guard let figure = objective.reached(operation.response ?? operation.service) else {
                if let higher {
                    throw BenchError(
                        "\(slo) does not hold at \(Int(higher)) requests a second or more, and a lower rate gives too few samples of \(operation.kind)",
                        remedy: "if the latencies above do not fall with the rate, allow more with --slo; else allow more time with --seconds")
                }
                throw BenchError("\(operation.service.samples) samples of \(operation.kind) are too few for \(slo)", remedy: "allow more time with --seconds, or begin higher with --from")
            }
            return figure <= objective.nanoseconds
        }
    }
}
