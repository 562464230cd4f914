import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization

extension ClusterCommand {
    /// `kho cluster fence`
    struct FenceOld: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "fence", abstract: "Stop an old cluster that this one has replaced.",
            discussion: """
                The members of this cluster call the old nodes, which stop serving and keep their data. Adding the \
                first query node to a new cluster does the same, so you need this command only if kho names it.

                The old cluster must know you as an administrator.
                """)
        @Argument(help: "Id of the old cluster.")
        var id: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let old = try Fencing.id(id)
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration)
            let names = try await Fencing(administration).fence(old, by: status)
            output.print(
                Report(
                    schema: "kho.cluster.fence/1",
                    body: [
                        "clusterID": .string(old.description), "successor": .string(status.clusterID),
                        "members": .array(names.map { .string($0) }),
                    ]))
        }
    }

    /// `kho cluster unfence`
    struct Unfence: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Let a fenced cluster serve again.",
            discussion: """
                Give the addresses of the fenced cluster. It lacks all writes, revocations and erasures of the cluster \
                that fenced it. Stop that cluster first, since nothing merges the two.
                """)
        @Flag(help: "Skip the confirmation.")
        var yes: Bool = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration).warningOfOtherClusters()
            if let successor = status.successorsOfFences.first?.clusterID {
                StandardStreams.warn("this cluster lacks all writes, revocations and erasures of cluster \(successor)")
                if !yes {
                    try Confirmation.ask(
                        "let cluster \(status.clusterID) serve again", act: "lifting a fence", remedy: "--yes",
                        refusal: "nothing was changed")
                }
                try await Fencing(administration).lift(in: status)
            } else {
                StandardStreams.note("no node of cluster \(status.clusterID) that answers is fenced")
            }
            output.print(
                Report(
                    schema: "kho.cluster.unfence/1",
                    body: [
                        "clusterID": .string(status.clusterID),
                        "members": .array(status.fencedNodes.map { .string($0.name) }),
                    ]))
        }
    }
}
