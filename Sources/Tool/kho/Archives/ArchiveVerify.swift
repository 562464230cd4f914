import Archive
import ArgumentParser
import Backup
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
import Recovery
import Replay
import Reports

extension ArchiveCommand {
    /// `kho archive verify`
    struct Verify: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Run the drill: check that the archive can be restored.",
            discussion: """
                Restores the verified backup before the newest, and replays the log to its end. Compares the nodes' \
                digests, the newest backup, and the disclosure logs with their marks. Exit status 2 if a file is \
                missing or changed, or if nothing was compared.

                Only --local detects a transport that discards files, and counts for kho cluster health.

                It reads every piece, but with --local only the recent days and one older day once a far copy \
                has passed.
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
        /// Where the store cannot be mounted: the drill copies what it reads to a folder in the directory.
        @Flag(help: .private)
        var copying: Bool = false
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
            archive.key.path = archive.key.path ?? node?.backupKey
            let copier = copying ? StoreCopy(of: try RcloneStore(by: CapturedPrograms())) : nil
            let directory = copying ? directory.map { $0 + "/drill.part" } : directory
            defer { if copying, let directory { FileAccess.removeTree(directory) } }
            if let directory { try copier?.outline(in: directory) }
            let place = try archive.place(directory ?? node?.archive?.folder)
            let key: BackupKey = try NodeCommand.SealedFile.key(at: place.key)
            var own: LocalDrill?
            if let node, let settings = node.archive {
                guard archive.choice.clusterID == nil else { throw CommandError.usage("--local takes no --cluster-id") }
                own = try LocalDrill(node: node.name, settings, copy: place.folder, key: key)
                own?.config = config
                archive.choice.clusterID = own?.stored.cluster.description
            }
            let drill: ArchiveDrill = try pass(place.folder, archive, key: key, own: own, node: node, copier: copier)
            try own?.note(drill)
            var report: Report = drill.report(seconds: Int(MonotonicTime.now().milliseconds(since: began) / 1_000) + 1)
            report.completeness = Completeness(drill.unchecked)
            output.print(report)
        }

        /// Only a drill of all days can fail: one that has skipped some is repeated.
        private func pass(
            _ path: String, _ archive: ArchiveOptions, key: BackupKey, own: LocalDrill?, node: NodeConfiguration?,
            copier: StoreCopy?
        ) throws(CommandError) -> ArchiveDrill {
            let ends: NotedEnds = NotedEnds(in: path)
            var days: DrillDays = .all
            if let own, !acceptLoss { days = try own.days() }
            var folder: ArchiveScratch?
            var warnings: [Message] = []
            defer {
                folder?.remove()
                for warning in warnings { StandardStreams.warn(warning) }
            }
            while true {
                var isPremature: Bool = false
                try copier?.fill(path, skipping: days.skippedFolders, keptIn: node?.archive?.folder ?? path)
                do throws(CommandError) {
                    try own?.checkPieces(on: days)
                    let inventory = try Self.inventory(of: path, key: key, days: days)
                    var drill: ArchiveDrill = .init(
                        try archive.cluster(in: inventory).present, of: inventory, key: key, ends: ends, local: own,
                        acceptsLosses: acceptLoss, days: days)
                    let place: ArchiveScratch
                    if let made = folder { place = made } else { place = try makeScratch(for: inventory, node: node) }
                    folder = place
                    defer {
                        warnings = drill.warnings.abridged
                        isPremature = drill.isPremature
                    }
                    try drill.run(in: place.path)
                    return drill
                } catch {
                    // Also before a repetition: if that has no result, the next drill must not pass by another day.
                    if error.status == .checkFailed, !isPremature { own?.noteFailure() }
                    guard error.status == .checkFailed, !days.skippedFolders.isEmpty else { throw error }
                    StandardStreams.note("the drill has found a fault, and is repeated with all days")
                    days = .all
                    warnings = []
                }
            }
        }

        private static func inventory(
            of path: String, key: BackupKey, days: DrillDays
        ) throws(CommandError) -> ArchiveInventory {
            do throws(ReplayError) {
                return try ArchiveInventory(folder: path, key: key, skipping: days.skippedFolders)
            } catch {
                if case .damaged(let fault, _) = error, fault.isUnanswered {
                    throw CommandError.unanswered(path, details: [fault.sentence])
                }
                var failure: CommandError = CommandError(error)
                if case .empty = error { failure = .checkFailed(failure.message, remedy: failure.remedy) }
                throw failure
            }
        }

        private func makeScratch(
            for inventory: ArchiveInventory, node: NodeConfiguration?
        ) throws(CommandError) -> ArchiveScratch {
            guard let node else { return try scratch.make(for: inventory.clusters) }
            return try ArchiveScratch(ScratchPlace(scratch.scratch, of: node))
        }
    }
}
