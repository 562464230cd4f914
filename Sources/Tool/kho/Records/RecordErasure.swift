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

    private var condition: WriteCondition? { command.condition?.value }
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
        if !command.yes, !command.dryRun { try await confirm(in: dataset, by: client) }
        let output: ReportOutput = try command.answer.open(command.cluster.settings(), isPrivate: true)
        let index: LogIndex?, existed: Bool
        do throws(KhoError) {
            if command.dryRun {
                (index, existed) = (nil, try await exists(in: dataset, by: client))
            } else {
                (index, existed) = try await erase(in: dataset, by: client)
            }
        } catch { throw failure(error, dataset) }
        if !existed, condition == nil { warnOfAbsence(in: dataset) }
        terms.time += Int64(asked.duration(to: .now) / .milliseconds(1))
        if let index { await waitForArchives(toStore: index, of: dataset, &terms, by: client) }
        let answer: ErasureAnswer = .init(
            key: key, of: dataset, caseNumber: context.caseNumber, existed: existed, at: index, terms)
        if existed, !command.dryRun {
            StandardStreams.note("remove the record from your own files too: an import would bring it back")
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

    private func confirm(in dataset: DatasetDescription, by client: KhoClient) async throws(CommandError) {
        // A refused read must not prevent the erasure.
        if Confirmation.isPossible, condition == nil, (try? await exists(in: dataset, by: client)) == false {
            warnOfAbsence(in: dataset)
        }
        try Confirmation.ask(
            "erase record \(key) of \(dataset.code) for good", act: "erasing a record",
            remedy: "--yes to delete it, or --dry-run to see whether it exists", refusal: "nothing was deleted")
    }

    private func warnOfAbsence(in dataset: DatasetDescription) {
        StandardStreams.warn(
            "dataset \(dataset.code) has no record \(key): unless it was deleted earlier, the key may be mistyped")
        StandardStreams.note("if that is a person's number, kho person lists the keys of their records")
    }

    /// Only a condition tells whether the record existed, so without `--if` it tries both.
    private func erase(
        in dataset: DatasetDescription, by client: KhoClient
    ) async throws(KhoError) -> (LogIndex?, Bool) {
        // The third attempt is for a record that was written between the first two.
        var attempts: [WriteCondition] = condition.map { [$0] } ?? [.present, .absent, .present]
        while true {
            let attempt: WriteCondition = attempts.removeFirst()
            do throws(KhoError) {
                let index: LogIndex = try await client.erase(
                    KeyText.typed(key), in: dataset.id, if: attempt, WriteOptions(context: context)
                ).value
                return (index, attempt != .absent)
            } catch {
                guard case .node(let refusal) = error, refusal.code == .conflict, !attempts.isEmpty else { throw error }
            }
        }
    }

    private func deliver(_ answer: ErasureAnswer, to output: ReportOutput) throws(CommandError) {
        do throws(CommandError) {
            try output.write(answer.document, data: answer.report)
            guard answer.causes.isEmpty else {
                throw .checkFailed("the answer is incomplete", details: answer.causes, remedy: answer.remedy)
            }
        } catch {
            var failure: CommandError = error
            if !command.dryRun {
                failure.details.append(
                    condition == nil
                        ? "this key is erased; repeat the command for a new answer"
                        : "this key is erased; repeat the command without --if for a new answer")
            }
            throw failure
        }
    }

    /// Whether there is a record. Throws what the erasure would.
    private func exists(in dataset: DatasetDescription, by client: KhoClient) async throws(KhoError) -> Bool {
        let options: ReadOptions = .init(fields: [], context: context)
        let record: Record? = try await client.get(KeyText.typed(key), from: dataset.id, options).value
        let holding: [WriteCondition?] =
            record.map { [.present, $0.modifiedAt.map(WriteCondition.modifiedAt)] } ?? [.absent]
        if let condition, !holding.contains(condition) { throw .node(WireError(.conflict)) }
        return record != nil
    }

    private func failure(_ error: KhoError, _ dataset: DatasetDescription) -> CommandError {
        guard case .node(let refusal) = error, refusal.code == .conflict, condition == .present else {
            return WritingOptions.told(error, "record \(key) in \(dataset.code)", dataset)
        }
        return CommandError(
            ErrorCode.notFound.rawValue, "dataset \(dataset.code) has no record \(key), and nothing was erased",
            remedy: "check the key; for a record that was deleted earlier, leave out --if")
    }
}
