import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import Foundation

/// What every measuring command takes.
struct MeasureOptions: ParsableArguments {
    @Option(help: "Records to load, instead of the workload's number.") var records: Int?
    @Option(help: "Seconds that are measured.") var seconds = 5.0
    @Option(help: "Seconds before that, thrown away. With 0, a run does not wait for a quiet machine either.") var warmUp = 1.0
    @Option(help: "Threads of the load; half of the processors if not given, or the generator's of --cpus.") var threads: Int?
    @Option(help: "Query nodes of kho, over which the connections are spread.") var queryNodes = 1
    @Option(help: "Seed of keys and arrivals; each round of a comparison has the next one.") var seed: UInt64 = 1
    @Option(help: "Of open loads: poisson or constant.") var arrivals = "poisson"
    @Option(help: "The folder of the results; a new one below \(Places.resultsBelowCheckout) if not given.") var out: String?

    func validate() throws {
        if let records { guard Workload.recordCounts.contains(records) else { throw ValidationError("--records is from 1000 to 100000000, not \(records)") } }
        guard seconds >= 0.1, seconds <= 3_600 else { throw ValidationError("--seconds is from 0.1 to 3600, not \(seconds)") }
        guard warmUp >= 0, warmUp <= 600 else { throw ValidationError("--warm-up is from 0 to 600, not \(warmUp)") }
        if let threads { guard (1...256).contains(threads) else { throw ValidationError("--threads is from 1 to 256, not \(threads)") } }
        guard Targets.queryNodes.contains(queryNodes) else {
            throw ValidationError("--query-nodes is from \(Targets.queryNodes.lowerBound) to \(Targets.queryNodes.upperBound), not \(queryNodes)")
        }
        guard LoadDescription.Arrivals(rawValue: arrivals) != nil else { throw ValidationError("--arrivals is poisson or constant, not \(arrivals)") }
    }

    /// Where the result is written: where `--out` says, or a new folder that is named for what it is.
    func folder(_ what: String) -> String { out ?? Places.resultFolder(what) }

    /// The same, once it is known that a result can be written there.
    func checkedFolder(_ what: String, replaces: Bool = true) throws -> String {
        let folder = folder(what)
        try Destination.check(folder, replaces: replaces)
        return folder
    }

    /// - Parameter round: from 1; each draws other keys.
    func request(_ shape: LoadShape, _ environment: RunEnvironment, ceilings: [String: Double], round: Int = 1) -> TargetSession.Request {
        TargetSession.Request(
            shape: shape, warmUpSeconds: warmUp, seconds: seconds, threads: threads(on: environment), seed: seed &+ UInt64(round - 1),
            arrivals: LoadDescription.Arrivals(rawValue: arrivals) ?? .poisson, environment: environment, ceilings: ceilings, showsProgress: true)
    }

    private func threads(on environment: RunEnvironment) -> Int { threads ?? environment.placement?.generator.count ?? max(1, environment.processors / 2) }

    /// The ceilings that are known of this program on this machine.
    func calibration(_ environment: RunEnvironment) -> Calibration { Calibration(of: .init(environment, threads: threads(on: environment))) }

    /// Looks at the machine; says at once what spoils every figure.
    ///
    /// - Parameter startsKho: whether nodes are started here. Only then are their programs hashed, which takes seconds.
    /// - Parameter isRunningCluster: whether the target is a tester's cluster, of which this machine's compiler says nothing.
    static func environment(startsKho: Bool = true, isRunningCluster: Bool = false) -> RunEnvironment {
        var environment = EnvironmentProbe.look(folder: FileManager.default.temporaryDirectory.path, checkout: Places.checkout, asksCompiler: !isRunningCluster)
        let programs = MeasuredProgram.all(startsKho: startsKho)
        environment.programs = programs.map(\.description)
        environment.programsAreOlderThanSources = Places.checkout.map { checkout in programs.contains { $0.isOlder(thanSourcesIn: checkout) } }
        for warning in Warnings.of(environment) { Output.say("warning: \(warning)") }
        return environment
    }
}
