import ArgumentParser
import Console
import Deploy

/// `kho deploy`
struct DeployCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "deploy", abstract: "Install, change or upgrade a cluster by its file.",
        discussion: """
            Begin with kho deploy --example > cluster.toml. The command checks the machines by ssh, prints its plan, \
            and asks. It deletes no data. After an interruption, repeat it.

            It creates the directory secrets beside the file. Keep two copies elsewhere.
            """)

    @OptionGroup var file: ClusterFileOption
    @Flag(help: "Print an example of the file.")
    var example: Bool = false
    @Flag(help: "Print the plan, and change nothing. Exit status 2 if there is one.")
    var dryRun: Bool = false
    @Flag(help: "Skip the confirmation.")
    var yes: Bool = false
    @Option(help: ArgumentHelp("Member that may be removed without typing its name. Repeatable.", valueName: "name"))
    var remove: [String] = []
    @Option(
        help: ArgumentHelp(
            "Replace and revoke the certificate of a node, or of bus, public, stewards or http. Repeatable.",
            valueName: "name"))
    var revoke: [String] = []
    @Flag(help: "Also raise the cluster's level, which ends the way back to the earlier release.")
    var finishUpgrade: Bool = false
    @Option(
        help: ArgumentHelp("Call no machine, and write a bundle for each into this directory.", valueName: "directory"),
        completion: .directory)
    var write: String?

    func validate() throws {
        guard write == nil || revoke.isEmpty else {
            throw ValidationError("--revoke needs the machines, unlike --write")
        }
        guard write == nil || !(dryRun || finishUpgrade) else {
            throw ValidationError("--write takes neither --dry-run nor --finish-upgrade")
        }
    }

    func run() async throws {
        if example { return StandardStreams.write(ExampleFile.text()) }
        let deployment = Deployment(path: file.file)
        if let write { return try await deployment.write(to: write) }
        try await deployment.run(
            isDryRun: dryRun, yes: yes, removals: remove, revocations: revoke, finishesUpgrade: finishUpgrade)
    }
}

/// `--file` of `kho deploy` and `kho restore`.
struct ClusterFileOption: ParsableArguments {
    @Option(
        name: [.customShort("f"), .long], help: ArgumentHelp("The cluster's file.", valueName: "file"),
        completion: .file(extensions: ["toml"]))
    var file: String = Deployment.usualPath
}
