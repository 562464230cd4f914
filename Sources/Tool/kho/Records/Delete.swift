import ArgumentParser
import ClusterAdmin
import Console
import Inference
import KhoClient
import Localization
import Transfer

/// `kho delete`
struct DeleteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Delete a record, or all records of a dataset.",
        discussion: """
            Asks for confirmation; without a terminal, --yes is needed. Deleting a record that does not exist succeeds.

            --erase is for the dataset's owner. A key without a record is an error, unless --if absent says that \
            its record was deleted earlier. It prints an answer for the person: what remains where, and until \
            which day. --file and --language apply to that answer.

            --all deletes every record that you may see, batch by batch; the owner of the dataset sees all of them. After a \
            failure, repeat the command: it deletes the rest. A record that is written meanwhile may stay.

            With --all, --timeout bounds each batch, not the whole command.
            """)
    @Argument(help: "Dataset code.") var dataset: String
    @Argument(help: "Record key.") var key: String?
    @Flag(help: "Delete all records of the dataset.") var all = false
    @Flag(help: "Erase the record: no restoration of the archive and no undo brings it back.") var erase: Bool = false
    @Option(
        name: .customLong("if"),
        help: ArgumentHelp(
            "Delete only if the record is absent, present, or at index:N (modifiedAt) or version:N of kho get -o json.",
            valueName: "condition"))
    var condition: ConditionArgument?
    @Flag(help: "Skip the confirmation.") var yes = false
    @Flag(help: "Show whether there is a record that you may see, or with --all how many; delete nothing.")
    var dryRun = false
    @OptionGroup var disclosure: DisclosureOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var answer: ReportOptions

    private var output: OutputOptions { answer.output }

    mutating func validate() throws {
        guard all || key != nil else {
            throw ValidationError("Missing expected argument '<key>', or --all for every record")
        }
        guard !all || key == nil else { throw ValidationError("--all deletes every record: give no key with it") }
        guard !all || condition == nil else { throw ValidationError("--if is for one record, not for --all") }
        guard !all || !erase else { throw ValidationError("--erase is for one record, not for --all") }
        guard erase || answer.file == nil && answer.language == nil else {
            throw ValidationError("--file and --language need --erase")
        }
    }

    func run() async throws {
        guard let key else { return try await clear() }
        if erase { return try await RecordErasure(command: self, key: key).run() }
        if dryRun { return try await preview(key) }
        if !yes {
            // Refused before somebody is asked, or told to add --yes.
            let client = try await cluster.client(toWrite: true)
            defer { client.close() }
            _ = try await writable(client)
            try Confirmation.ask(
                "delete record \(key) of \(dataset)", act: "deleting a record",
                remedy: "--yes to delete it, or --dry-run to see whether it exists", refusal: "nothing was deleted")
        }
        try await WritingOptions.write(
            .delete, FieldArguments(), key, of: dataset, if: condition, disclosure, cluster, output)
    }

    private func preview(_ key: String) async throws {
        let client = try await cluster.client(toWrite: true)
        defer { client.close() }
        let dataset = try await writable(client)
        let record: Record?
        do throws(KhoError) {
            record = try await client.get(
                KeyText.typed(key), from: dataset.id, ReadOptions(fields: [], context: disclosure.context)
            )
            .value
        } catch {
            throw CommandError(error)
        }
        output.print(
            Report(
                schema: "kho.delete/1",
                body: [
                    "dataset": .string(dataset.code), "key": .string(key), "would_remove": .bool(record != nil),
                    "dry_run": true,
                ]))
    }

    private func clear() async throws {
        let client = try await cluster.client(toWrite: true)
        defer { client.close() }
        let dataset = try await writable(client)
        // A script without --yes fails whatever the dataset holds.
        if !yes, !dryRun, !Confirmation.isPossible { try confirm(records: nil) }
        let clearing = DatasetClearing(client: client, dataset: dataset, context: disclosure.context)
        let records = try await clearing.count()
        if dryRun { return output.print(report(dataset, records)) }
        if !yes, records > 0 { try confirm(records: records) }
        var progress = Progress(
            ProgressState(title: "delete", total: records, unit: "records"), on: Terminal.current())
        let (deleted, failure) = await clearing.run { progress.update($0) }
        if records > 0 { progress.finish(deleted) }
        if var failure {
            let done: Message = "\(HumanText.grouped(deleted)) record\(words: deleted == 1 ? " is" : "s are") deleted"
            failure.details.append("\(done); repeat the command to delete the rest")
            throw failure
        }
        output.print(report(dataset, deleted))
    }

    /// The dataset, if the caller may delete in it. A dry run or a question is refused where the deletion would be.
    private func writable(_ client: KhoClient) async throws(CommandError) -> DatasetDescription {
        let found = try await client.dataset(named: dataset, context: disclosure.context)
        try await client.requireWriting(of: found, context: disclosure.context)
        return found
    }

    private func confirm(records: Int?) throws(CommandError) {
        let count: Message = records.map { "all \(HumanText.grouped($0)) records" } ?? "all records"
        try Confirmation.ask(
            "delete \(count) of \(dataset)", act: "deleting all records",
            remedy: "--yes to delete them, or --dry-run to count them", refusal: "nothing was deleted")
    }

    private func report(_ dataset: DatasetDescription, _ records: Int) -> Report {
        Report(
            schema: "kho.delete.all/1",
            body: ["dataset": .string(dataset.code), "records": .int(Int64(records)), "dry_run": .bool(dryRun)])
    }
}
