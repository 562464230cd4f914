import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization

extension ClusterCommand {
    /// `kho cluster open`
    struct Open: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Open a cluster that is closed because it may have lost erasures and revocations.",
            discussion: """
                A closed cluster shows no record. It takes erasures, new members and changes that narrow rights. If an \
                archive has what was lost, kho restore or kho node recover repeats that, and opens the cluster.

                Otherwise repeat the erasures and revocations that you know of, and then accept the loss with this \
                command. Whatever you have not repeated is shown again. The audit log names you and the loss.
                """)
        @Flag(help: "Accept that erased records and revoked rights may be back.")
        var acceptLoss: Bool = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration)
            try status.checkOneCluster()
            guard let closed = status.closed else {
                // Members without a leader may not know of a closing yet.
                guard status.leader != nil else {
                    throw CommandError.unreachable(
                        "the cluster has no leader", details: [], remedy: "kho cluster status")
                }
                StandardStreams.note("the cluster is not closed")
                return output.print(Self.report(["accepted": [], "closed": false]))
            }
            guard acceptLoss else { throw closed.error }
            var request = OpenRequest()
            request.through = closed.index
            let answer = try await administration.call(.clusterOpen, request)
            if answer.isClosed {
                StandardStreams.doubt("another loss was found meanwhile, so the cluster stays closed")
            }
            output.print(Self.report(answer.document))
        }

        private static func report(_ answer: Document) -> Report {
            Report(schema: "kho.cluster.open/1", body: answer, words: ["accepted"])
        }
    }
}
