import Console
import Core
import Glibc
import Imports
import Inference
import KhoClient
import Localization
import Tabular

extension OpenedFile {
    /// Opens the file that `kho import` was given; `-` is the standard input.
    package static func at(
        _ path: String, _ hints: ReadingHints, isWhole: Bool, _ dataset: DatasetDescription, _ client: KhoClient,
        needsKeys: Bool
    ) async throws(CommandError) -> OpenedFile {
        do throws(FileRefusal) {
            if path == "-", hints.isExact {
                guard let format = hints.format else { throw .formatUnknown(path) }
                let text = TextBlocks(stream: STDIN_FILENO, name: "standard input")
                return try OpenedFile(exact: text, format, hints, for: dataset, isWhole: isWhole)
            }
            return try await OpenedFile(
                try file(path), hints, for: dataset, isWhole: isWhole, needsKeys: needsKeys
            ) {
                try? await client.describe(code: $0)
            } codeDigits: {
                await CodeDigits(of: dataset, by: client)
            }
        } catch {
            await client.report(error.unknownField.map(MissingRight.init(field:)), in: dataset.code)
            throw CommandError(error, file: path)
        }
    }

    /// Tells a person how the file is read, if that is not as an own export.
    package func say(isWhole: Bool) {
        if !assumptions.isEmpty {
            StandardStreams.note(
                "the file is read as follows: \(assumptions.map(\.commandLine).joined(separator: ", "))")
        }
        if !isQuery, let missing = missingFields(isWhole: isWhole) { StandardStreams.note(.relayed(missing)) }
        if let shortenedLine {
            StandardStreams.warn("texts lose the white space or =\"…\" around them, first in line \(shortenedLine)")
            StandardStreams.note("a file of kho node extract or kho export needs --exact to stay unchanged")
        }
    }

    /// Warns of a workbook that was downloaded from another dataset, or whose versions cannot be compared.
    package func warnOfSource(for dataset: DatasetDescription) {
        if let source, source != dataset.code {
            StandardStreams.warn("the workbook was exported from dataset \(source), not from \(dataset.code)")
        } else if let column = records.versionColumn, dataset.versionKey(of: column) == nil {
            StandardStreams.warn(
                "the workbook was downloaded with other rights or from an older release, so each row that differs is a conflict"
            )
        }
    }

    /// Tells what the versions of the file have meant for its import. Returns whether there are conflicts.
    package func tellOfVersions(_ summary: ImportSummary, in dataset: DatasetDescription, isDryRun: Bool) -> Bool {
        let plan = summary.plan
        let hasVersions: Bool = versions(of: dataset) != nil
        if hasVersions, plan.count(.new) > 0 {
            let count = HumanText.grouped(plan.count(.new))
            StandardStreams.note("rows without a version are new records, also if these were deleted before: \(count)")
            for key in plan.newKeys { StandardStreams.writeError(asItIs: "  \(HumanText.escaped(key))\n") }
            let more = plan.count(.new) - plan.newKeys.count
            if more > 0 { StandardStreams.tell("  \(Message("and \(HumanText.grouped(more)) more"))") }
        }
        let progress = summary.progress
        if hasVersions, !isDryRun, progress.written + progress.partlyWritten > progress.unchanged {
            StandardStreams.note("download the workbook again for further edits: this one cannot take an edit back")
        } else if !isDryRun, let advice = adviceOnUneditedRows(in: dataset) {
            StandardStreams.note(.relayed(advice.commandLine))
        }
        guard plan.count(.conflict, .gone) > 0 || summary.rejects.hasConflicts else { return false }
        if let column = records.versionColumn, dataset.versionKey(of: column) == nil {
            StandardStreams.note("--diff shows the rows that differ; to write them, remove the column of versions")
            return true
        }
        StandardStreams.note("edited rows conflict with later changes: --diff shows them, and --overwrite writes them")
        StandardStreams.note("a deleted record returns only if you clear the version of its row")
        return true
    }

    /// What becomes of the fields that the file does not name.
    private func missingFields(isWhole: Bool) -> String? {
        func fields(_ count: Int) -> String { count == 1 ? "1 field is" : "\(count) fields are" }
        guard cleared.isEmpty else {
            return "\(fields(cleared.count)) not in the file and will be cleared in records that exist"
        }
        // With --whole only write-only fields are kept, and no option clears those.
        guard !kept.isEmpty, !isWhole else { return nil }
        return
            "\(fields(kept.count)) not in the file and will stay unchanged in records that exist (--whole clears them)"
    }

    /// A regular file, or a copy of what a pipe gives.
    private static func file(_ path: String) throws(FileRefusal) -> InputFile {
        var status = stat()
        if path != "-", stat(path, &status) != 0 || status.st_mode & S_IFMT == S_IFREG {
            return try InputFile(path: path)
        }
        let begun = MonotonicTime.now()
        var isTold = false
        let (stream, name) = path == "-" ? (STDIN_FILENO, "standard input") : (open(path, O_RDONLY | O_CLOEXEC), path)
        guard stream >= 0 else { return try InputFile(path: path) }
        defer { if path != "-" { close(stream) } }
        return try InputFile(copying: stream, name: name) { _ in
            guard !isTold, MonotonicTime.now().milliseconds(since: begun) > 10_000 else { return }
            isTold = true
            StandardStreams.note("\(name) is read to its end before anything is sent (--exact sends at once)")
        }
    }
}

extension CommandError {
    /// The error for a file that cannot be imported, with its line and column.
    package init(_ refusal: FileRefusal, file: String) {
        if let cause = refusal.cause {
            self = .file(cause)
            return
        }
        let mending: Message? =
            refusal.line > 0 ? "correct line \(refusal.line) of \(file), then repeat the command" : nil
        self = .badData(.relayed(refusal.message), remedy: refusal.remedy.map { .relayed($0.commandLine) } ?? mending)
        details = refusal.newFields.map { .verbatim($0.yamlLine) }
        place = refusal.line > 0 ? "\(file):\(refusal.line)" : file
        object = refusal.column.map(Message.verbatim)
        if refusal.line > 0 { line = refusal.line }
    }
}
