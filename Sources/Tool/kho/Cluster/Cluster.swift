import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Core
import KhoClient
import Localization

/// `kho cluster`
struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Inspect and configure the cluster.", subcommands: [Status.self, Health.self, Verify.self, Configure.self, Restart.self, Upgrade.self, Open.self, FenceOld.self, Unfence.self])

    /// `kho cluster status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the state of every member.",
            discussion: """
                LAST is the last log index, and APPLIED the last applied one. LAG is the number of entries that a node \
                is behind the newest commit. SYNC p99 is the time of a disk sync in the last 30 seconds (99th \
                percentile). DATA is the size of records and log on disk. FULL is the used share of the disk or of \
                map_size, whichever is larger. The level above the table is raised by kho cluster upgrade. Works \
                without a quorum.

                With --watch, a terminal shows requests and errors per second, their p99, and the last events since \
                the command began. Other outputs add READS/S and WRITES/S to the table.
                """)
        @Flag(help: "Refresh every 2 seconds until Ctrl-C.")
        var watch = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            var before: ClusterStatus?
            var view = LiveView()
            while true {
                let (status, terminal) = (try await ClusterStatus.take(administration), Terminal.current())
                try ContextWatch.admit(status.sightings, isChange: false)
                // Homes the cursor and clears what is below, so that a terminal shows one table that changes.
                if watch, terminal.outputIsTerminal { StandardStreams.write("\u{1B}[H\u{1B}[2J") }
                if watch, terminal.outputIsTerminal, output.output == .table {
                    StandardStreams.write(view.screen(status, at: WallClock.now(), on: terminal))
                } else {
                    // The columns stay the same from the first table on.
                    output.print(status.statusReport(since: before ?? (watch ? status : nil)))
                }
                before = status
                guard watch else { return }
                try await Task.sleep(for: .seconds(2))
                CommandClock.restart()
            }
        }
    }

    /// `kho cluster health`
    struct Health: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that the cluster serves clients, can be restored, and logs reads of personal data.",
            discussion: "Exit status 2 if a check fails. With --strict a warning counts too.")
        @Flag(help: "Count warnings as failures, such as an old backup.")
        var strict: Bool = false
        @Flag(help: "On a terminal, also show the checks that pass.")
        var all: Bool = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration).withHolders(administration)
            let checks = status.checks
            let terminal = Terminal.current()
            let isSummarized = terminal.outputIsTerminal && output.output == .table
            if isSummarized {
                StandardStreams.write(status.healthText(of: checks, showsAll: all, on: terminal))
            } else {
                output.print(status.healthReport(of: checks, isStrict: strict))
            }
            let failed = checks.filter { $0.fails(isStrict: strict) }
            guard failed.isEmpty else {
                let details: [Message] = failed.map { "\(Message.word($0.name)): \(Message.word($0.finding))" }
                // The same screen has the findings already.
                throw CommandError.checkFailed(
                    "the cluster is not healthy", details: isSummarized && terminal.errorsAreTerminal ? [] : details,
                    remedy: status.sightings.objection?.remedy ?? "kho cluster status")
            }
        }
    }
}
