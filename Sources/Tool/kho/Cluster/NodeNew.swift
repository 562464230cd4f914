import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles

extension NodeCommand {
    /// `kho node new`
    struct New: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create the data directory of a new node.",
            discussion: """
                Run it once on the node's machine, with the node's disk mounted, before khod starts. khod --existing \
                then refuses to start without the directory, so that a disk that is not mounted is not taken for a new \
                node.

                As root, the directory is created for the owner of the directory above it, or for the user kho if that \
                is root's. If the node has its directory already, nothing changes.
                """)
        @Argument(help: "Configuration file of khod (TOML).", completion: .file(extensions: ["toml"]))
        var file = "/etc/kho/khod.toml"
        @OptionGroup var output: OutputOptions

        func run() throws {
            let configuration = try NodeConfiguration.loadForCommand(file)
            let isNew: Bool
            do throws(NodeError) { isNew = try DataDirectory.make(configuration) } catch {
                throw CommandError(
                    error.number, Message(error), remedy: .relayed(error.remedy),
                    status: error.exitCode == 78 ? .configuration : .failure)
            }
            output.print(
                Report(
                    schema: "kho.node.new/1",
                    body: [
                        "name": .string(configuration.name), "role": .string(configuration.role.rawValue),
                        "data": .string(configuration.data), "created": .bool(isNew),
                    ]))
        }
    }
}
