import ArgumentParser
import ClusterAdmin
import Console
import Core
import JSON
import NodeFiles
import Recovery

extension ArchiveCommand {
    /// `kho archive policy`
    struct Policy: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Print the S3 policy that the nodes need for their bucket, as JSON.")
        @Argument(help: "Name of the bucket.")
        var bucket: String

        func run() throws { StandardStreams.write(JSONWriter.indented(try BucketRules.policy(bucket: bucket)) + "\n") }
    }

    /// `kho archive lifecycle`
    struct Lifecycle: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Print the S3 lifecycle rules of the archive's bucket, as JSON.")
        @Argument(
            help: "Configuration files of all nodes that archive into the bucket, and of former ones.",
            completion: .file(extensions: ["toml"]))
        var files: [String]

        func run() throws {
            var nodes: [NodeConfiguration] = []
            for file in files { nodes.append(try NodeConfiguration.loadForCommand(file)) }
            StandardStreams.write(JSONWriter.indented(try BucketRules.lifecycle(of: nodes)) + "\n")
        }
    }
}
