import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

/// `kho diff`
struct DiffCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff", abstract: "Show how the catalogue differs from files.",
        discussion: """
            A node compares the files with its catalogue and changes nothing. A line begins with + for what kho apply \
            would add, - for what it would delete, ~ for what it would change, and = for what stays as it is, whatever \
            the file says. LOSES DATA marks a change that deletes values of records. SHOWS MORE marks a change that \
            widens access.

            Exit status 2 if anything differs.
            """)
    @OptionGroup var files: ObjectFileOptions
    @Flag(help: "Also list the objects that no file names.")
    var all = false
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let changes = try await files.changes(for: cluster)
        let administration = try cluster.administration()
        var outcome = try await ChangeRun(administration).preview(changes)
        if all { outcome.lines += try await WholeCatalogue(administration).lines(notNamedBy: changes) }
        // Last, or a long table would scroll it away.
        defer { outcome.tellRisks() }
        // Without a difference a timer sends no mail.
        if outcome.differs {
            for text in outcome.warningsBesideLines { StandardStreams.warn(.relayed(text)) }
            for warning in changes.exportWarnings { StandardStreams.warn(warning) }
        }
        if outcome.differs || output.output != .table { output.print(outcome.difference) }
        guard !outcome.differs else { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    }
}
