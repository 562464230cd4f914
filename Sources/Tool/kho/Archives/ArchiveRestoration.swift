import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
import Records
import Recovery
import Replay
import Store

/// `kho node restore` of an archive: replays in a scratch folder, and then restores that state like a backup's.
struct ArchiveRestoration {
    private let command: NodeCommand.Restore
    private let configuration: NodeConfiguration
    private let moment: FoundMoment

    private var cluster: ArchivedCluster { moment.cluster }

    /// Makes the checks that need no replay.
    init(_ command: NodeCommand.Restore, _ configuration: NodeConfiguration) throws(CommandError) {
        (self.command, self.configuration) = (command, configuration)
        let name: String = try command.told { () throws(RestoreError) in try DirectoryRestore.cluster(of: configuration)
        }
        moment = try command.moment.find(in: command.sealed, cluster: name)
    }

    func run() async throws(CommandError) {
        let archives: ReachedArchives = try command.archives(after: NewClusterSource(moment), configuration)
        let scratch: ArchiveScratch = try .init(ScratchPlace(command.scratch, restoring: configuration))
        defer { scratch.remove() }
        let gate: NewClusterGate = try NewClusterGate(archives, in: scratch, force: command.options.force)
        var asked: [Membership] = cluster.backups.suffix(1).map(\.header.membership)
        if let later = gate.laterMembership, later.members != asked.last?.members { asked.append(later) }
        do throws(CommandError) { try await ask(asked) } catch { throw gate.namingGaps(error) }
        try gate.passGaps()
        let replay: ArchiveReplay = try replaying(option: "--at") { () throws(ReplayError) in
            try moment.replay(in: scratch)
        }
        let isEmpty: Bool = try replaying { () throws(ReplayError) in
            try replay.read { view throws(StoreError) in view.catalogue.agencies.isEmpty }
        }
        guard !isEmpty else {
            throw .usage("the cluster had no administrator yet at \(Moment.index(moment.index).phrase)")
        }
        let outcome: GateOutcome = try gate.pass(replay.state, for: command.finalData(configuration))
        try replaying(option: "--at") { () throws(ReplayError) -> Void in _ = try replay.rescan() }
        let restore: DirectoryRestore = try command.told { () throws(RestoreError) in
            try DirectoryRestore(configuration, StateImage(replay) { scratch.isInterrupted })
        }
        restore.laterMembers = gate.laterMembership?.members ?? []
        restore.earlierTerms = outcome.files
        restore.seen = gate.seen
        restore.verdict = gate.verdict()
        if gate.laterMembership == nil, restore.former.membership.members != asked.last?.members {
            try await ask([restore.former.membership])
        }
        let report = try ArchiveScratch.finishing(in: scratch, isFinal: !command.beside) { () throws(CommandError) in
            try command.carryOut(restore, configuration, WorkBar("restore", total: restore.entries, unit: "entries"))
        }
        let more: Document = [
            "archiveEndIndex": .int(Int64(clamping: cluster.end.index.rawValue)),
            "archiveEndTime": .string(TimestampText.write(cluster.end.time.milliseconds)),
            "comparedDigests": .int(Int64(replay.comparedDigests)), "review": .null,
        ]
        outcome.print(report, with: more.members ?? [], to: command.output)
        command.conclude(archives, configuration)
    }

    /// Throws if one of these memberships speaks against a new cluster.
    private func ask(_ memberships: [Membership]) async throws(CommandError) {
        for membership in memberships {
            let former: FormerCluster = .init(
                name: cluster.name, id: cluster.id, membership: membership,
                last: LogPosition(index: moment.index, term: Term(0)), time: cluster.end.time.milliseconds)
            try await command.ask(former, configuration)
        }
    }
}
