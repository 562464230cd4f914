import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Recovery
import Reports
import Tabular
import Transfer

extension OutputFormat: ExpressibleByArgument {}
extension DayCount: ExpressibleByArgument {}
extension CSVDialect.Separator: ExpressibleByArgument {}

/// `-o`, of every command that answers something.
struct OutputOptions: ParsableArguments {
    @Option(name: [.customShort("o"), .customLong("output")], help: "Output format.")
    var output: OutputFormat = .table
    @Flag(help: "Write CSV for a spreadsheet: add a byte order mark, and escape formulas.")
    var bom: Bool = false

    func validate() throws {
        guard !bom || output == .csv else { throw ValidationError("--bom is for CSV: add -o csv") }
    }

    func print(_ report: Report) { print(report, as: CSVDialect(hasByteOrderMark: bom, isReport: true)) }

    /// Prints the answer with every doubt that has arisen, so a command knows its doubts before it prints.
    func print(_ report: Report, as dialect: CSVDialect) {
        var report: Report = report
        let whole: Completeness = CommandDoubts.add(report.completeness ?? Completeness())
        if report.completeness != nil || !whole.isComplete { report.completeness = whole }
        let lines: String = output == .table ? whole.lines(on: .current()) : ""
        guard output == .csv else { return StandardStreams.write(report.rendered(output, on: .current()) + lines) }
        StandardStreams.write(report.csv(by: CSVOutput(on: Terminal.current(), dialect)))
    }
}

/// `--exact`, of the commands that write records.
struct ExactTextOption: ParsableArguments {
    @Flag(help: "Write CSV without an apostrophe before texts that a spreadsheet could run.")
    var exact: Bool = false

    /// Throws if the other options ask for a file for a spreadsheet.
    func dialect(bom: Bool, separator: CSVDialect.Separator = .comma) throws(CommandError) -> CSVDialect {
        let dialect = CSVDialect(separator: separator, hasByteOrderMark: bom, isExact: exact)
        guard exact, dialect.isForSpreadsheet else { return dialect }
        throw .usage("--exact cannot be combined with --bom or --separator")
    }
}

/// How to reach the cluster; what is not given comes from the environment, the context or /etc/kho/kho.toml.
struct ReachOptions: ParsableArguments {
    @Option(help: ConnectionHelp.endpoints)
    var endpoints: String?
    @Option(help: ConnectionHelp.adminEndpoints)
    var adminEndpoints: String?
    @OptionGroup var identity: CertificateOptions

    var cert: String? { identity.cert }
    var key: String? { identity.certKey }
    var ca: String? { identity.ca }

    var reach: Reach {
        Reach(endpoints: Self.split(endpoints), adminEndpoints: Self.split(adminEndpoints), certificate: cert, key: key, ca: ca)
    }

    static func split(_ text: String?) -> [String]? { text.map { $0.split(separator: ",").map(String.init) } }
}

/// The context to use.
struct ContextOptions: ParsableArguments {
    @Option(help: ConnectionHelp.context)
    var context: String?
}

extension Settings {
    /// What holds for this command.
    static func current(_ reach: ReachOptions, _ context: ContextOptions) throws(CommandError) -> Settings {
        try current(reach.reach, contextName: context.context)
    }
}

extension ExportFormat: ExpressibleByArgument {
    /// `json` too, as other commands call it; an array of everything would have no use for a file that an import reads
    /// line by line.
    package init?(argument: String) { self.init(rawValue: argument == "json" ? "jsonl" : argument) }
}

extension OutputOptions {
    /// Prints what changes did, or would do.
    func print(_ outcome: ChangeOutcome, isDryRun: Bool = false) {
        for text in isDryRun ? outcome.warningsBesideLines : outcome.warnings { StandardStreams.warn(.relayed(text)) }
        guard output == .table else { return self.print(isDryRun ? outcome.planned : outcome.applied) }
        let colours = Terminal.current().coloursOutput
        StandardStreams.write(isDryRun ? outcome.plannedText(colours: colours) : outcome.appliedText(colours: colours))
    }
}
