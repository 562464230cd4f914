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
        commandName: "import", abstract: "Import records from a file into a dataset.",
        discussion: """
            The file is an Excel workbook (.xlsx, .xls), CSV or JSON. Its header row must name the key and the fields, \
            by name or by title. New records are added and existing records are updated. Fields that are not in the \
            file keep their values.

            The notation of numbers and dates is detected. An ambiguous file is refused: nothing is written, and the \
            message names the option to add. A record with an invalid value is rejected, and the other records are \
            written.

            The exit status is 0 if every record was written, and 65 if the file was refused or any record was \
            rejected.

            --help-hidden also lists the options for the file's format and for the connection, such as --context.
            """)

    @Argument(help: "Dataset code.")
    var dataset: String
    @Option(name: .shortAndLong, help: ArgumentHelp("File to import, or - for standard input.", valueName: "file"), completion: .file())
    var file: String
    @Flag(help: "Show the detected format, the first records, and those that would be rejected. Write nothing.")
    var dryRun = false
    @Flag(help: "Compare the file with the stored records, and show what would change. Write nothing.")
    var diff: Bool = false
    @Flag(help: "Write even over records or values that have changed since the file was exported.")
    var overwrite: Bool = false
    @Option(help: ArgumentHelp("List the rejected records in this CSV file: line, column, rule, message.", valueName: "file"), completion: .file())
    var rejects: String?
    @Flag(help: "Resume an interrupted import of this file.")
    var resume = false
    @Flag(help: "With --resume: go on even if records of the earlier lines were changed or deleted since.")
    var keepChanges: Bool = false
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

    mutating func validate() throws {
        guard (1...Limits.batchOperations).contains(batch) else { throw ValidationError("--batch must be from 1 to \(Limits.batchOperations)") }
        guard (1...Limits.sessionAnswers).contains(concurrency) else { throw ValidationError("--concurrency must be from 1 to \(Limits.sessionAnswers)") }
        guard !resume || file != "-" else { throw ValidationError("--resume needs a file: an import of the standard input cannot be continued") }
        guard !mirror || !resume else { throw ValidationError("--mirror compares the whole file: start it again without --resume") }
        guard !mirror || !reading.exact || file != "-" else { throw ValidationError("--mirror with --exact needs a file: the standard input cannot be read twice") }
        guard removeAtMost == nil || mirror else { throw ValidationError("--remove-at-most belongs to --mirror") }
        guard !keepChanges || resume else { throw ValidationError("--keep-changes belongs to --resume") }
        guard !diff || fill == nil && !resume else { throw ValidationError("--diff cannot be combined with --resume or --fill") }
        if diff { dryRun = true }
        guard fill == nil || !(resume || whole || mirror) else {
            throw ValidationError("--fill cannot be combined with --resume, --whole or --mirror")
        }
    }

    func run() async throws {
        // Not opened yet: a pipe would take that for its reader.
        if file != "-", access(file, R_OK) != 0 { throw CommandError.file(FileError(operation: "open", path: file, code: errno)) }
        try transfer.protect(from: rejects, inputs: [file == "-" ? "/dev/stdin" : file])
        if dryRun, let rejects, !OutputFile.isInherited(rejects), ImportFiles.isOtherFile(rejects) {
            throw CommandError.usage(
                "\(rejects) is not a list of rejected records, and a dry run does not replace it",
                remedy: "another file name")
        }
        let client = try await transfer.client(toWrite: true)
        defer { client.close() }
        let dataset = try await described(by: client)
        let fingerprint = FileFingerprint(of: file)
        var state = ImportState(dataset: dataset.code, file: fingerprint ?? .init(size: 0, modified: 0, prefix: 0))
        state.options = reading.options
        state.options.format = format
        state.isWhole = whole
        state.isMirror = mirror
        // A resumption would not know of --fill, and a repetition skips what is filled.
        let statePath = try place(of: &state, isRegular: fingerprint != nil && fill == nil)
        if statePath != nil {
            try state.bind(to: dataset.id, in: try await cluster(of: client))
            if resume { try await checkResumption(state, of: dataset, by: client) }
        }

        let input = try await OpenedFile.at(file, state, dataset, client, needsKeys: mirror || diff)
        // A resumed import has changed records itself, and --diff shows what would be undone.
        if !(resume || diff || fill != nil) {
            do throws(FileRefusal) {
                try input.requireRecords(in: dataset)
                if !overwrite { try input.requireCurrent(in: dataset) }
            } catch { throw CommandError(error, file: file) }
        }
        input.warnOfSource(for: dataset)
        input.say(isWhole: state.isWhole)
        var options = ImportOptions()
        (options.batchRecords, options.concurrency, options.timeout) = (batch, concurrency, transfer.timeout.duration)
        (options.isDryRun, options.isWhole) = (dryRun, state.isWhole)
        let filling = try await self.filling(input, of: dataset, by: client)
        var rows: any RecordSource = input.records
        if let filling {
            rows = filling
            options.plannedWrite = filling.plannedWrite
        }
        options.isPlan = diff
        options.overwrites = overwrite
        do throws(KhoError) { try input.prepare(&options, for: dataset, isMirror: mirror) } catch {
            throw CommandError(error)
        }
        let removal = !mirror ? nil : try await Mirroring(
            input, dataset, client, file: file, timeout: transfer.timeout.duration, isDryRun: dryRun, removeAtMost: removeAtMost)
        let files = try ImportFiles(state, at: statePath, rejects: rejects)
        let bar = ImportBar(lines: input.lastLine, from: state.progress.line)
        let importer = Importer(rows, into: dataset, by: client, from: state.progress, options, journal: files, tell: bar.update)
        let difference = diff ? ImportDiff(of: dataset, as: output.output) : nil
        importer.takeChanges = { difference?.take($0) }
        files.indexes.tellOnSignal(isResumable: statePath != nil && !mirror)
        var summary: ImportSummary
        do throws(ImportFailure) {
            summary = try await importer.run(mirror: removal?.plan)
        } catch {
            bar.finish()
            if diff, case .client(let cause) = error { throw CommandError(cause) }
            var failure = interrupted(error, statePath, files, isKnown: !importer.hasUnknownOutcome)
            if let indexes = files.indexes.sentence(isComplete: !importer.hasUnknownOutcome) {
                failure.details.append(indexes)
            }
            throw failure
        }
        if let lastLine = input.lastLine { bar.update(lastLine) }
        bar.finish()
        if let statePath { unlink(statePath) }
        tell(summary.rejects, summary.progress.rejected)
        if let filling, filling.leftEmpty > 0, summary.progress.written == 0 {
            StandardStreams.doubt("the file has no value for the empty fields; is it from before their deletion?")
        } else if let skipped = filling?.skipped, skipped > 0 {
            StandardStreams.note("records of the file that are absent or need no value: \(HumanText.grouped(skipped))")
        }
        let removed: Int?
        do { removed = try await removal?.finish(&summary, isDryRun: dryRun) } catch var failure as CommandError {
            if let indexes = files.indexes.sentence(isComplete: false) { failure.details.append(indexes) }
            throw failure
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

    // MARK: State

    private func cluster(of client: KhoClient) async throws(CommandError) -> ClusterID {
        do throws(KhoError) { return try await client.identity().clusterID } catch { throw CommandError(error) }
    }

    /// Where the progress is kept, and with `--resume` what it was.
    private func place(of state: inout ImportState, isRegular: Bool) throws(CommandError) -> String? {
        guard isRegular, !dryRun else { return nil }
        let existing = ImportStateLocation.existing(for: file)
        if resume {
            let given = state.options, isWhole = state.isWhole
            state = try ImportState(existing ?? file + ".kho-import", dataset: state.dataset, file: state.file)
            guard given == ReadingHints() || given == state.options, !isWhole || state.isWhole else {
                throw .usage("the interrupted import read the file with other options", remedy: "repeat the command with --resume alone, or without it")
            }
            return existing
        }
        if existing != nil, !mirror {
            StandardStreams.note("an earlier import of this file was interrupted; starting again from line 1 (--resume continues it)")
        }
        let (path, obstacle) = ImportStateLocation.path(for: file)
        if let obstacle {
            StandardStreams.warn("this import cannot be resumed if it is interrupted: \(obstacle)")
        }
        return path
    }

    /// - Parameter isKnown: what became of every batch. The last one of a mirror may have removals.
    private func interrupted(_ failure: ImportFailure, _ statePath: String?, _ files: ImportFiles, isKnown: Bool) -> CommandError {
        var error: CommandError
        switch failure {
        case let .journal(failure): error = files.failure ?? .file(failure)
        case let .file(refusal):
            error = CommandError(refusal, file: file)
            guard refusal.line > 0 else { break }
            // The mended file is another one, so there is nothing to go on with.
            if let statePath { unlink(statePath) }
            error.details.append("the lines before it are done; the lines after it were not read")
            let again = "then repeat the command" + (resume ? " without --resume" : "")
            error.remedy = file == "-" ? "correct line \(refusal.line) of the input, \(words: again)" : "correct line \(refusal.line) of \(file), \(words: again)"
            return error
        case let .client(failure):
            error = CommandError(failure)
            if failure.retry == .later || failure == .outcomeUnknown { error.status = .tryAgain }
        }
        guard !mirror else {
            error.details.append(isKnown ? "the records written so far are kept, and none was removed" : "the records written so far are kept")
            error.remedy = "repeat the command"
            return error
        }
        // A state that is not the newest only has more lines written again.
        guard let statePath, FileAccess.exists(statePath) else {
            error.details.append("the records written so far are kept; repeat the command to import the whole file again")
            return error
        }
        error.details.append("the records written so far are kept, and the progress is saved")
        error.remedy = "kho import \(RepeatedArguments().without(flags: ["--resume"])) --resume"
        return error
    }

    // MARK: Telling

    private static let groupsMax = 10

    /// Refuses if the settled records were undone. Doubts the result if some have changed, or that is unknown.
    private func checkResumption(
        _ state: ImportState, of dataset: DatasetDescription, by client: KhoClient
    ) async throws(CommandError) {
        let isChecked = state.progress.written > 0 && !keepChanges
        var check: ResumptionCheck?
        if isChecked {
            check = try await ResumptionCheck.run(of: file, state, dataset, client, timeout: transfer.timeout.duration)
        }
        if let check, check.changed > 0 {
            let count = HumanText.grouped(check.changed)
            let finding: Message = "records of the earlier lines that were undone, changed or deleted since: \(count)"
            let cost: Message = "an import without --resume writes them again, also over corrections and erasures"
            if check.looksUndone {
                throw .badData(finding, details: [cost], remedy: "--keep-changes to go on and leave them as they are")
            }
            StandardStreams.doubt(finding)
            StandardStreams.note(cost)
        }
        if state.isMirror {
            StandardStreams.doubt("--resume removes no records: repeat the command with --mirror afterwards")
        }
        StandardStreams.note("continuing after line \(HumanText.grouped(state.progress.line))")
        guard isChecked, check == nil else { return }
        StandardStreams.doubt(
            "if the earlier lines' records were undone or deleted since, import again without --resume")
    }

    /// One line for each column and cause: one mistake is often made in every line.
    private func tell(_ rejects: RejectGroups, _ count: Int) {
        guard count > 0 else { return }
        let what: Message = count == 1 ? "1 record was rejected" : "\(HumanText.grouped(count)) records were rejected"
        StandardStreams.note(self.rejects.map { "\(what); see \($0)" } ?? what)
        for group in rejects.groups.prefix(Self.groupsMax) {
            var line = Message.relayed(group.message)
            if let column = group.column { line = "\(column): \(line)" }
            if group.records > 1 { line = "\(line) (and \(HumanText.grouped(group.records - 1)) more)" }
            StandardStreams.tell("  \(file):\(group.firstLine): \(line)")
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
    private var line: Int
    private let start: Int

    init(lines: Int?, from start: Int) {
        self.start = start
        line = start
        progress = Progress(ProgressState(title: "import", total: lines.map { max(0, $0 - start) }, unit: "lines"), on: Terminal.current())
    }

    func update(_ line: Int) {
        self.line = line
        progress.update(line - start)
    }

    func finish() { progress.finish(line - start) }
}
