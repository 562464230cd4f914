import ArgumentParser
import BenchReport
import BenchTargets

/// `kho-bench calibrate`
struct CalibrateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "calibrate", abstract: "Measures the generator against a server that knows nothing.",
        discussion: """
            The null server answers every GET over KHO/1 and TLS with the same record. It stands on epoll and OpenSSL, as the generator does; the target \
            null-nio is the same on swift-nio and NIOSSL, and shows what those cost. A run of kho that reaches more than 70 % of what is found here in the \
            same shape, by the same program on the same machine, says "bound by the generator" from then on. compare does this for shapes that have no \
            ceiling yet. Writes comparison.json and a folder for each run.
            """)

    @Option(help: "Shapes, with commas.") var shapes = "1x1,16x16,64x1,64x16,64x64"
    @Option(help: "Rounds in turns; the medians are kept.") var rounds = 3
    @OptionGroup var options: MeasureOptions
    @OptionGroup var placement: PlacementOptions

    func validate() throws {
        guard (1...100).contains(rounds) else { throw ValidationError("--rounds is from 1 to 100, not \(rounds)") }
        guard shapes.contains(where: { $0 != "," }) else { throw ValidationError("--shapes needs a shape, such as 64x16") }
    }

    func run() async throws {
        let shapes = try shapes.split(separator: ",").map { try LoadShape(String($0)) }
        let environment = try placement.apply(to: MeasureOptions.environment(startsKho: false))
        try await Stage.whileSet {
            var calibration = options.calibration(environment)
            var runs = ComparedRuns(of: environment, rounds: rounds, folder: try options.checkedFolder("calibration"))
            func request(_ shape: LoadShape) -> TargetSession.Request {
                var request: TargetSession.Request = options.request(shape, environment, ceilings: [:])
                request.isKeptOnSignal = true
                return request
            }
            try await calibration.measure(shapes, rounds: rounds, request) { found in
                let line = ComparisonPlan.Line(target: "null", workload: found.result.workload.name, shape: found.shape)
                try runs.add(found.result, found.histograms, line, round: found.round)
            }
            try ReportWriter.write(for: runs.folder)
            Output.say("written to \(runs.folder); read \(runs.folder)/report.html")
        }
    }
}

/// `kho-bench null-server`, which the targets null and null-nio start.
struct NullServerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "null-server", abstract: "Answers every request with the same bytes.", shouldDisplay: false)

    @Option var port: Int
    @Option var cert: String
    @Option var key: String
    @Option var ca: String
    /// On swift-nio and NIOSSL.
    @Flag var nio = false

    func validate() throws {
        guard (0...65_535).contains(port) else { throw ValidationError("--port is from 0 to 65535, not \(port)") }
    }

    func run() async throws {
        if nio {
            try await NIONullServer.serve(port: port, certificate: cert, key: key, authority: ca)
        } else {
            try await NullServer(port: port, certificate: cert, key: key, authority: ca).serve()
        }
    }
}
