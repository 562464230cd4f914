import Archive
import ArgumentParser
import Backup
import ClusterAdmin
import Console
import Core
import NodeFiles
import Recovery
import Replay

extension ArchiveCommand {
    /// `kho archive verify`
    struct Verify: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Run the drill: check that the archive can be restored.",
            discussion: """
                Restores the verified backup before the newest, and replays the log to its end. Compares the nodes' \
                digests, the newest backup, and the disclosure logs with their marks. Exit status 2 if a file is \
                missing or changed, or if nothing was compared.

                It reads every piece. Only --local detects a transport that discards files, and counts for kho cluster health.
                """)
        @Argument(help: "Directory of the archive.", completion: .directory)
        var directory: String?
        @Flag(help: "Also require every file that this machine's node counts as stored, and report the result to it.")
        var local: Bool = false
        @Flag(help: "With --local, accept the missing and changed files that the newest verified backup does not need.")
        var acceptLoss: Bool = false
        @Option(
            help: ArgumentHelp("With --local, configuration file of the node.", valueName: "file"),
            completion: .file(extensions: ["toml"]))
        var config: String = "/etc/kho/khod.toml"
        @OptionGroup var archive: ArchiveOptions
        @OptionGroup var scratch: ScratchOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let began: MonotonicTime = .now()
            guard local || !acceptLoss else { throw CommandError.usage("--accept-loss needs --local") }
            let node: NodeConfiguration? = local ? try NodeConfiguration.loadForCommand(config) : nil
            guard node == nil || node?.archive != nil else {
                throw CommandError.configuration(
                    "\(config) has no table [archive]", remedy: "kho archive verify --help")
            }
            var archive: ArchiveOptions = archive
            archive.key.backupKey = archive.key.path ?? node?.backupKey
            let place = try archive.place(directory ?? node?.archive?.folder)
            let key: BackupKey = try NodeCommand.SealedFile.key(at: place.key)
            var own: LocalDrill?
            if let node, let settings = node.archive {
                guard archive.choice.clusterID == nil else { throw CommandError.usage("--local takes no --cluster-id") }
                own = try LocalDrill(node: node.name, settings, copy: place.folder, key: key)
                archive.choice.clusterID = own?.stored.cluster.description
            }
            do throws(CommandError) {
                let drill: ArchiveDrill = try pass(place.folder, archive, key: key, own: own, node: node)
                try own?.note(drill)
                output.print(drill.report(seconds: Int(MonotonicTime.now().milliseconds(since: began) / 1_000) + 1))
            } catch {
                if error.status == .checkFailed { own?.noteFailure() }
                throw error
            }
        }

        private func pass(
            _ path: String, _ archive: ArchiveOptions, key: BackupKey, own: LocalDrill?, node: NodeConfiguration?
        ) throws(CommandError) -> ArchiveDrill {
            let ends: NotedEnds = NotedEnds(in: path)
            try own?.checkPieces()
            let inventory: ArchiveInventory
            do throws(ReplayError) { inventory = try ArchiveInventory(folder: path, key: key) } catch {
                if case .damaged(let fault, _) = error, fault.isUnanswered {
                    throw CommandError.unanswered(path, details: [fault.sentence])
                }
                var failure: CommandError = CommandError(error)
                if case .empty = error { failure = .checkFailed(failure.message, remedy: failure.remedy) }
                throw failure
            }
            var drill: ArchiveDrill = .init(
                try archive.cluster(in: inventory), of: inventory, key: key, ends: ends, local: own,
                acceptsLosses: acceptLoss)
            let folder: ArchiveScratch =
                if let node {
                    try ArchiveScratch(ScratchPlace(scratch.scratch, of: node))
                } else {
                    try scratch.make(for: inventory.clusters)
                }
            defer {
                folder.remove()
                for warning in drill.uncheckedEnds + drill.warnings.abridged { StandardStreams.warn(warning) }
            }
            try drill.run(in: folder.path)
            return drill
        }
    }
}
