import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

extension ClusterCommand {
    /// `kho cluster configure`
    struct Configure: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change settings of the whole cluster.",
            discussion: """
                --read-mode is how a query node makes sure that a read is up to date. read-index, the default: the leader and a majority of the voters confirm every \
                read. lease: the query node reads on its own while it holds a lease; reads are faster, but a write can wait 0.8 s for a query node that hangs.

                Leases need clocks whose speeds differ by at most 1 % and that go on while a machine is paused. A virtual machine whose clock stops while it is \
                paused or migrated can return stale data.
                """)
        /// How queries are answered.
        enum ReadMode: String, ExpressibleByArgument, CaseIterable {
            case readIndex = "read-index"
            case lease
        }
        @Option(help: "How query nodes confirm reads.")
        var readMode: ReadMode
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let reply = try await cluster.administration().reply(
                .clusterConfigure, ConfigureRequest(readMode: readMode.rawValue), atLeast: .seconds(15))
            output.print(Report(schema: "kho.cluster.configure/1", body: reply.document))
        }
    }
}
