import ArgumentParser
import Backup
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
                cluster cannot join it. Whatever was written after the backup is lost.

                Later erasures and withdrawals of rights are repeated, as far as an archive knows them: the one of the \
                configuration or of --archive, and the files beside the backup. Without one, or after a gap that \
                --force passes, the new cluster is closed until kho cluster open --accept-loss.

                The command first asks the backup's members. It refuses to take the place of one while others still \
                run. A trial on a node with another name and address is allowed.

                The directory of an archive is restored to its last entry, or to the moment --at.
                """)
        @OptionGroup var sealed: SealedFile
        @Option(
            help: ArgumentHelp("Configuration file of the node's khod (TOML).", valueName: "file"),
            completion: .file(extensions: ["toml"]))
        var config: String
        @OptionGroup var moment: MomentOptions
        @OptionGroup var later: LaterArchiveOption
        @Option(
            help: ArgumentHelp(
                "With an archive: directory for a second copy of the data (default: on the node's disk).",
                valueName: "directory"), completion: .directory)
        var scratch: String?
        @OptionGroup var options: NewClusterOptions
        @OptionGroup var output: OutputOptions
        /// For `kho restore`: the node may have data, which is set aside when the restoration has succeeded.
        @Flag(help: .private) var replace: Bool = false
        /// Restores to `DataDirectories.prepared`, which the caller puts in place.
        @Flag(help: .private) var beside: Bool = false

        private static let schema = "kho.node.restore/1"

        func run() async throws {
            var configuration = try NodeConfiguration.loadForCommand(config)
            guard replace else {
                if beside { configuration.data = Self.trimmed(configuration.data) + ".new" }
                return try await restore(configuration)
            }
            let directories = try DataDirectories([configuration.data])
            try directories.resume()
            defer { withExtendedLifetime(directories) {} }
            guard FileAccess.exists(configuration.data + "/state") else { return try await restore(configuration) }
            if !options.dryRun { try directories.lockOutNodes() }
            var staged = self
            staged.replace = false
            staged.beside = true
            do { try await staged.run() } catch {
                _ = try? directories.resume()
                throw error
            }
            if !options.dryRun { try directories.replace(for: "restore", at: WallClock.now()) }
        }

        private static func trimmed(_ path: String) -> String {
            path.hasSuffix("/") ? trimmed(String(path.dropLast())) : path
        }

        /// The directory in which the node will find its data.
        func finalData(_ configuration: NodeConfiguration) -> String {
            beside ? String(configuration.data.dropLast(".new".count)) : configuration.data
        }

        private func restore(_ configuration: NodeConfiguration) async throws {
            DirectoryRestore.removeAbandonedScratch(of: configuration)
            if try moment.isArchive(sealed.file) { return try await ArchiveRestoration(self, configuration).run() }
            let (file, key) = try sealed.open()
            // A fault of the node is told before one of the file.
            _ = try told { () throws(RestoreError) in try DirectoryRestore.cluster(of: configuration) }
            let image = try told { () throws(RestoreError) in try StateImage(file, key: key) }
            var restore = try told { () throws(RestoreError) in try DirectoryRestore(configuration, image) }
            let source = NewClusterSource(.backup(path: sealed.file), of: restore.former)
            let archives = try self.archives(after: source, configuration)
            var folder: ArchiveScratch?
            if archives.hasLater { folder = try ArchiveScratch(ScratchPlace(scratch, restoring: configuration)) }
            defer { folder?.remove() }
            let gate = try NewClusterGate(archives, in: folder, force: options.force)
            do throws(CommandError) { try await ask(restore.former, configuration) } catch {
                throw gate.namingGaps(error)
            }
            try gate.passGaps()
            var outcome = GateOutcome()
            var bar = WorkBar("restore", total: Int(file.bytes), unit: "bytes")
            if let folder, gate.changesState {
                let state = try sealed.copy(key: key, in: folder)
                outcome = try gate.pass(state, for: finalData(configuration))
                restore = try told { () throws(RestoreError) in
                    try DirectoryRestore(configuration, StateImage(state, replacing: image) { folder.isInterrupted })
                }
                bar = WorkBar("restore", total: restore.entries, unit: "entries")
            }
            restore.laterMembers = gate.laterMembership?.members ?? []
            restore.earlierTerms = outcome.files
            restore.seen = gate.seen
            restore.verdict = gate.verdict()
            let report = try ArchiveScratch.finishing(in: folder, isFinal: !beside) { () throws(CommandError) in
                try carryOut(restore, configuration, bar)
            }
            outcome.print(report, to: output)
            conclude(archives, configuration)
        }

        /// Lists the archives in reach, and offers one that ends later unless a moment was chosen.
        func archives(
            after source: NewClusterSource, _ configuration: NodeConfiguration
        ) throws(CommandError) -> ReachedArchives {
            let found = try ReachedArchives(
                after: source, named: later.archive, orOf: configuration, key: sealed.key,
                ignoring: moment.ignored.ignoreErasuresOf)
            guard moment.at == nil else { return found }
            try found.offerLaterSource(config: config, mayAsk: !options.dryRun && !options.force)
            return found
        }

        /// The command's last words.
        func conclude(_ archives: ReachedArchives, _ configuration: NodeConfiguration) {
            guard !options.dryRun else { return }
            archives.adviseLogs()
            NewClusterOptions.adviseBackup(configuration)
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
            let clock = options.clock(after: former, expectsGap: true)
            NewClusterOptions.adviseUpgrade(from: restore.level)
            guard !options.dryRun else {
                try told { () throws(RestoreError) in try restore.check { bar.update(Int($0)) } }
                bar.finish()
                return NewClusterOptions.dryReport(Self.schema, former, node: name)
            }
            let outcome = try told { () throws(RestoreError) in
                try restore.restore(clock: clock) { bar.update(Int($0)) }
            }
            bar.finish()
            try options.noteTime(outcome.founding.time, after: former, in: configuration.data)
            let (index, time) = (outcome.founding.position.index, outcome.founding.time)
            let more: [Document.Member] = [
                .init("name", .string(name)), .init("data", .string(finalData(configuration))),
                .init("level", .int(Int64(restore.level.rawValue))),
                .init("newClusterID", .string(outcome.cluster.description)),
                .init("newIndex", .int(Int64(index.rawValue))),
                .init("newTime", .string(TimestampText.write(time.milliseconds))),
                .init("closed", .bool(NewClusterGate.tell(closedBy: outcome.closedBy, in: configuration.data))),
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
