import AdminWire
import ClusterAdmin
import Console
import Core
import Inference
import Inquiries
import KhoClient
import Localization

/// `kho delete --erase`. All that the answer needs is asked first, so that no failure of a node comes between the
/// erasure and its answer.
struct RecordErasure {
    /// How long the answer waits for the archives: three times what a sound transport takes.
    private static let archivePatience: Duration = .seconds(30)

    let command: DeleteCommand
    let key: String

    /// A key without a record is probably mistyped, unless `--if absent` says that the record was deleted earlier.
    private var condition: WriteCondition { command.condition?.value ?? .present }
    private var context: RequestContext { command.disclosure.context }

    func run() async throws {
        // An answer is the only list of what was erased, and cannot be made again.
        if let file = command.answer.file, FileAccess.exists(file) {
            var refusal: CommandError = .usage("\(file) already exists", remedy: "another file name")
            refusal.details = ["nothing was deleted"]
            throw refusal
        }
        let client: KhoClient = try await command.cluster.client(toWrite: true)
        defer { client.close() }
        let dataset: DatasetDescription = try await describe(by: client)
        let asked: ContinuousClock.Instant = .now
        var terms: ErasureTerms = try await client.erasureTerms(of: dataset.code, withMembers: true)
        if !command.yes, !command.dryRun {
            try Confirmation.ask(
                "erase record \(key) of \(dataset.code) for good", act: "erasing a record",
                remedy: "--yes to delete it, or --dry-run to see whether it exists", refusal: "nothing was deleted")
        }
        let output: ReportOutput = try command.answer.open(command.cluster.settings(), isPrivate: true)
        var index: LogIndex?
        do throws(KhoError) {
            if command.dryRun {
                try await checkCondition(in: dataset, by: client)
            } else {
                let options: WriteOptions = .init(context: context)
                index = try await client.erase(KeyText.typed(key), in: dataset.id, if: condition, options).value
            }
        } catch { throw failure(error, dataset) }
        let existed: Bool = condition != .absent
        terms.time += Int64(asked.duration(to: .now) / .milliseconds(1))
        if let index { await waitForArchives(toStore: index, of: dataset, &terms, by: client) }
        let answer: ErasureAnswer = .init(
            key: key, of: dataset, caseNumber: context.caseNumber, existed: existed, at: index, terms)
        if existed, !command.dryRun {
            StandardStreams.note(
                terms.digestDays == nil
                    ? "remove the record from your own files too: an import would bring it back"
                    : "remove the record from your own files too: an import would reject its row")
        }
        try deliver(answer, to: output)
    }

    private func describe(by client: KhoClient) async throws(CommandError) -> DatasetDescription {
        do throws(CommandError) { return try await client.dataset(named: command.dataset) } catch {
            var failure: CommandError = error
            if failure.number == ErrorCode.notFound.rawValue {
                failure.details.append("to erase a record of a deleted dataset, first apply the dataset again")
            }
            throw failure
        }
    }

    /// A question that fails is repeated. The answer then names the archives that have not confirmed.
    private func waitForArchives(
        toStore index: LogIndex, of dataset: DatasetDescription, _ terms: inout ErasureTerms, by client: KhoClient
    ) async {
        guard terms.awaitsArchive(of: index) else { return }
        StandardStreams.note("waiting for the archive to store the erasure")
        let deadline: ContinuousClock.Instant = .now + Self.archivePatience
        while terms.awaitsArchive(of: index), .now < deadline {
            try? await Task.sleep(for: .milliseconds(200))
            guard let later = try? await client.erasureTerms(of: dataset.code, withMembers: true) else { continue }
            terms.update(from: later)
        }
    }

    private func deliver(_ answer: ErasureAnswer, to output: ReportOutput) throws(CommandError) {
        var isWritten: Bool = false
        defer {
            if !command.dryRun, !isWritten || !CommandDoubts.completeness.isComplete {
                StandardStreams.note("this key is erased; repeat the command with --if absent for a new answer")
            }
        }
        try output.write(answer.document, data: answer.report)
        isWritten = true
    }

    /// Throws what the erasure would.
    private func checkCondition(in dataset: DatasetDescription, by client: KhoClient) async throws(KhoError) {
        let options: ReadOptions = .init(fields: [], context: context)
        let record: Record? = try await client.get(KeyText.typed(key), from: dataset.id, options).value
        let holding: [WriteCondition?] =
            record.map { [.present, $0.modifiedAt.map(WriteCondition.modifiedAt)] } ?? [.absent]
        guard holding.contains(condition) else { throw .node(WireError(.conflict)) }
    }

    private func failure(_ error: KhoError, _ dataset: DatasetDescription) -> CommandError {
        guard case .node(let refusal) = error, refusal.code == .conflict, condition == .present else {
            return WritingOptions.told(error, "record \(key) in \(dataset.code)", dataset)
        }
        return CommandError(
            ErrorCode.notFound.rawValue, "dataset \(dataset.code) has no record \(key), and nothing was erased",
            details: ["if that is a person's number, kho person lists the keys of their records"],
            remedy: "check the key; for a record that was deleted earlier, add --if absent")
    }
}
