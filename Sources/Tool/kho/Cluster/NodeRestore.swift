import Archive
import ArgumentParser
import ClusterAdmin
import Console
import Core
import NodeFiles
import Records
import Recovery
import Replay

extension NodeCommand {
    /// `kho node restore`
    struct Restore: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Restore a backup or an archive to the first node of a new cluster.",
            discussion: """
                For a cluster that is lost as a whole. Run it on the machine of the new node, as the user that runs \
                khod, before khod starts. Then start khod, add the other nodes with empty data directories (kho member \
                add) and give them votes (kho member promote).

                The new cluster has the backup's records, catalogue and name, but a new id, so nodes of the old \
                cluster cannot join it. Whatever was written after the backup is lost, and agreements that were \
                revoked after it are in force again: review them first.

                The command first asks the backup's members. It refuses to take the place of one while others still \
                run. A trial on a node with another name and address is allowed.

                The directory of an archive is restored to its last entry, or to the moment --at. If the catalogue \
                changed after that moment, no node can join until you have reviewed the rights.
                """)
        @OptionGroup var sealed: SealedFile
        @Option(
            help: ArgumentHelp("Configuration file of the node's khod (TOML).", valueName: "file"),
            completion: .file(extensions: ["toml"]))
        var config: String
        @OptionGroup var moment: MomentOptions
        @Option(
            help: ArgumentHelp(
                "With an archive: directory for a second copy of the data (default: on the node's disk).",
                valueName: "directory"), completion: .directory)
        var scratch: String?
        @OptionGroup var options: NewClusterOptions
        @OptionGroup var output: OutputOptions

        private static let schema = "kho.node.restore/1"

        func run() async throws {
            let configuration = try NodeConfiguration.loadForCommand(config)
            if try moment.isArchive(sealed.file) { return try await ArchiveRestoration(self, configuration).run() }
            let (file, key) = try sealed.open()
            let restore = try told { () throws(RestoreError) in
                // A fault of the node is told before one of the file.
                try DirectoryRestore.cluster(of: configuration)
                return try DirectoryRestore(configuration, StateImage(file, key: key))
            }
            try await ask(restore.former, configuration)
            output.print(
                try carryOut(restore, configuration, WorkBar("restore", total: Int(file.bytes), unit: "bytes")))
            StandardStreams.warn(LaterErasures.unknownToBackup)
            NewClusterOptions.warnOfRights()
            if let folder = configuration.archive?.folder { adviseArchive(folder, of: restore.former.id) }
            if !options.dryRun { NewClusterOptions.adviseBackup(configuration) }
        }

        /// Warns if the node's own folder has pieces of the backup's cluster.
        private func adviseArchive(_ folder: String, of cluster: ClusterID) {
            guard (try? ArchiveFolder(folder).nodes(of: cluster, in: .pieces))?.isEmpty == false else { return }
            StandardStreams.warn(
                """
                \(folder) has an archive of this cluster: restore that directory instead, to keep later writes and \
                revocations
                """)
        }

        /// Throws if the old cluster's members speak against a new one.
        func ask(_ former: FormerCluster, _ configuration: NodeConfiguration) async throws(CommandError) {
            let members = await FormerMembers.ask(former, as: configuration, timeout: options.timeout)
            try options.pass(
                members, members.obstacle(toRestoring: configuration.name, at: configuration.advertise.admin))
        }

        /// Fills the data directory, or in a dry run checks that it could.
        func carryOut(
            _ restore: DirectoryRestore, _ configuration: NodeConfiguration, _ bar: WorkBar
        ) throws(CommandError) -> Report {
            let (former, name) = (restore.former, configuration.name)
            let clock = options.clock(after: former, mayAsk: false, expectsGap: true)
            if !restore.level.logsDisclosures {
                StandardStreams.warn(
                    "this backup is of level \(restore.level.description), which logs no reads of personal data")
                StandardStreams.note("run kho cluster upgrade before you add a query node")
            }
            guard !options.dryRun else {
                try told { () throws(RestoreError) in try restore.check { bar.update(Int($0)) } }
                bar.finish()
                return NewClusterOptions.dryReport(Self.schema, former, node: name)
            }
            let outcome = try told { () throws(RestoreError) in
                try restore.restore(clock: clock) { bar.update(Int($0)) }
            }
            bar.finish()
            let (index, time) = (outcome.founding.position.index, outcome.founding.time)
            let more: [Document.Member] = [
                .init("name", .string(name)), .init("data", .string(configuration.data)),
                .init("level", .int(Int64(restore.level.rawValue))),
                .init("newClusterID", .string(outcome.cluster.description)),
                .init("newIndex", .int(Int64(index.rawValue))),
                .init("newTime", .string(TimestampText.write(time.milliseconds))),
            ]
            let line = NodeCommand.heading(newCluster: outcome.cluster, index, time)
            return outcome.content.report(Self.schema, more, below: line)
        }

        func told<T>(_ body: () throws(RestoreError) -> T) throws(CommandError) -> T {
            do throws(RestoreError) { return try body() } catch {
                throw NodeCommand.failure(error, sealed, check: false)
            }
        }
    }
}
