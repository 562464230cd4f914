import ArgumentParser

/// `kho archive`
struct ArchiveCommand: ParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "archive", abstract: "Read the archive of backups and the log.",
        subcommands: [
            List.self, Writes.self, Verify.self, Logs.self, Policy.self, Lifecycle.self, Send.self, Stored.self,
            Fetch.self, Keep.self,
        ])
}
