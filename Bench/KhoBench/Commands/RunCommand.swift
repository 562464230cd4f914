import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchReport
import BenchTargets
import Core

/// `kho-bench run`
struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Measures one load on your cluster, or on a target that it starts, and writes a report.",
        discussion: """
            To measure your own cluster, after prepare and load:

              kho-bench run --endpoints q1:7400 --certificates bench --shape open-1000

            Without --endpoints it starts --target on this machine and loads it first.

            A shape is connections by depth, as 64x16: a closed load, in which a request follows an answer. open-5000 is an open load of 5,000 requests \
            a second that are sent when they are due, whether answers come or not; latency counts from when they were due.

            Exit status: 1 after an error or a failed check, 2 by --stop-at, 3 by --fail-at, 130 after Ctrl-C, which keeps what was measured.
            """)

    @Option(help: "kho, redis, redis-tls, redis-tls-io, redis-repl, redis-repl-io, etcd, postgres, postgres-standby (for province), postgres-batch, lmdb, null (knows nothing, on epoll and OpenSSL), null-nio (the same on swift-nio).") var target = "kho"
    @Option(help: "The name of a built-in workload, or the path of a .toml file.") var workload = "lgsp-lookup"
    @Option(help: "64x16, open-5000. (default: 64x16; 4x4 for a workload that imports; 16x64 for one that writes to a running cluster with --start-at)") var shape: String?
    @Flag(help: "Looks where the processors' time goes, with perf and as root.") var profile = false
    @OptionGroup var options: MeasureOptions
    @OptionGroup var open: OpenLoadOptions
    @OptionGroup var placement: PlacementOptions
    @OptionGroup var start: StartOptions
    @OptionGroup var stop: StopOptions
    @OptionGroup var fail: FailOptions
    @OptionGroup(title: "A running cluster") var choice: TargetChoice

    func validate() throws {
        try choice.validate(target: target, options)
        _ = try placement.placement(placesTargets: !choice.isRunningCluster)
        guard open.connections == nil || shape?.hasPrefix("open-") == true else {
            throw ValidationError("--connections is for an open load, such as --shape open-2000; a closed shape names its own, as in 1x64")
        }
        guard !profile || !choice.isRunningCluster else { throw ValidationError("--profile sees only this machine: leave it out, and use --metrics") }
        guard !profile || options.seconds >= 2 else { throw ValidationError("--profile needs --seconds of at least 2, not \(options.seconds)") }
    }

    /// Whether other generators are likely to write as the same principal.
    private func sharesSessions(_ workload: Workload) -> Bool { workload.writes && choice.isRunningCluster && start.startAt != nil }

    /// Unless the tester names a number of connections, it leaves sessions for other generators.
    func loadShape(for workload: Workload) throws -> LoadShape {
        // A batch has a hundred times the bytes of a GET: 1,024 of them under way are more than a node takes from one principal.
        var chosen = try LoadShape(shape ?? (workload.imports ? "4x4" : sharesSessions(workload) ? "\(LoadShape.sharingConnections)x64" : "64x16"))
        if chosen.ratePerSecond != nil, sharesSessions(workload) { chosen.connections = LoadShape.sharingConnections }
        return open.applied(to: chosen)
    }

    func run() async throws {
        let workload = try choice.workload(named: workload)
        try fail.check(workload)
        let shape = try loadShape(for: workload)
        try shape.check(target: target)
        try shape.check(workload, seconds: options.warmUp + options.seconds)
        if profile, workload.backgroundImports > 0 {
            throw BenchError("\(workload.name) imports beside its load, and a profile cannot tell whose time is whose", remedy: "leave --profile out, or take lgsp-lookup or bulk-import")
        }
        let control = try stop.control(of: workload, on: target, start: start, isProfiled: profile)
        let machine = MeasureOptions.environment(startsKho: target == "kho" && !choice.isRunningCluster, isRunningCluster: choice.isRunningCluster)
        let environment = try placement.apply(to: machine, placesTargets: !choice.isRunningCluster)
        let folder = try options.checkedFolder("\(target)-\(workload.name)-\(shape)", replaces: !choice.isRunningCluster)
        try await Stage.whileSet {
            let session = try await choice.session(target, workload, connections: shape.connections, options)
            if sharesSessions(workload) {
                let fitting = Limits.sessionsPerPrincipal / (shape.connections + workload.backgroundImports)
                Output.say("\(shape.connections) connections write, and a principal has \(Limits.sessionsPerPrincipal) sessions: generators with these certificates may be at most \(fitting)")
            }
            var request = options.request(shape, environment, ceilings: options.calibration(environment).ceilings)
            request.isProfiled = profile
            request.control = control
            request.isKeptOnSignal = true
            let (measured, histograms) = try await session.measure(workload, request)
            let result: RunResult = try fail.judged(measured)
            Output.say(Output.line(result, shape: shape.description))
            Output.remarks(result, withHeldChecks: true)
            if let profile = result.profile { Output.profile(profile) }
            try Destination.write(result, histograms: histograms, to: folder)
            try ReportWriter.write(for: folder)
            Output.say("written to \(folder); read \(folder)/report.html")
            try Signals.release()
            try result.conclude()
        }
    }
}
