import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchReport
import BenchTargets
import Core
import Foundation

/// `kho-bench compare`
struct CompareCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare", abstract: "Gives the same work to several targets in turns, round after round, and compares.",
        discussion: """
            Every target is started and loaded once, after the generator's own ceilings were measured. With --table the runs are those that Kho's aims need, and \
            the aims are computed, after the access path was measured in one process as by engine; otherwise they are every target with every workload in every shape. Writes comparison.json and a folder for each run.

            With --before another build of Kho takes part, and it is judged whether this one is faster, as by diff: 20 rounds of a second tell more of it than 5 of four. \
            After half of the rounds both builds are started anew, in the other order. With --table the other build's figures follow the aims, \
            and aims that are near get no more rounds.

            The aims of processor time are judged if --cpus gives the servers one processor, and the rates of GETs against Valkey without --cpus. \
            Otherwise they are only reported.
            """)

    @Flag(help: "The runs and the aims of the documentation's table.") var table = false
    @Option(help: "With --table, only the aims that need one of these workloads (with commas), with both sides of their ratios.") var only: String?
    @Option(help: "Targets, with commas; with --table, only aims that these can show.") var target = "kho,redis-tls"
    @Option(help: "Workloads, with commas.") var workload = "lgsp-lookup"
    @Option(help: "Shapes, with commas.") var shapes = "1x1,16x16,64x1,64x64"
    @Option(help: "Rounds.") var rounds = 5
    @Option(help: "The folder with kho and khod of another build, which takes part beside this one as \(earlier).") var before: String?
    @OptionGroup var options: MeasureOptions
    @OptionGroup var open: OpenLoadOptions
    @OptionGroup var placement: PlacementOptions

    private static let earlier = ComparisonPlan.earlier

    func validate() throws {
        guard (1...100).contains(rounds) else { throw ValidationError("--rounds is from 1 to 100, not \(rounds)") }
        let chosen = only?.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        if let chosen, !table || !Set(chosen).isSubset(of: ComparisonPlan.table.lines.map(\.workload)) {
            throw ValidationError("--only needs --table and one of its workloads, as in --table --only logged-lookup")
        }
        guard open.connections == nil || !table && shapes.contains("open-") else {
            throw ValidationError("--connections is for open loads outside the table, as in --shapes open-2000")
        }
        guard before == nil || target.split(separator: ",").contains("kho") else {
            throw ValidationError("--before needs kho among the targets")
        }
        if let before {
            for program in ["kho", "khod"] where !FileManager.default.isExecutableFile(atPath: before + "/" + program) {
                throw ValidationError("--before: \(before)/\(program) is no program")
            }
        }
    }

    func run() async throws {
        let targets = target.split(separator: ",").map(String.init)
        var plan = ComparisonPlan.table
        if !table {
            plan = ComparisonPlan(
                targets: targets, workloads: workload.split(separator: ",").map(String.init),
                shapes: try shapes.split(separator: ",").map { try LoadShape(String($0)) })
        }
        if let only { plan.keepAims(of: only) }
        plan.lines.removeAll { !targets.contains($0.target) }
        if before != nil { plan.addEarlierBuild() }
        var leftOut: [String] = []
        if table, let release = RedisRelease.installed() { leftOut = plan.removeTargets(refusedBy: release) }
        for warning in leftOut { Output.say("warning: \(warning)") }
        guard !plan.lines.isEmpty else {
            let names = ComparisonPlan.table.targets.joined(separator: ", ")
            throw BenchError("nothing is left to run", remedy: "--target names targets of the table: \(names)")
        }
        for line in plan.lines { try line.shape.check(target: line.target) }
        var workloads: [String: Workload] = [:]
        for line in plan.lines where workloads[line.workload] == nil { workloads[line.workload] = try Places.workload(line.workload) }
        let environment = try placement.apply(to: MeasureOptions.environment())
        plan.placement = environment.placement
        var earlierEnvironment = environment
        if let before {
            // The checkout says nothing of it.
            (earlierEnvironment.revision, earlierEnvironment.programsAreOlderThanSources) = ("unknown", nil)
            earlierEnvironment.programs = MeasuredProgram.all(of: before).map(\.description)
        }
        let calibrated = options.calibration(environment)
        let ceilings = try await Stage.whileSet {
            var calibration = calibrated
            let missing = calibration.missing(of: (plan.linesAlone + plan.linesInTurns).filter { $0.target == "kho" }.map(\.shape))
            if !missing.isEmpty { Output.say("the generator's ceiling in \(missing.map(\.description).joined(separator: ", "))") }
            var short = options
            (short.warmUp, short.seconds) = (min(0.5, options.warmUp), min(1, options.seconds))
            try await calibration.measure(missing, rounds: 3) { short.request($0, environment, ceilings: [:]) }
            return calibration.ceilings
        }
        var runs = ComparedRuns(of: environment, rounds: rounds, folder: try options.checkedFolder("comparison"))
        runs.comparison.warnings += leftOut
        func session(_ target: String, for lines: [ComparisonPlan.Line]) async throws -> TargetSession {
            let own = lines.filter { $0.target == target }.compactMap { workloads[$0.workload] }
            let isEarlier = target == Self.earlier
            return try await Stage.session(
                isEarlier ? "kho" : target, of: isEarlier ? before : nil, records: options.records ?? own.map(\.records).max() ?? 0, own, queryNodes: options.queryNodes)
        }
        func measure(_ line: ComparisonPlan.Line, of session: TargetSession, _ round: Int) async throws {
            guard let workload = workloads[line.workload] else { return }
            let isEarlier = line.target == Self.earlier
            var request = options.request(open.applied(to: line.shape), isEarlier ? earlierEnvironment : environment, ceilings: ceilings, round: round)
            request.seconds *= plan.length(of: line)
            request.isKeptOnSignal = true
            let (result, histograms) = try await session.measure(workload, request)
            try runs.add(result, histograms, line, round: round, name: isEarlier ? Self.earlier : nil)
        }
        try await Stage.whileSet {
            let lines = plan.linesOfProvince
            var sessions: [String: TargetSession] = [:]
            for line in lines where sessions[line.target] == nil { sessions[line.target] = try await session(line.target, for: lines) }
            for round in 1...rounds where !lines.isEmpty {
                Output.say("province, round \(round) of \(rounds)")
                for line in ComparisonPlan.order(lines, inRound: round, of: rounds) { if let session = sessions[line.target] { try await measure(line, of: session, round) } }
            }
        }
        if targets.contains("kho"), targets.contains("lmdb") {
            for records in Set(plan.engines.map { options.records ?? $0 }).sorted() {
                Output.say("\(Output.grouped(Double(records))) records in one process, \(rounds) times")
                let engine = try await EngineStage.measure(
                    records: records, rounds: rounds, seconds: options.seconds, writes: false, environment, to: "\(runs.folder)/engine-\(records)")
                EngineStage.show(engine)
                try runs.add(engine)
            }
        }
        // Then these, since nothing else runs yet.
        for line in plan.linesAlone {
            try await Stage.whileSet {
                Output.say("\(line.workload), \(rounds) times: \(line.target) alone")
                let session = try await session(line.target, for: [line])
                for round in 1...rounds { try await measure(line, of: session, round) }
            }
        }
        try await Stage.whileSet {
            var sessions: [String: TargetSession] = [:]
            for stretch in plan.stretches(of: rounds, areBuilds: before != nil) {
                // Only the builds change places. The peers keep running, since loading them takes minutes.
                for build in ["kho", Self.earlier] { if let ended = sessions.removeValue(forKey: build) { await Stage.end(ended) } }
                for name in stretch.targets where sessions[name] == nil { sessions[name] = try await session(name, for: plan.linesInTurns) }
                for round in stretch.rounds {
                    Output.say(round <= rounds ? "round \(round) of \(rounds)" : "round \(round) of \(stretch.rounds.upperBound), for aims that are near")
                    for line in plan.lines(inRound: round, of: rounds) { if let session = sessions[line.target] { try await measure(line, of: session, round) } }
                }
            }
        }
        let medians = runs.medians(), promises = runs.comparison.promises ?? []
        runs.comparison.aims = plan.aims(medians, promises: promises) + (runs.comparison.engines ?? []).flatMap(\.aims)
        if before != nil { runs.comparison.aims += plan.aimsOfEarlierBuild(runs.medians(of: Self.earlier), promises: promises) }
        try RunFolder.write(runs.comparison, to: runs.folder)
        try ReportWriter.write(for: runs.folder)
        Self.show(plan, medians, runs.comparison)
        for warning in leftOut { Output.say("warning: \(warning)") }
        if before != nil { Output.say("\nA is \(Self.earlier), B is kho\n\(Diff.compare(a: runs.results[Self.earlier] ?? [], b: runs.results["kho"] ?? []).text)") }
        Output.say("written to \(runs.folder); read \(runs.folder)/report.html")
        let failed = runs.comparison.warnings.count { $0.contains(": FAILED: ") }
        if failed > 0 { throw BenchError("\(failed) checks failed: no figure above counts", remedy: "read the lines with FAILED") }
    }

    /// The medians with the lowest and the highest round, what was promised for them, then the aims.
    private static func show(_ plan: ComparisonPlan, _ medians: ComparisonPlan.Medians, _ comparison: Comparison) {
        let inAll = plan.roundsInAll(of: comparison.rounds), more = inAll > comparison.rounds ? ", of \(inAll) where an aim is near" : ""
        Output.say("\nmedians of \(comparison.rounds) round\(comparison.rounds > 1 ? "s" : "")\(more) (lowest – highest)")
        let costs = medians.processorNanoseconds
        for line in plan.lines {
            guard let median = medians.perSecond[line] else { continue }
            let runs = comparison.runs.filter { $0.target == line.target && $0.workload == line.workload && $0.shape == line.shape.description }
            let rates = runs.map(\.perSecond)
            let range = "(\(Output.grouped(rates.min() ?? 0)) – \(Output.grouped(rates.max() ?? 0)))"
            let name = "\(Output.padded(line.target, 16)) \(Output.padded(line.workload, 23)) \(Output.padded(line.shape.description, 9))"
            let model = line.shape.ratePerSecond == nil ? "closed" : "open  "
            var text = "\(name) \(model) \(Output.padded(Output.grouped(median), 9, right: true))/s "
            text += costs[line].map { Output.padded(range, 23) + String(format: " %7.2f µs processor", $0 / 1_000) } ?? range
            var base = line
            base.target = plan.targets[0]
            if base != line, let ratio = Statistics.median(medians.ratios(line, base, of: \.processorTimes)) {
                text += String(format: ", %.2f", ratio) + " × \(base.target)'s"
            }
            Output.say(text)
        }
        if let placement = comparison.environment.placement { Output.say("processors: \(placement)") }
        Output.say("\nwhat each promises (\"/\" parts what differs with the work)")
        for target in plan.targets {
            let promises = (comparison.promises ?? []).filter { $0.target.name == target }
            if let version = promises.first?.target.version { Output.say("\(Output.padded(target, 16)) \(version) · \(promises.words)") }
        }
        Output.aims(comparison.aims)
        if comparison.rounds < 5 { Output.say("warning: fewer than 5 rounds; medians of so few are not to be quoted") }
        if !comparison.warnings.isEmpty { Output.say("\(comparison.warnings.count) warnings; they stand beside the runs above") }
    }
}
