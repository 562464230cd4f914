import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
import Records
import Recovery
import Replay

extension NodeCommand {
    /// `kho node recover`
    struct Recover: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Begin a new cluster with the data of a node that is left.",
            discussion: """
                For a cluster that has lost the majority of its storage nodes for good. Run it on the node that has the \
                newest log (kho cluster status names it), as the user that runs khod, while khod is stopped. Then start \
                khod, and add all other nodes with empty data directories.

                Every log entry on this node is kept, even if it was not known to be committed. Writes that only the \
                lost nodes had are gone. A query node can be recovered with role = "storage" in its configuration.

                Later erasures and withdrawals of rights are repeated, as far as the archive of the configuration or \
                of --archive knows them. If only lost nodes may have had some, the new cluster is closed until kho \
                cluster open --accept-loss.

                The state is copied, so it needs the same space again. The old one is moved to DATA/lost.

                The command first asks the old members. It refuses while they have a leader or a majority, when one \
                has a newer log, and when one is in a new cluster already. So leave the other surviving nodes running \
                until it has ended.

                If a wrong clock has moved the log's time ahead, correct the clock. The log's time then stops until \
                the clock reaches it. To set it back instead, stop all nodes and recover the last leader with \
                --rewind-time.
                """)

        @Option(
            help: ArgumentHelp("Configuration file of the node's khod.", valueName: "file"),
            completion: .file(extensions: ["toml"]))
        var config = "/etc/kho/khod.toml"
        @Option(help: ArgumentHelp("Name of the cluster; skips the confirmation.", valueName: "name"))
        var cluster: String?
        @OptionGroup var later: LaterArchiveOption
        @Option(
            help: ArgumentHelp("Key file of the archive (default: that of the configuration).", valueName: "file"),
            completion: .file())
        var backupKey: String?
        @OptionGroup var ignored: IgnoredClusters
        @Option(
            help: ArgumentHelp(
                "With an archive: directory for a second copy of the data (default: on the node's disk).",
                valueName: "directory"), completion: .directory)
        var scratch: String?
        @OptionGroup var options: NewClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let configuration = try NodeConfiguration.loadForCommand(config)
            func told<T>(_ body: () throws(RestoreError) -> T) throws(CommandError) -> T {
                do throws(RestoreError) { return try body() } catch {
                    if case .notAStorageNode = error {
                        throw .usage(
                            Message(error),
                            remedy: """
                                in \(config) set role = "storage" and remove listen.client, advertise.client, \
                                limits.connections and the table [loops], then repeat the command
                                """)
                    }
                    throw CommandError.restoring(error, file: configuration.data, check: false)
                }
            }
            var recovery = try told { () throws(RestoreError) in try DirectoryRecovery(configuration) }
            let found = try told { () throws(RestoreError) in try recovery.look() }
            let log = try told { () throws(RestoreError) in try recovery.log() }
            let members = await FormerMembers.ask(found, as: configuration, timeout: options.timeout)
            let archives = try ReachedArchives(
                after: NewClusterSource(.node(log: log.entries, tail: log.tail), of: found), named: later.archive,
                orOf: configuration,
                key: backupKey ?? configuration.backupKey, ignoring: ignored.ignoreErasuresOf)
            let obstacle =
                members.obstacle(toRecovering: configuration.name)
                ?? Fencing.obstacle(toRecovering: configuration.data, of: found.id)
            if obstacle == nil || options.force {
                try archives.offerLaterSource(config: config, mayAsk: cluster == nil && !options.dryRun)
            }
            var folder: ArchiveScratch?
            if archives.hasLater { folder = try ArchiveScratch(ScratchPlace(scratch, restoring: configuration)) }
            defer { folder?.remove() }
            let gate = try NewClusterGate(archives, in: folder, force: options.force)
            try options.pass(members, obstacle.map { gate.namingGaps($0) })
            try gate.passGaps()
            recovery.verdict = gate.verdict(hasAllWrites: members.proveLog(of: configuration.name))
            try confirm(found, configuration.name)
            var passed = GateOutcome()
            if let folder, gate.changesState {
                let contents = try told { () throws(RestoreError) in try recovery.contents() }
                let state = try replaying { () throws(ReplayError) in
                    try ScratchState(copying: contents.store, then: contents.tail, in: folder.path)
                }
                passed = try gate.pass(state, for: configuration.data)
                recovery.passed = state
                recovery.earlierTerms = passed.files
            }
            recovery.seen = gate.seen
            let clock = options.clock(after: found)
            guard !options.dryRun else {
                let report = NewClusterOptions.dryReport("kho.node.recover/1", found, node: configuration.name)
                return passed.print(report, to: output)
            }
            let bar = WorkBar("recover", total: nil, unit: "entries")
            let outcome = try ArchiveScratch.finishing(in: folder) { () throws(CommandError) in
                try told { () throws(RestoreError) in try recovery.recover(clock: clock) { bar.update(Int($0)) } }
            }
            bar.finish()
            try options.noteTime(outcome.founding.time, after: found, in: configuration.data)
            let isClosed = NewClusterGate.tell(closedBy: outcome.closedBy, in: configuration.data)
            passed.print(
                Self.report(outcome, found, configuration.name), with: [.init("closed", .bool(isClosed))], to: output)
            NewClusterOptions.adviseUpgrade(from: outcome.level)
            archives.adviseLogs()
            NewClusterOptions.adviseBackup(configuration)
            let others: String = found.membership.members.map(\.name).filter { $0 != configuration.name }
                .joined(separator: ", ")
            guard NewClusterOptions.advisesNextSteps, !others.isEmpty else { return }
            StandardStreams.note("keep the audit files of \(others): no other node has the acts that they answered")
        }

        private func confirm(_ found: FormerCluster, _ node: String) throws(CommandError) {
            let time = TimestampText.write(found.time)
            StandardStreams.note(
                "the last entry of \(node) is \(found.last.index), of \(time); what was written later is lost")
            let typed: String
            if let cluster {
                typed = cluster
            } else {
                if options.dryRun { return }
                guard Confirmation.isPossible else {
                    throw .usage(
                        "recovering needs the cluster's name, and there is no terminal to ask on",
                        remedy: "--cluster \(found.name)")
                }
                StandardStreams.prompt("type the name of the cluster that is lost:")
                typed = readLine() ?? ""
            }
            guard typed.utf8.elementsEqual(found.name.utf8) else {
                throw .usage(
                    "the node belongs to cluster \(found.name), not to \"\(typed)\"; nothing was changed",
                    remedy: "--config with the configuration of a node of that cluster")
            }
        }

        private static func report(
            _ outcome: DirectoryRecovery.Outcome, _ found: FormerCluster, _ node: String
        ) -> Report {
            let founding = outcome.founding
            let heading = [
                "cluster \(found.name) (\(found.id)), recovered from \(node)",
                NodeCommand.heading(data: found.last.index, found.time),
                NodeCommand.heading(newCluster: outcome.cluster, founding.position.index, founding.time),
            ]
            return Report(
                schema: "kho.node.recover/1",
                body: [
                    "name": .string(node), "cluster": .string(found.name),
                    "lastIndex": .int(Int64(found.last.index.rawValue)),
                    "lastTime": .string(TimestampText.write(found.time)),
                    "newClusterID": .string(outcome.cluster.description),
                    "newIndex": .int(Int64(outcome.founding.position.index.rawValue)), "lost": .string(outcome.lost),
                    "datasets": .array(
                        outcome.datasets.map { ["dataset": .string($0.code), "records": .int(Int64($0.records))] }),
                ], rows: "datasets", heading: heading.joined(separator: "\n"))
        }
    }
}
