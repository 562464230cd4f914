import ArgumentParser
import BenchMeasure
import BenchTargets

/// `kho-bench indexes`
struct IndexesCommand: AsyncParsableCommand, Sendable {
    static let configuration = CommandConfiguration(
        commandName: "indexes",
        abstract: "Indexes: their build beside readers, questions beside PostgreSQL, and writes.",
        discussion: """
            Kho has one storage node and one query node. Without --records, 10,000,000 records are loaded, and a \
            tenth of them into a second cluster. Writes indexes.json.
            """)

    @Option(help: "Rounds.") var rounds = 5
    @OptionGroup var options: MeasureOptions

    func validate() throws {
        guard (1...100).contains(rounds) else { throw ValidationError("--rounds is from 1 to 100, not \(rounds)") }
        guard options.queryNodes == 1 else { throw ValidationError("indexes has one query node: omit --query-nodes") }
    }

    func run() async throws {
        let environment = MeasureOptions.environment()
        let request = options.request(IndexesTrial.readers, environment, ceilings: [:])
        let findings = try await Findings("indexes", environment, folder: options.checkedFolder("indexes"))
        try await Stage.whileSet { try await measure(request, findings) }
        try await findings.conclude()
    }

    @Conductor private func measure(_ request: TargetSession.Request, _ findings: Findings) async throws {
        func session(_ target: any Target, _ records: Int) async throws -> TargetSession {
            try await Stage.session(target, records: records, valueBytes: IndexesTrial.valueBytes, isRegister: true)
        }
        let (records, kho) = (options.records ?? 10_000_000, try IndexesTarget(programs: Places.programs))
        // First, so that a missing server shows before the long load.
        let postgres = try Targets.make("postgres", programs: Places.programs, queryNodes: 1)
        let peer = try await session(postgres, records)
        let trial = IndexesTrial(kho, try await session(kho.target, records), request, rounds: rounds, findings)
        try await trial.build()
        try findings.save()
        let small = try await session(try IndexesTarget(programs: Places.programs).target, records / 10)
        try await trial.questions(beside: peer, small: small)
        try findings.save()
        // Their memory is needed for the second dataset.
        for ended in [peer, small] { Stage.end(ended) }
        try await trial.writes()
        try findings.save()
    }
}
