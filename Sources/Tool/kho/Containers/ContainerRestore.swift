import Archive
import ArgumentParser
import Console
import Core
import Glibc
import NodeFiles
import Recovery

extension ContainerCommand {
    /// `kho-restore`. With Compose it runs once, with all nodes' volumes. On Kubernetes each pod runs it before its
    /// node, once for each value of `RESTORATION`.
    struct Restore: AsyncParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        /// The configuration of a storage node.
        @Option(help: .private)
        var config: String
        /// With Compose, the folder with the other nodes' volumes, and the one with all archive folders.
        @Option(help: .private)
        var volumes: String
        @Option(help: .private)
        var archives: String
        @Option(help: .private)
        var quietSeconds: UInt64?
        /// Those of `kho node restore`.
        @Argument(parsing: .postTerminator, help: .private)
        var options: [String] = []

        func run() async throws {
            setenv("KHO_IN_DEPLOY", "1", 1)
            let node = try NodeConfiguration.loadForCommand(config)
            let store = try RcloneStore(by: CapturedPrograms())
            let pods = words(of: "RESTORATION").first
            let others = pods == nil ? try otherDirectories() : []
            var restoration = ContainerRestoration(
                from: store, by: try setting("KHO_ARCHIVE_COPY") + "/store",
                into: try DataDirectories([node.data] + others), purpose: ([pods ?? ""] + options).description)
            restoration.quietSeconds = quietSeconds ?? restoration.quietSeconds
            restoration.note = pods
            if let pods { return try await runInPod(restoration, named: pods, of: node, with: store) }
            guard try !restoration.resume(isDryRun: command(for: node).options.dryRun) else { return }
            _ = try await restore(node, by: restoration, archives: archives)
        }

        private func otherDirectories() throws(CommandError) -> [String] {
            do throws(DiskError) {
                return try SystemDisk.shared.names(in: volumes).map { "\(volumes)/\($0)/data" }
            } catch {
                throw .file(FileError(operation: error.operation, path: error.path, code: error.errno))
            }
        }

        private func command(for node: NodeConfiguration) throws(CommandError) -> NodeCommand.Restore {
            let words = ["copy", "--backup-key", node.backupKey ?? "", "--config", config, "--beside"] + options
            do { return try NodeCommand.Restore.parse(words) } catch {
                throw .usage(.relayed(NodeCommand.Restore.message(for: error)), remedy: "kho-restore --help")
            }
        }

        /// False after a dry run.
        private func restore(
            _ node: NodeConfiguration, by restoration: ContainerRestoration, archives: String? = nil
        ) async throws -> Bool {
            var command = try command(for: node)
            return try await restoration.restore(isDryRun: command.options.dryRun, archives: archives) { copy in
                command.sealed.file = copy
                try await command.run()
            }
        }

        private func runInPod(
            _ restoration: ContainerRestoration, named name: String, of node: NodeConfiguration, with store: RcloneStore
        ) async throws {
            let done = DataDirectory.folder(above: node.data) + "/restoration"
            guard (try? FileAccess.text(done)) != name + "\n" else { return }
            let (notes, storage) = (RestorationNotes(of: name, in: store), Members().storage)
            let isFirst = node.name == storage.first
            if try !restoration.resume(isDryRun: false), (try? FileAccess.text(node.data + "/restoration")) != name {
                // The pod's sender has not started, and the outbox may have the old cluster's last erasures.
                if let folder = node.archive?.folder {
                    try ArchiveCommand.Send.empty(ArchiveFolder(folder), into: store)
                }
                if isFirst {
                    try notes.wait(for: Array(storage.dropFirst()))
                    try await restoreOrRefuse(node, by: restoration, notes)
                } else {
                    try notes.announce(node.name)
                    StandardStreams.note("waiting until \(storage.first ?? "") has restored the archive")
                    try notes.wait(for: Array(storage.prefix(1)))
                    try restoration.replaceData()
                }
            }
            if isFirst { try notes.announce(node.name) }
            do throws(FileError) { try FileAccess.replace(done, Array((name + "\n").utf8)) } catch {
                throw CommandError.file(error)
            }
        }

        /// Kubernetes repeats a container that has failed. That helps only while the store or the disk does not answer.
        private func restoreOrRefuse(
            _ node: NodeConfiguration, by restoration: ContainerRestoration, _ notes: RestorationNotes
        ) async throws {
            do {
                guard try await restore(node, by: restoration) else {
                    throw CommandError.configuration("nothing was restored, since this is a dry run")
                }
            } catch let error as CommandError {
                let isDecided = FileAccess.exists(DataDirectory.hold(on: node.data))
                if error.status != .unreachable, error.status != .tryAgain, !isDecided { try? notes.refuse(error) }
                throw error
            }
        }
    }

    /// `kho-setup outcome`, a hook of Helm: waits for the pods' restoration, and fails with the cause of a refusal.
    struct Outcome: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        func run() throws {
            let notes = RestorationNotes(of: try setting("RESTORATION"), in: try RcloneStore(by: CapturedPrograms()))
            try notes.wait(for: Members().storage)
        }
    }
}
