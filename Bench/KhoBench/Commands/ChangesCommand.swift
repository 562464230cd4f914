import ArgumentParser
import BenchMeasure
import BenchTargets
import Core

/// `kho-bench changes`
struct ChangesCommand: AsyncParsableCommand, Sendable {
    enum Part: String, CaseIterable {
        case latency, readers, writes
        case catchUp = "catch-up"
    }

    static let configuration = CommandConfiguration(
        commandName: "changes", abstract: "The feed of changes: how soon consumers hear, and what it costs others.",
        discussion: """
            Each part has a cluster of its own. Without --records, catch-up loads 10,000,000 records and the others \
            100,000. Writes changes.json.
            """)

    @Option(help: "Parts, with commas.") var parts = Part.allCases.map(\.rawValue).joined(separator: ",")
    @Option(help: "Requests that wait.") var waiting = Limits.waitingWatches
    @Flag(help: "No two waiting requests have the same rights and fields.") var distinct = false
    @Option(help: "Changes to catch up with.") var changes = 1_000
    @Option(help: "The load of the readers: 16x16, open-10000.") var shape = "16x16"
    @Option(help: "Rounds; catch-up has at most 3, and each run of latency is as long as all.") var rounds = 6
    @OptionGroup var options: MeasureOptions

    func validate() throws {
        _ = try chosenParts()
        guard (1...Limits.waitingWatches).contains(waiting) else {
            throw ValidationError("--waiting is from 1 to \(Limits.waitingWatches), not \(waiting)")
        }
        guard (1...min(100_000, options.records ?? .max)).contains(changes) else {
            throw ValidationError("--changes is from 1 to 100000 and at most --records, not \(changes)")
        }
        guard (1...100).contains(rounds) else { throw ValidationError("--rounds is from 1 to 100, not \(rounds)") }
        guard options.queryNodes == 1 else { throw ValidationError("changes has one query node: omit --query-nodes") }
    }

    private func chosenParts() throws -> [Part] {
        try parts.split(separator: ",", omittingEmptySubsequences: false).map { name in
            guard let part = Part(rawValue: String(name)) else {
                let names = Part.allCases.map(\.rawValue).joined(separator: ", ")
                throw ValidationError("--parts takes \(names), not \"\(name)\"")
            }
            return part
        }
    }

    func run() async throws {
        let environment = MeasureOptions.environment()
        let request = options.request(try LoadShape(shape), environment, ceilings: [:])
        let findings = try await Findings("changes", environment, folder: options.checkedFolder("changes"))
        for part in try chosenParts() {
            try await Stage.whileSet { try await measure(part, request, findings) }
            try await findings.save()
        }
        try await findings.conclude()
    }

    @Conductor private func measure(_ part: Part, _ request: TargetSession.Request, _ findings: Findings) async throws {
        let kho = try ChangesTarget(programs: Places.programs)
        let (records, valueBytes) = part == .catchUp ? (10_000_000, 168) : (100_000, 400)
        let session = try await Stage.session(kho.target, records: options.records ?? records, valueBytes: valueBytes)
        let trial = ChangesTrial(kho, session, request, rounds: rounds, findings: findings)
        switch part {
        case .latency: try await trial.latency(waiting: waiting, areDistinct: distinct)
        case .readers: try await trial.readers(waiting: waiting, areDistinct: distinct)
        case .writes: try await trial.writes()
        case .catchUp: try await trial.catchUp(changes: changes)
        }
    }
}
