import Console
import Core
import Files
import Glibc
import Imports
import KhoClient

/// The records of the file that an import was given, and what was assumed of it.
struct ImportInput {
    let records: FileRecords
    let assumptions: [OptionText]
    /// Nil if the file is read only once.
    let keys: KeyHashes?
    let lastLine: Int?
    /// What to say of fields that the file does not name.
    private let missing: String?

    init(_ path: String, _ state: ImportState, _ dataset: DatasetDescription, _ client: KhoClient)
        async throws(CommandError)
    {
        let names = ColumnNames(dataset)
        // Who cannot ask which records there are writes whole ones.
        let requiresAll = state.isWhole || !dataset.knowsItsRecords
        do throws(FileRefusal) {
            guard !state.options.isExact else {
                let format = try Self.format(state.options.format, path)
                (assumptions, keys, lastLine, missing) = ([], nil, nil, nil)
                records = try FileRecords.exact(
                    try Self.blocks(path), format, names: names, normalises: state.options.normalises,
                    requiresAll: requiresAll)
                return
            }
            let file = try Self.file(path)
            let digits = state.progress.line > 0 ? CodeDigits() : await CodeDigits(of: dataset, by: client)
            let surveyed = try SurveyedFile(file, names: names, state.options, codeDigits: digits)
            assumptions = surveyed.assumptions
            keys = surveyed.keys
            lastLine = surveyed.lastLine
            records = try surveyed.records(requiresAll: requiresAll)
            missing = Self.sentence(on: surveyed.missing, dataset, isWhole: state.isWhole)
        } catch { throw CommandError(error, file: path) }
    }

    /// Tells a person how the file is read, if that is not as an own export.
    func say() {
        if !assumptions.isEmpty {
            StandardStreams.note("read with \(assumptions.map(\.commandLine).joined(separator: ", "))")
        }
        if let missing { StandardStreams.note(.relayed(missing)) }
    }

    private static func sentence(on missing: [FieldDefinition], _ dataset: DatasetDescription, isWhole: Bool) -> String?
    {
        guard !missing.isEmpty else { return nil }
        let fields = missing.count == 1 ? "1 field is" : "\(missing.count) fields are"
        guard !isWhole, dataset.knowsItsRecords else {
            return "\(fields) not in the file and will be cleared in records that exist"
        }
        return "\(fields) not in the file and will stay as they are in records that exist (--whole clears them)"
    }

    // MARK: Opening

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

    private static func blocks(_ path: String) throws(FileRefusal) -> TextBlocks {
        path == "-" ? TextBlocks(stream: STDIN_FILENO, name: "standard input") : TextBlocks(try file(path))
    }

    private static func format(_ given: FileFormat?, _ path: String) throws(FileRefusal) -> FileFormat {
        if let given { return given }
        switch TransferFormat.guessed(path) {
        case .csv?: return .csv
        case .jsonl?: return .json
        case nil:
            throw FileRefusal(
                "the name \(path) does not show the file's format", remedy: "--format csv or --format jsonl")
        }
    }
}

extension CommandError {
    init(_ refusal: FileRefusal, file: String) {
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
