import ArgumentParser
import BenchMeasure
import BenchReport

/// `kho-bench merge`
struct MergeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "merge", abstract: "Makes one result of the runs of several generators.",
        discussion: """
            The runs must have the same target, workload and shape, and must have been measured at the same time: see \
            run --start-at. Rates add up, and percentiles are those of all requests together. The processor time of a \
            cluster's nodes counts once.

            Exit status: 1 if the runs cannot be merged or a check failed in one, 2 if one was stopped, 3 by --fail-at.
            """)

    @Argument(help: "The folders of the runs, each with its summary.json.") var folders: [String]
    @Option(help: "The folder of the result; a new one below \(Places.resultsBelowCheckout) if not given.")
    var out: String?
    @OptionGroup var fail: FailOptions

    func run() throws {
        let parts = try folders.map { Merge.Part(name: $0, run: try ResultFolder.run(at: $0)) }
        let (merged, histograms) = try Merge(parts).merged()
        let result: RunResult = try fail.judged(merged)
        let folder = out ?? Places.resultFolder("merged")
        // An earlier merge can be made again; a measurement cannot.
        try Destination.check(folder, replaces: ((try? ResultFolder.run(at: folder))?.generators?.count ?? 0) > 1)
        Output.say(
            Output.line(result, shape: Shape(result.load).name) + "  \(result.generators?.count ?? 0) generators")
        Output.remarks(result)
        for line in result.cost?.lines ?? [] { Output.say("    \(line)") }
        try Destination.write(result, histograms: histograms, to: folder)
        try ReportWriter.write(for: folder)
        Output.say("written to \(folder); read \(folder)/report.html")
        try result.conclude()
    }
}
