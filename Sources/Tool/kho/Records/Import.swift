import ArgumentParser
import ClusterAdmin
import Console
import Core
import Glibc
import Imports
import Inference
import KhoClient
import Localization
import Tabular
import Transfer

/// `kho import`
struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import records from a file or a database into a dataset.",
        discussion: """
            The file is an Excel workbook (.xlsx, .xls), CSV or JSON. Its header row must name the key and the fields, \
            by name or by title. New records are added and existing records are updated. Fields that are not in the \
            file keep their values.

            The notation of numbers and dates is detected. An ambiguous file is refused: nothing is written, and the \
            message names the option to add. A record with an invalid value is rejected, and the other records are \
            written.

            With --source, the records are the rows of a table or a query in another database. It must have a column \
            for each field and no other, except for those that --ignore names.

            An import is a transaction: an interrupted one has written all of the file or nothing, so you can repeat it.

            The exit status is 0 if every record was written, and 65 if the file was refused or any record was \
            rejected.

            --help-hidden also lists the options for the file's format and for the connection, such as --context.
            """)

    @Argument(help: "Dataset code.")
    var dataset: String
    @Option(name: .shortAndLong, help: ArgumentHelp("File to import, or - for standard input.", valueName: "file"), completion: .file())
    var file: String?
    @OptionGroup var source: SourceOptions
    @Flag(help: "Show the detected format, the first records, and those that would be rejected. Write nothing.")
    var dryRun = false
    @Flag(help: "Compare the file with the stored records, and show what would change. Write nothing.")
    var diff: Bool = false
    @Flag(help: "Write even over records or values that have changed since the file was exported.")
    var overwrite: Bool = false
    @Option(help: ArgumentHelp("List the rejected records in this CSV file: line, column, rule, message.", valueName: "file"), completion: .file())
    var rejects: String?
    @Flag(help: ArgumentHelp("Repeat an interrupted import. The same as without this flag.", visibility: .hidden))
    var resume = false
    @Option(help: ArgumentHelp("Write this key although its record was erased. Only for the owner; repeatable.", valueName: "key"))
    var readmit: [String] = []
    @Flag(help: "Set the fields that are not in the file to null.")
    var whole = false
    @Flag(help: "Delete the records that are not in the file. Asks for confirmation.")
    var mirror = false
    @Option(
        help: ArgumentHelp(
            "Write only these comma-separated fields, and only where they are null. Add no record.",
            valueName: "names"))
    var fill: String?
    @OptionGroup var reading: ReadingArguments
    @Option(help: ArgumentHelp("File format, if it should not be detected from the content.", visibility: .hidden))
    var format: FileFormat?
    @Option(help: ArgumentHelp("With --mirror: skip the confirmation, but write nothing if more than n records would be deleted.", valueName: "n", visibility: .hidden))
    var removeAtMost: Int?
    @Option(help: ArgumentHelp("Number of records in each batch.", valueName: "n", visibility: .hidden))
    var batch = ImportOptions().batchRecords
    @Option(help: ArgumentHelp("Number of batches in flight at a time.", valueName: "n", visibility: .hidden))
    var concurrency = ImportOptions().concurrency
    @OptionGroup(visibility: .hidden) var transfer: TransferOptions
    @OptionGroup var output: OutputOptions

    /// What messages call the input.
    private var name: String { file ?? SourceOptions.name }

    mutating func validate() throws {
        try source.require(either: file, reading.options, format: format)
        guard fill == nil || file != nil else { throw ValidationError("--fill cannot be combined with --source") }
        guard (1...Limits.batchOperations).contains(batch) else { throw ValidationError("--batch must be from 1 to \(Limits.batchOperations)") }
        guard (1...Limits.sessionAnswers).contains(concurrency) else { throw ValidationError("--concurrency must be from 1 to \(Limits.sessionAnswers)") }
        guard readmit.count <= Limits.readmittedKeys, readmit.allSatisfy({ $0.utf8.count <= Limits.recordKeyBytes }) else {
            throw ValidationError("--readmit takes at most \(Limits.readmittedKeys) keys of \(Limits.recordKeyBytes) bytes")
        }
        guard !mirror || !reading.exact || file != "-" else { throw ValidationError("--mirror with --exact needs a file: the standard input cannot be read twice") }
        guard removeAtMost == nil || mirror else { throw ValidationError("--remove-at-most belongs to --mirror") }
        guard !diff || fill == nil else { throw ValidationError("--diff cannot be combined with --fill") }
        if diff { dryRun = true }
        guard fill == nil || !(whole || mirror) else { throw ValidationError("--fill cannot be combined with --whole or --mirror") }
    }

    func run() async throws {
        // Not opened yet: a pipe would take that for its reader.
        if let file, file != "-", access(file, R_OK) != 0 { throw CommandError.file(FileError(operation: "open", path: file, code: errno)) }
        try transfer.protect(from: rejects, inputs: [file == "-" ? "/dev/stdin" : file, source.passwordFile].compactMap(\.self))
        if dryRun, let rejects, !OutputFile.isInherited(rejects), ImportFiles.isOtherFile(rejects) {
            throw CommandError.usage(
                "\(rejects) is not a list of rejected records, and a dry run does not replace it",
                remedy: "another file name")
        }
        let client = try await transfer.client(toWrite: true)
        defer { client.close() }
        let watch = ImportWatch(dataset: dataset)
        var status = stat()
        let isRepeatable = file.map { $0 != "-" && stat($0, &status) == 0 && status.st_mode & S_IFMT == S_IFREG } ?? true
        for attempt in 1... {
            let dataset = try await described(by: client)
            if attempt == 1, !dryRun { watch.tellOnSignal(aborting: dataset.id, by: client) }
            var options = importOptions
            if file == nil, !dryRun {
                options.begunLoad = try await beginLoad(of: dataset, by: client, options, watch)
                guard options.begunLoad != nil else {
                    throw CommandError.usage(
                        "--source needs a cluster at level 8, and a writer whose duplicates of a unique field are not logged")
                }
            }
            let mayRepeat = isRepeatable && attempt < ImportFailure.attemptsMax
            do {
                if try await load(into: dataset, by: client, &options, watch, mayRepeat: mayRepeat) { return }
            } catch {
                if watch.effect == .none { await options.begunLoad?.abort() }
                throw error
            }
        }
    }

    private var importOptions: ImportOptions {
        var options = ImportOptions()
        (options.batchRecords, options.concurrency, options.timeout) = (batch, concurrency, transfer.timeout.duration)
        (options.isDryRun, options.isWhole, options.isPlan, options.overwrites) = (dryRun, whole, diff, overwrite)
        options.readmitted = readmit.map { KeyText.typed($0) }
        return options
    }

    /// Begins the load before a query or a mirror's scan. Nil if the cluster takes none.
    private func beginLoad(
        of dataset: DatasetDescription, by client: KhoClient, _ options: ImportOptions, _ watch: ImportWatch
    ) async throws(CommandError) -> RunningLoad? {
        let load: RunningLoad?
        do throws(KhoError) { load = try await RunningLoad(of: dataset.id, by: client, options) } catch {
            var failure = interrupted(.client(error), nil, .none)
            failure.details += watch.sentences(isComplete: true)
            throw failure
        }
        watch.note(begun: load)
        return load
    }

    private func input(for dataset: DatasetDescription, by client: KhoClient, in load: RunningLoad?) async throws -> OpenedFile {
        var given = reading.options
        given.format = format
        if let file { return try await .at(file, given, isWhole: whole, dataset, client, needsKeys: mirror || diff) }
        let (hints, whole) = (given, whole)
        let table = try source.read(hints, timeout: transfer.timeout) { columns throws(FileRefusal) in
            try dataset.reading(of: columns, hints, isWhole: whole).unused
        }
        do throws(FileRefusal) {
            let reading = try dataset.reading(of: table.columns, hints, isWhole: whole)
            return try OpenedFile(table, reading, for: dataset, isWhole: whole, in: load)
        } catch { throw CommandError(error, file: name) }
    }

    /// Returns false if the load is outdated, and should begin again.
    private func load(
        into dataset: DatasetDescription, by client: KhoClient, _ options: inout ImportOptions, _ watch: ImportWatch, mayRepeat: Bool
    ) async throws -> Bool {
        let input = try await input(for: dataset, by: client, in: options.begunLoad)
        // --diff shows what would be undone.
        if !(diff || fill != nil) {
            do throws(FileRefusal) {
                try input.requireRecords(in: dataset)
                if !overwrite { try input.requireCurrent(in: dataset) }
            } catch { throw CommandError(error, file: name) }
        }
        input.warnOfSource(for: dataset)
        input.say(isWhole: whole)
        let filling = try await self.filling(input, of: dataset, by: client)
        var rows: any RecordSource = input.records
        if let filling {
            rows = filling
            options.plannedWrite = filling.plannedWrite
        }
        do throws(KhoError) { try input.prepare(&options, for: dataset, isMirror: mirror) } catch {
            throw CommandError(error)
        }
        if mirror, !dryRun, options.begunLoad == nil {
            options.begunLoad = try await beginLoad(of: dataset, by: client, options, watch)
        }
        let removal = !mirror ? nil : try await Mirroring(
            input, dataset, client, file: name, timeout: transfer.timeout.duration, isDryRun: dryRun, removeAtMost: removeAtMost)
        let files = ImportFiles(rejects: rejects, hasKeys: input.isQuery, watch)
        let bar = ImportBar(lines: input.lastLine)
        let importer = Importer(rows, into: dataset, by: client, options, journal: files, tell: bar.update)
        let difference = diff ? ImportDiff(of: dataset, as: output.output) : nil
        importer.takeChanges = { difference?.take($0) }
        let summary: ImportSummary
        do throws(ImportFailure) {
            summary = try await importer.run(mirror: removal?.plan)
        } catch {
            bar.finish()
            if case .client(.node(let refusal)) = error, error.isOutdatedLoad, mayRepeat {
                StandardStreams.note("the import begins again: \(Message.relayed(refusal.detail))")
                return false
            }
            try? files.finish()
            if diff, case .client(let cause) = error { throw CommandError(cause) }
            var failure = interrupted(error, files, watch.effect)
            failure.details += watch.sentences(isComplete: !importer.hasUnknownOutcome)
            throw failure
        }
        if let lastLine = input.lastLine { bar.update(lastLine) }
        bar.finish()
        do throws(CommandError) { try files.finish() } catch {
            var failure = error
            failure.details += watch.sentences(isComplete: true)
            throw failure
        }
        tell(summary.rejects, summary.progress.rejected)
        if let filling, filling.leftEmpty > 0, summary.progress.written == 0 {
            StandardStreams.doubt("the file has no value for the empty fields; is it from before their deletion?")
        } else if let skipped = filling?.skipped, skipped > 0 {
            StandardStreams.note("records of the file that are absent or need no value: \(HumanText.grouped(skipped))")
        }
        let removed = removal?.finish(summary, isDryRun: dryRun)
        if summary.rejects.hasErased {
            StandardStreams.note("remove erased persons from the source; if one is registered anew, add --readmit KEY")
        }
        if summary.duplicates > 0 { tellWayPastDuplicates(dataset) }
        if dryRun { tellUnchecked(dataset) }
        let hasConflicts = input.tellOfVersions(summary, in: dataset, isDryRun: dryRun)
        if let difference {
            if let plan = difference.finish(summary, removal?.plan) { output.print(plan) }
        } else {
            report(summary, dataset, input, removal, removed)
        }
        if summary.progress.rejected > 0 || hasConflicts { throw ExitCode(ExitStatus.badData.rawValue) }
        return true
    }

    private func described(by client: KhoClient) async throws -> DatasetDescription {
        let found = try await client.dataset(named: dataset, remedy: .datasetMayBeNew)
        if !dryRun { try await client.requireWriting(of: found) }
        do throws(KhoError) { return try await client.describeForImport(found.id) } catch { throw CommandError(error) }
    }

    /// Nil without `--fill`.
    private func filling(
        _ input: OpenedFile, of dataset: DatasetDescription, by client: KhoClient
    ) async throws(CommandError) -> FieldFilling? {
        guard let fill else { return nil }
        var fields: [FieldID] = []
        for name in fill.split(separator: ",", omittingEmptySubsequences: false) {
            let field: FieldID
            do throws(CommandError) { field = try dataset.field(named: name.trimmed).id } catch {
                await client.report(error.missingField.map(MissingRight.init(field:)), in: dataset.code)
                var failure = error
                // The nearest name would be another field.
                if failure.status == .badData { failure.remedy = "apply a deleted field again before you fill it" }
                throw failure
            }
            if !fields.contains(field) { fields.append(field) }
        }
        // The extract relies on the dataset of its moment, which may have had one.
        let isPersonal = fields.contains { dataset.schema.field($0)?.sensitivity ?? .public >= .personal }
        guard dataset.summary?.person != nil || !isPersonal || overwrite else {
            throw .badData(
                "the dataset names no person, so a record that is somebody else's now is filled too",
                remedy: "--overwrite, if no key has passed to another person")
        }
        do throws(KhoError) {
            return try await FieldFilling.scan(
                fields, of: dataset, by: client, timeout: transfer.timeout.duration, for: input.records)
        } catch { throw CommandError(error) }
    }

    private func interrupted(_ failure: ImportFailure, _ files: ImportFiles?, _ effect: ImportProgress.Effect) -> CommandError {
        switch failure {
        case let .journal(failure): return files?.failure ?? .file(failure)
        case let .file(refusal):
            var error = CommandError(refusal, file: name)
            guard refusal.line > 0, let file else { return error }
            let again = "then repeat the command"
            error.remedy = file == "-" ? "correct line \(refusal.line) of the input, \(words: again)" : "correct line \(refusal.line) of \(file), \(words: again)"
            return error
        case let .client(cause):
            var error = CommandError(effect == .none && cause == .outcomeUnknown ? .timedOut : cause)
            guard cause.retry == .later || cause == .outcomeUnknown || failure.isOutdatedLoad else { return error }
            error.status = .tryAgain
            if effect != .committed, error.remedy == nil { error.remedy = "repeat the command" }
            return error
        }
    }

    // MARK: Telling

    private static let groupsMax = 10

    /// One line for each column and cause: one mistake is often made in every line.
    private func tell(_ rejects: RejectGroups, _ count: Int) {
        guard count > 0 else { return }
        let what: Message = count == 1 ? "1 record was rejected" : "\(HumanText.grouped(count)) records were rejected"
        StandardStreams.note(self.rejects.map { "\(what); see \($0)" } ?? what)
        for group in rejects.groups.prefix(Self.groupsMax) {
            var line = Message.relayed(group.message)
            if let column = group.column { line = "\(column): \(line)" }
            if group.records > 1 { line = "\(line) (and \(HumanText.grouped(group.records - 1)) more)" }
            if let key = group.firstKey { line = "key \(key): \(line)" }
            StandardStreams.tell("  \(name):\(group.firstLine): \(line)")
        }
        if rejects.groups.count > Self.groupsMax || rejects.others > 0 {
            let rest: Message = self.rejects == nil ? "and other causes; --rejects FILE lists each record" : "and other causes"
            StandardStreams.tell("  \(rest)")
        }
    }

    private func tellWayPastDuplicates(_ dataset: DatasetDescription) {
        StandardStreams.note("""
            if the file is right, have an administrator declare the index without unique, repeat the import, and \
            have it declared as before; kho index list \(dataset.code) shows it
            """)
    }

    /// Only a node knows the other records, the indexes and the agreements.
    private func tellUnchecked(_ dataset: DatasetDescription) {
        if let pause = dataset.pause(of: .write) {
            StandardStreams.doubt(CommandError(pause).message)
        } else if !dataset.actions.contains(.write) {
            StandardStreams.doubt("you have no right to write \(dataset.code): ask its owner for an agreement")
        }
        guard !diff else { return }
        StandardStreams.note("""
            the import may reject more: a dry run cannot check unique values, code lists, every long key, or your \
            rights to each record and field
            """)
    }

    private func report(
        _ summary: ImportSummary, _ dataset: DatasetDescription, _ input: OpenedFile, _ removal: Mirroring?, _ removed: Int?
    ) {
        let progress = summary.progress
        var members: [Document.Member] = [
            .init("dataset", .string(dataset.code)), .init("read", .int(Int64(progress.read))), .init("written", .int(Int64(progress.written))),
            .init("rejected", .int(Int64(progress.rejected))), .init("seconds", .double((summary.milliseconds / 10).rounded() / 100)),
            .init("records_per_second", .int(Int64(summary.recordsPerSecond))), .init("last_index", .int(Int64(progress.index))),
        ]
        if dryRun { members.append(.init("dry_run", true)) }
        if output.output != .table, !input.assumptions.isEmpty {
            members.append(.init("assumed", .array(input.assumptions.map { .string($0.commandLine) })))
        }
        if let removed { members.append(.init("removed", .int(Int64(removed)))) }
        if dryRun, let removal { members.append(.init("surplus", removal.keys)) }
        let first: UInt64 = progress.firstIndex ?? 0
        // Programs may count the columns of CSV.
        let place: Int? = output.output == .csv ? nil : members.firstIndex { $0.name == "last_index" }
        members.insert(.init("first_index", .int(Int64(first))), at: place ?? members.count)
        members.insert(.init("unchanged", .int(Int64(progress.unchanged))), at: output.output == .csv ? members.count : 3)
        if let load = progress.load { members.append(.init("load", .int(Int64(load.rawValue)))) }
        if progress.partlyWritten > 0 { members.append(.init("partly_written", .int(Int64(progress.partlyWritten)))) }
        let omitted = (first == 0 ? ["first_index", "last_index"] : []) + (progress.unchanged == 0 ? ["unchanged"] : [])
        let sample = ImportSample(summary.sample, of: dataset, cleared: input.cleared)
        switch output.output {
        case .table where !summary.sample.isEmpty:
            output.print(sample.report)
            StandardStreams.write("\n")
        case .json, .yaml: if dryRun { members.append(.init("sample", sample.document)) }
        case .table, .csv: break
        }
        self.output.print(Report(schema: "kho.import/1", body: .object(members), omittedInText: Set(omitted)))
    }
}

/// The progress of an import in lines of its file.
final class ImportBar {
    private var progress: Progress
    private var line: Int = 0

    init(lines: Int?) { progress = Progress(ProgressState(title: "import", total: lines, unit: "lines"), on: Terminal.current()) }

    func update(_ line: Int) {
        self.line = line
        progress.update(line)
    }

    func finish() { progress.finish(line) }
}
