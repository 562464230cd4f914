import ArgumentParser
import Deploy

/// `kho restore`
struct RestoreCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "restore", abstract: "Restore a cluster that is lost, or must go back in time.",
        discussion: """
            Needs the file of kho deploy, and the directory secrets beside it. It begins a new cluster with the newest \
            data of a storage node or of the archive, and adds the other nodes. Later erasures and revocations stay.

            The old data directories are moved aside. After an interruption, repeat the command.
            """)

    @OptionGroup var file: ClusterFileOption
    @Option(help: ArgumentHelp("Site that is to serve (default: the active one).", valueName: "name"))
    var site: String?
    @OptionGroup var moment: MomentOptions
    @Option(help: ArgumentHelp("Name of the cluster; skips the confirmation.", valueName: "name"))
    var cluster: String?
    @Flag(help: "Show where each source ends, and change nothing.")
    var dryRun: Bool = false
    @Flag(help: "Go on despite failed checks, old members that answer, and gaps in the archive.")
    var force: Bool = false
    @Flag(help: "Rehearse on spare machines: never write to the archive, even if the old cluster is down.")
    var trial: Bool = false

    func run() async throws {
        var restoration = Restoration(path: file.file)
        restoration.site = site
        restoration.moment = moment.at
        restoration.clusterID = moment.choice.clusterID
        restoration.ignored = moment.ignored.ignoreErasuresOf
        restoration.confirmation = cluster
        restoration.isDryRun = dryRun
        restoration.force = force
        restoration.isTrial = trial
        try await restoration.run()
    }
}
