import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

extension ClusterCommand {
    /// `kho cluster restart`
    struct Restart: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Restart nodes one after the other, for instance after an upgrade of their packages.",
            discussion: """
                Query nodes come first and the leader last, after it has handed over. The next node restarts when the \
                previous one answers again and every voter follows the leader. Clients that retry see no error. If \
                there is only one query node, they wait until it is back.

                Every voter must follow the leader, and systemd must run every node that is to restart. Exit status 2 \
                if not, or if a node is not back in time: the nodes after it are then not restarted.

                With --timeout, the whole command ends after that time, and names the nodes that are left.
                """)
        @Argument(help: ArgumentHelp("Member names (default: all members).", valueName: "node"))
        var nodes: [String] = []
        @Option(help: ArgumentHelp("How long a node may take to come back, such as 2m.", valueName: "time"))
        var patience = TimeSpan(milliseconds: 120_000)
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let restart = RollingRestart(
                administration: try cluster.administration(), patience: patience
            ) { StandardStreams.note(.relayed($0)) }
            output.print(
                Report(
                    schema: "kho.cluster.restart/1", body: ["nodes": .array(try await restart.run(nodes))],
                    rows: "nodes",
                    columns: [
                        .init("NAME", "name"), .init("ROLE", "role", .words), .init("FROM", "from"),
                        .init("VERSION", "version"),
                        .init("SECONDS", "seconds"),
                    ]))
        }
    }
}
