import ArgumentParser
import ClusterAdmin
import Console
import Core
import Glibc
import Inference
import Localization
import Standalone
import Tabular
import Transfer

/// `kho dataset infer FILE`
struct DatasetInfer: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "infer", abstract: "Propose a dataset that fits a file, or a table of a database.",
        discussion: """
            Prints a file for kho apply. Its comments say what to check. The kho import command that fits is written \
            to standard error. No node is asked.

            --help-hidden also lists the options for the file's format, which are those of kho import.
            """)

    @Argument(help: "File to read, or - for standard input.", completion: .file())
    var file: String?
    @OptionGroup var source: SourceOptions
    @Option(help: "Dataset code. Default: from the name of the file or the table.")
    var code: String?
    @Option(help: ArgumentHelp("Agency that owns the dataset. Default: the one of kho start.", valueName: "agency"))
    var owner: String?
    @Option(help: ArgumentHelp("Column of the key, or several with commas between them.", valueName: "columns"))
    var keyColumns: String?
    @OptionGroup var reading: ReadingArguments
    @Option(help: ArgumentHelp("File format, if it should not be detected from the content.", visibility: .hidden))
    var format: FileFormat?
    @Option(
        help: ArgumentHelp(
            "Abort after this time without progress, such as 10s or 2m.", valueName: "time", visibility: .hidden))
    var timeout: TimeSpan = TimeSpan(milliseconds: 60_000)

    /// What messages call the input.
    private var name: String { file ?? SourceOptions.name }

    mutating func validate() throws {
        try source.require(either: file, reading.options, format: format)
        guard !reading.exact else { throw ValidationError("--exact turns detection off: leave it out") }
        for (name, text) in [("code", code), ("owner", owner)] {
            guard let text else { continue }
            guard (1...Limits.nameBytes).contains(text.utf8.count),
                text.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-_.".utf8.contains($0) })
            else {
                throw ValidationError("--\(name): a code has lower-case letters a–z, digits, '-', '_' and '.' only")
            }
        }
    }

    func run() throws {
        var options = reading.options
        options.format = format
        if let keyColumns { options.keyColumns = keyColumns.split(separator: ",").map(String.init) }
        let table = file == nil ? try source.read(options, timeout: timeout) { _ in [] } : nil
        var proposal: DatasetProposal
        do throws(FileRefusal) {
            proposal =
                if let table { try DatasetProposal(table, options) } else { try DatasetProposal(input(), options) }
        } catch { throw CommandError(error, file: name) }
        let tableName = source.table?.split(separator: ".").last?.filter { !"\"`[]".contains($0) }
        let named = DatasetProposal.codeAndName(ofFile: file ?? tableName ?? "")
        let code = code ?? named.code
        let note: Message? = owner == nil ? "The agency that kho start registers. --owner chooses another." : nil
        StandardStreams.write(
            proposal.yaml(
                code: code, name: file == "-" || source.query != nil ? code : named.name,
                owner: owner ?? FirstAgency.code, ownerNote: note))
        tell(proposal)
        let owners = (try? ContextCommand.load()).map { OwnerContexts(in: $0) }
        if let owners, !owners.others.isEmpty {
            let others = owners.others.joined(separator: ", ")
            if let chosen = owners.chosen {
                StandardStreams.note("\(chosen) is for the current cluster; the contexts for others are: \(others)")
            } else {
                StandardStreams.warn(
                    "add --context with the owner's context for the dataset's cluster, perhaps: \(others)")
            }
        }
        StandardStreams.note(
            "records found: \(HumanText.grouped(proposal.records)); apply the dataset, then import them with:")
        // The dataset's `keyFrom` says that.
        if table != nil { proposal.options.keyColumns = [] }
        StandardStreams.writeError(asItIs: "  " + command(code, proposal.options, context: owners?.chosen) + "\n")
    }

    private func input() throws(FileRefusal) -> InputFile {
        file == "-" ? try InputFile(copying: STDIN_FILENO, name: "standard input") : try InputFile(path: name)
    }

    /// Says what the import will leave out.
    private func tell(_ proposal: DatasetProposal) {
        for warning in proposal.warnings { StandardStreams.warn(.relayed(warning)) }
        for doubt in proposal.doubts { StandardStreams.warn("the import will read \(Message.relayed(doubt))") }
        if keyColumns != nil, proposal.rejected.contains(where: { $0.rule == .duplicateKey }) {
            StandardStreams.warn(
                "the key is not unique: add a column of codes, or choose other columns with --key-columns")
        }
        guard !proposal.rejected.isEmpty else { return }
        StandardStreams.warn("the import will reject these lines and end with status 65:")
        for cause in proposal.rejected {
            var line = Message.relayed(cause.message)
            if let column = cause.column, cause.rule != .missingKey { line = "\(column): \(line)" }
            let more = cause.count - cause.lines.count
            if more > 0 { line = "\(line) (and \(HumanText.grouped(more)) more)" }
            StandardStreams.tell("  \(name):\(cause.lines.map(String.init).joined(separator: ",")): \(line)")
        }
    }

    private func command(_ code: String, _ options: ReadingHints, context: String?) -> String {
        let context = context.map { ["--context", $0] } ?? []
        let rows = file.map { ["-f", $0.hasPrefix("-") && $0 != "-" ? "./" + $0 : $0] } ?? source.arguments
        return (["kho", "import", code] + rows + options.arguments + context)
            .map { Message("\(shell: $0)").description }.joined(separator: " ")
    }
}
