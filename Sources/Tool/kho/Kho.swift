import ArgumentParser
import Configuration
import Console
import Core
import Glibc
import Standalone

/// The command-line tool.
struct Kho: ParsableCommand {
    static var configuration: CommandConfiguration {
        // The named command alone: looking through all of them takes the parser half of the time of a whole `kho get`.
        let named = words.first.flatMap { word in all.first { $0.name.utf8.elementsEqual(word.utf8) } }
        return CommandConfiguration(
            commandName: "kho",
            abstract: "Work with Kho, the shared data repository.",
            discussion: closingNotes,
            version: "kho \(Version.current)",
            subcommands: named.map { [$0.command] } ?? [],
            groupedSubcommands: named == nil ? groups.map { group in CommandGroup(name: group.title, subcommands: group.commands.map(\.command)) } : [])
    }

    /// The discussion, which `kho --help` shows last, after the commands.
    static let closingNotes: String = """
        For the examples of all commands: kho help examples
        For the commands for single nodes, members and the archive: kho help expert
        \(HelpLayout.connectionHint)

        Results are written to the standard output, messages to the standard error.
        Exit status: 0 success, 1 failure, 2 a check failed or the result is incomplete, 64 wrong usage, 65 wrong data, \
        69 no node or no quorum answers, 70 internal error, 75 try again, 77 permission denied, 78 wrong configuration.

        kho help KHO-2003 explains an error by its number. Texts are in Vietnamese with KHO_LANG=vi or a Vietnamese locale, in English with KHO_LANG=en.

        To complete commands with the Tab key in bash:
        kho --generate-completion-script bash | sudo tee /etc/bash_completion.d/kho
        """

    typealias Named = (name: String, command: any ParsableCommand.Type)

    /// Every command, grouped by who needs it.
    static let groups: [(title: String, commands: [Named])] = [
        ("Basic", [
            ("status", ClusterCommand.Status.self), ("start", StartCommand.self), ("stop", StopCommand.self),
            ("context", ContextCommand.self), ("demo", DemoCommand.self), ("version", VersionCommand.self),
        ]),
        ("Clerks'", [
            ("catalogue", CatalogueCommand.self), ("get", GetCommand.self), ("scan", ScanCommand.self),
            ("count", CountCommand.self), ("match", MatchCommand.self), ("import", ImportCommand.self),
            ("export", ExportCommand.self), ("put", PutCommand.self), ("update", UpdateCommand.self),
            ("delete", DeleteCommand.self), ("watch", WatchCommand.self), ("person", PersonCommand.self),
        ]),
        ("Stewards'", [
            ("agreement", AgreementCommand.self), ("dataset", DatasetCommand.self), ("report", ReportCommand.self),
        ]),
        ("Administrators'", [
            ("apply", ApplyCommand.self), ("diff", DiffCommand.self), ("agency", AgencyCommand.self),
            ("principal", PrincipalCommand.self), ("group", GroupCommand.self), ("issuer", IssuerCommand.self), ("token", TokenCommand.self),
            ("rules", RulesCommand.self), ("index", IndexCommand.self), ("access", AccessCommand.self),
        ]),
        ("Operators'", [
            ("deploy", DeployCommand.self), ("restore", RestoreCommand.self), ("cluster", ClusterCommand.self),
            ("cert", CertCommand.self), ("requests", RequestsCommand.self),
        ]),
        (ExpertHelp.title, [
            ("init", InitCommand.self), ("member", MemberCommand.self), ("node", NodeCommand.self),
            ("config", ConfigCommand.self), ("archive", ArchiveCommand.self),
        ]),
        ("Auditors'", [("disclosure", DisclosureCommand.self), ("audit", AuditCommand.self)]),
    ]

    /// The command line behind the program's name, as the parser takes it.
    static let words = CommonOptions.moved(ProgramArguments.words)

    static let all = groups.flatMap(\.commands)
}

@main
enum Main {
    static func main() async {
        CoreDumps.configure()
        configureSignals()
        do {
            try Tether.becomeProgram()
            let topic = HelpLayout.connectionPage(for: Kho.words) ?? HelpExamples.page(for: Kho.words)
                ?? ExpertHelp.page(for: Kho.words)
            if let page = try topic ?? ErrorHelp.page(for: Kho.words) { return StandardStreams.write(page) }
            var command = try Kho.parseAsRoot(Kho.words)
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
            if !CommandDoubts.completeness.isComplete { throw ExitCode(ExitStatus.checkFailed.rawValue) }
        } catch {
            Ending.end(with: error)
        }
    }

    private static func configureSignals() {
        // A parent's SIG_IGN is inherited. The kernel would then discard the status of each child.
        signal(SIGCHLD, SIG_DFL)
        // The first process of a container gets only the signals that it handles. A command may replace the handler.
        guard getpid() == 1 else { return }
        for number in [SIGINT, SIGTERM] { signal(number) { _exit(128 + $0) } }
    }
}
