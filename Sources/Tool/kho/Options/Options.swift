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

    /// Prints the answer with every doubt that has arisen, so a command knows its doubts before it prints.
    func print(_ report: Report) {
        var report: Report = report
        let whole: Completeness = CommandResult.add(report.completeness ?? Completeness())
        if report.completeness != nil || !whole.isComplete { report.completeness = whole }
        let lines: String = output == .table ? whole.lines(on: .current()) : ""
        guard output == .csv else { return StandardStreams.write(report.rendered(output, on: .current()) + lines) }
        var csv = CSVOutput(on: Terminal.current(), isForSpreadsheet: bom)
        StandardStreams.write(report.csv(by: &csv))
        CSVOutput.warn(ofFormulas: csv.formulas)
    }
}

/// How to reach the cluster; what is not given comes from the environment, the context or /etc/kho/kho.toml.
struct ReachOptions: ParsableArguments {
    @Option(help: ConnectionHelp.endpoints)
    var endpoints: String?
    @Option(help: ConnectionHelp.adminEndpoints)
    var adminEndpoints: String?
    @OptionGroup var identity: CertificateOptions
    @OptionGroup var former: FormerKeyOption

    var cert: String? { identity.cert }
    var key: String? { identity.certKey ?? former.key }
    var ca: String? { identity.ca }

    func validate() throws { try former.check(against: identity.certKey, of: "--cert-key") }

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
        var settings = try current(reach.reach, contextName: context.context)
        // `kho context show` names the option as it was typed.
        if reach.key != nil { settings.key?.source = reach.identity.certKey == nil ? "--key" : "--cert-key" }
        return settings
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
        // Last, or a long table would scroll it away.
        defer { outcome.tellUncompared() }
        guard output == .table else { return self.print(isDryRun ? outcome.planned : outcome.applied) }
        let colours = Terminal.current().coloursOutput
        StandardStreams.write(isDryRun ? outcome.plannedText(colours: colours) : outcome.appliedText(colours: colours))
    }
}
