import BenchEngine
import BenchLoad
import BenchMeasure
import BenchReport
import Core

/// The access path in one process, measured beside `mdb_get` and written down: by itself (`kho-bench engine`), or as a part of a comparison.
enum EngineStage {
    /// Writes `engine.json` and `report.html` into the folder. Ctrl-C ends it after the present round: call `Signals.release` next.
    ///
    /// - Parameters:
    ///   - writes: records are put too, at the end.
    static func measure(
        records: Int, rounds: Int, seconds: Double, writes: Bool, _ environment: RunEnvironment, to folder: String
    ) async throws -> EngineResult {
        let place = try TemporaryFolder(prefix: "kho-bench-engine")
        Stage.hold(place)
        defer { Stage.letGo(place) }
        var environment = environment
        let data = try EngineData(records: records, in: place.path)
        // Rounds of less than a second are a trial, which starts at once.
        let busy = await TargetSession.settle(atMostSeconds: seconds < 1 ? 0 : TargetSession.settleSecondsMax)
        environment.loadBefore = EnvironmentProbe.load
        let beganAt = WallClock.now() / 1_000
        var run = EngineRun(data)
        run.isInterrupted = { Signals.haveCome }
        Signals.hold(Interruption())
        let files = FileMemory.files(below: place.path) { $0.hasSuffix("/data.mdb") }
        // What the system has let go of while the records were made would be read from the disk, page by page, by whoever is measured first.
        var figures = try run.reads(rounds: rounds, seconds: seconds) { _ = FileMemory.restore(files) }
        if writes, !Signals.haveCome { figures += try run.puts(rounds: rounds, seconds: seconds) }
        if !Signals.haveCome { figures += try run.queries(rounds: rounds, seconds: seconds) }
        let done: Int = figures[0].nanoseconds.count
        var result = EngineResult(
            beganAt: beganAt, environment: environment, records: records, recordBytes: data.recordBytes, rounds: done, seconds: seconds,
            appliedPerSecond: data.appliedPerSecond, figures: figures.map { .init(name: $0.name, unit: $0.unit, nanoseconds: $0.nanoseconds) }, aims: [],
            warnings: Warnings.of(environment, busyShare: busy) + (done < 5 ? ["medians of fewer than 5 rounds"] : []))
        if Signals.haveCome { result.warnings.insert("STOPPED: \(Signals.reason)", at: 0) }
        result.aims = aims(of: result)
        try RunFolder.write(result, to: folder)
        try ReportWriter.write(for: folder)
        return result
    }

    /// Of `mdb_get`, for who sees every field, eight of ten, and those of some records; and records examined by a scan.
    private static func aims(of result: EngineResult) -> [Aim] {
        let data = "\(Output.grouped(Double(result.records))) records"
        return result.figures.dropFirst().filter { $0.unit != EngineRun.put }.compactMap { figure in
            // 1,000,000 a second are 100 ms for the first page of 100,000.
            if let least = [EngineRun.searched: 3e6, EngineRun.sorted: 1e6][figure.unit] {
                let names: String = Output.grouped(Double(EngineRun.names(beside: result.records)))
                return Aim(name: "\(figure.name), \(names) records, one thread", atLeast: least, reached: 1e9 / max(1, figure.median), unit: "records/s")
            }
            guard let share = result.share(figure) else {
                return Aim(name: "\(figure.name), \(data), one thread", atLeast: 3_000_000, reached: 1e9 / max(1, figure.median), unit: "records/s")
            }
            return Aim(name: "GET in one process, \(figure.name), \(data), of mdb_get", atLeast: 0.6, reached: share, unit: "×")
        }
    }

    static func show(_ result: EngineResult) {
        Output.say("\(Output.grouped(Double(result.records))) records applied at \(Output.grouped(result.appliedPerSecond))/s in key order, without a log")
        Output.say("medians of \(result.rounds) round\(result.rounds > 1 ? "s" : "") of \(result.seconds) s, one thread")
        for figure in result.figures {
            let range = "\(Int(figure.nanoseconds.min() ?? 0)) – \(Int(figure.nanoseconds.max() ?? 0))"
            Output.say("\(Output.padded(figure.name, 30)) \(Output.padded(String(Int(figure.median.rounded())), 6, right: true)) ns a \(figure.unit) (\(range))")
        }
        for warning in result.warnings { Output.say("warning: \(warning)") }
    }
}
