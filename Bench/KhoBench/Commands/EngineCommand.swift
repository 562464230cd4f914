import ArgumentParser

/// `kho-bench engine`
struct EngineCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "engine", abstract: "The access path in one process, against mdb_get on the same data.",
        discussion: """
            Needs up to 7 GB of memory or disk under TMPDIR for each million records. Writes engine.json and report.html; the aims are those of the \
            documentation's table.
            """)

    @Option(help: "Records, at least 1,000.") var records = 1_000_000
    @Option(help: "Rounds in turns; medians are reported.") var rounds = 5
    @Option(help: "Seconds of each measurement.") var seconds = 2.0
    @Option(help: "The folder of the results; a new one below \(Places.resultsBelowCheckout) if not given.") var out: String?

    /// Where the result is written.
    var folder: String { out ?? Places.resultFolder("engine-\(records)") }

    func validate() throws {
        guard (1_000...100_000_000).contains(records) else { throw ValidationError("--records is from 1000 to 100000000, not \(records)") }
        guard (1...100).contains(rounds) else { throw ValidationError("--rounds is from 1 to 100, not \(rounds)") }
        guard seconds > 0, seconds <= 600 else { throw ValidationError("--seconds is more than 0 and at most 600, not \(seconds)") }
    }

    func run() async throws {
        let folder = folder
        try Destination.check(folder)
        let result = try await EngineStage.measure(records: records, rounds: rounds, seconds: seconds, writes: true, MeasureOptions.environment(startsKho: false), to: folder)
        EngineStage.show(result)
        Output.aims(result.aims)
        Output.say("written to \(folder); read \(folder)/report.html")
        try Signals.release()
    }
}
