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
        _ path: String, _ state: ImportState, _ dataset: DatasetDescription, _ client: KhoClient, needsKeys: Bool
    ) async throws(CommandError) -> OpenedFile {
        do throws(FileRefusal) {
            if path == "-", state.options.isExact {
                guard let format = state.options.format else { throw .formatUnknown(path) }
                let text = TextBlocks(stream: STDIN_FILENO, name: "standard input")
                return try OpenedFile(exact: text, format, state.options, for: dataset, isWhole: state.isWhole)
            }
            return try await OpenedFile(
                try file(path), state.options, for: dataset, isWhole: state.isWhole, needsKeys: needsKeys
            ) {
                state.progress.line > 0 ? CodeDigits() : await CodeDigits(of: dataset, by: client)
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
        if let missing = missingFields(isWhole: isWhole) { StandardStreams.note(.relayed(missing)) }
        if let shortenedLine {
            StandardStreams.warn("texts lose the white space or =\"…\" around them, first in line \(shortenedLine)")
            StandardStreams.note("a file of kho node extract or kho export needs --exact to stay unchanged")
        }
    }

    /// Warns of a workbook that was downloaded from another dataset, or with other rights.
    package func warnOfSource(for dataset: DatasetDescription) {
        if let source, source != dataset.code {
            StandardStreams.warn("the workbook was exported from dataset \(source), not from \(dataset.code)")
        } else if let column = records.versionColumn, column.keyTag != dataset.versionKey?.tag {
            StandardStreams.warn(
                "the workbook was downloaded with other rights, so each row that differs is a conflict")
        } else if records.versionColumn == nil, let exportTime, dataset.summary?.figures?.changedAt ?? 0 >= exportTime {
            StandardStreams.warn(
                """
                records were changed or deleted after this workbook was exported, and it may undo that: --diff shows \
                what it changes
                """)
        }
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
            StandardStreams.note("\(name) is read to its end before anything is written (--exact writes at once)")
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
        place = refusal.line > 0 ? "\(file):\(refusal.line)" : file
        object = refusal.column.map(Message.verbatim)
        if refusal.line > 0 { line = refusal.line }
    }
}
