import ClusterAdmin
import Console
import Core
import Localization
import Recovery
import Replay

/// The newest runs of writes to a dataset, from which a person chooses the one to undo.
package struct RunChoice {
    /// As many as fit a screen.
    private static let runsMax: Int = 20

    /// Oldest first. The first has the number 1.
    private let runs: [WriteRuns.Run]
    /// The number of earlier runs that are left out.
    private let earlier: Int

    /// - Parameter writer: `AGENCY/SYSTEM`; nil for every writer.
    init(_ runs: WriteRuns, by writer: String?) {
        let all = runs.all.filter { writer == nil || $0.principal == writer }
        self.runs = Array(all.suffix(Self.runsMax))
        earlier = max(0, all.count - Self.runsMax)
    }

    /// Lists the runs of the last 24 hours on the standard error, and asks for one. Throws `CommandError`.
    package static func ask(
        of code: String, by writer: String?, cluster id: ClusterID, in inventory: ArchiveInventory, scratch: String
    ) async throws -> (period: WritePeriod, writer: String) {
        let day = try WritePeriod(since: "24h", until: nil)
        let listed = try day.cluster(in: inventory, id: id)
        let (cluster, isBehind) = try await LiveArchive.settled(listed, in: inventory.folder, for: day)
        let period = day.widened(in: cluster)
        let search = try WriteSearch(cluster, dataset: code, period: period, in: scratch, isBehind: isBehind)
        for omission in search.omissions { StandardStreams.doubt(omission) }
        let choice = RunChoice(search.runs, by: writer)
        guard !choice.runs.isEmpty else {
            throw CommandError.checkFailed("the last 24 hours have no write to undo in \(code)", remedy: sinceAdvice)
        }
        StandardStreams.writeError(asItIs: choice.report.rendered(.table))
        if choice.earlier > 0 {
            let count = HumanText.grouped(choice.earlier)
            StandardStreams.note("earlier runs that only kho archive writes lists: \(count)")
        }
        StandardStreams.prompt("type the number of the run to undo:")
        let answer = readLine() ?? ""
        CommandClock.restart()
        guard let chosen = choice.run(numbered: answer) else {
            throw CommandError(8009, "no run has this number; nothing was written", remedy: sinceAdvice)
        }
        return chosen
    }

    /// The way to a period that is not listed.
    package static var sinceAdvice: Message { "--since and --until with log indexes from kho archive writes" }

    /// The run's period, and its writer: others may have written in between. Nil if no run has the number.
    func run(numbered answer: String) -> (period: WritePeriod, writer: String)? {
        guard let number = Int(answer.trimmed), number >= 1, number <= runs.count else { return nil }
        let run = runs[number - 1]
        return (WritePeriod(since: .index(run.first.index), until: .index(run.last.index)), run.principal)
    }

    private var report: Report {
        let rows: [Document] = runs.enumerated().map { offset, run in
            let number: Document.Member = .init("number", .int(Int64(offset + 1)))
            return .object([number] + (WriteSearch.row(of: run).members ?? []))
        }
        let number: Table.Column = .init("NUMBER", "number")
        return Report(
            schema: "kho.archive.writes/1", body: ["runs": .array(rows)], rows: "runs",
            columns: [number] + WriteSearch.columns)
    }
}
