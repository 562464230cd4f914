import AdminWire
import Catalogue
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
    private var review: RightsReview { RightsReview(directory: configuration.data) }

    /// Makes the checks that need no replay.
    init(_ command: NodeCommand.Restore, _ configuration: NodeConfiguration) throws(CommandError) {
        (self.command, self.configuration) = (command, configuration)
        let name: String = try command.told { () throws(RestoreError) in try DirectoryRestore.cluster(of: configuration)
        }
        moment = try command.moment.find(in: command.sealed, cluster: name)
    }

    func run() async throws(CommandError) {
        let scratch: ArchiveScratch = try .init(ScratchPlace(command.scratch, restoring: configuration))
        defer { scratch.remove() }
        let later: LaterHistory? = try laterHistory(in: scratch)
        var asked: [Membership] = cluster.backups.suffix(1).map(\.header.membership)
        if let later, later.membership.members != asked.last?.members { asked.append(later.membership) }
        let erasures: LaterErasures = try moment.laterErasures(in: scratch)
        try await passObstacles(asking: asked, gaps: gaps(later, erasures), faults: erasures.gaps.flatMap(\.faults))
        let newer: LaterHistory? = later ?? successorHistory(in: scratch)
        let replay: ArchiveReplay = try replaying(option: "--at") { () throws(ReplayError) in
            try moment.replay(in: scratch)
        }
        let erased: Int = try moment.erase(erasures, in: replay, force: command.options.force)
        let catalogue: Catalogue = try replaying(option: "--at") { () throws(ReplayError) in
            try replay.rescan()
            return try replay.read { view throws(StoreError) in view.catalogue }
        }
        ArchiveFault.warn(of: later?.faults.filter { !(cluster.faults + replay.faults).contains($0) } ?? [])
        guard !catalogue.agencies.isEmpty else {
            throw .usage("the cluster had no administrator yet at \(Moment.index(moment.index).phrase)")
        }
        let restore: DirectoryRestore = try command.told { () throws(RestoreError) in
            try DirectoryRestore(configuration, StateImage(replay) { scratch.isInterrupted })
        }
        restore.laterMembers = later?.membership.members ?? []
        if later == nil, restore.former.membership.members != asked.last?.members {
            try await passObstacles(asking: [restore.former.membership], gaps: [], faults: [])
        }

        let changes: LaterChanges? = newer.map { LaterChanges(from: catalogue, to: $0.catalogue, at: $0.end.time) }
        let unseen: [Message] = uncomparedRights(own: later, newer: newer)
        // A replay that did not reach the end may have missed a change.
        if changes?.lines.isEmpty == false || !unseen.isEmpty || (later?.end ?? cluster.end).index < cluster.end.index {
            let text: String = (changes?.report.rendered(.table) ?? "") + unseen.map { $0.description + "\n" }.joined()
            restore.review =
                CatalogueFolder.files(of: WholeCatalogue(newer?.catalogue ?? catalogue))
                + [("differences.txt", Array(text.utf8))]
        }
        var report: Report = try scratch.delayingSignals(done: "interrupted after the work was done") {
            () throws(CommandError) in
            try command.carryOut(restore, configuration, WorkBar("restore", total: restore.entries, unit: "entries"))
        }
        let more: Document = [
            "archiveEndIndex": .int(Int64(clamping: cluster.end.index.rawValue)),
            "archiveEndTime": .string(TimestampText.write(cluster.end.time.milliseconds)),
            "comparedDigests": .int(Int64(replay.comparedDigests)), "laterChanges": (changes?.lines ?? []).document,
            "review": restore.review.isEmpty ? .null : .string(review.path), "erased": .int(Int64(erased)),
        ]
        if command.output.output != .csv { report.body = .object((report.body.members ?? []) + (more.members ?? [])) }
        report.omittedInText.formUnion(more.members?.map(\.name) ?? [])
        command.output.print(report)
        erasures.tell(erased: erased, at: catalogue.level, knownUntil: moment.lastKnown)
        unseen.forEach(StandardStreams.warn)
        tellOfRights(changes, needsReview: !restore.review.isEmpty)
        guard !command.options.dryRun else { return }
        NewClusterOptions.adviseBackup(configuration, afterReview: !restore.review.isEmpty)
    }

    /// `--force` passes both the old members' answers and the gaps, so a refusal names both.
    private func passObstacles(
        asking memberships: [Membership], gaps: [Message], faults: [ArchiveFault]
    ) async throws(CommandError) {
        let message: Message = "the archive has a gap after this moment, which may hide erasures and revoked rights"
        for membership in memberships {
            let former: FormerCluster = .init(
                name: cluster.name, id: cluster.id, membership: membership,
                last: LogPosition(index: moment.index, term: Term(0)), time: cluster.end.time.milliseconds)
            do throws(CommandError) { try await command.ask(former, configuration) } catch {
                var refusal: CommandError = error
                if !gaps.isEmpty { refusal.details += [message] + gaps }
                throw refusal
            }
        }
        try FoundMoment.pass(gaps, message, faults: faults, force: command.options.force)
    }

    /// Nil if the moment is the archive's end.
    private func laterHistory(in scratch: ArchiveScratch) throws(CommandError) -> LaterHistory? {
        guard moment.index < cluster.end.index else { return nil }
        StandardStreams.note("reading the end of the archive first, for later changes of rights")
        let later: LaterHistory = try replaying(option: "--at") { () throws(ReplayError) in
            try LaterHistory(of: cluster, after: moment.index, in: scratch.path)
        }
        switch later.obstacle {
        case .damaged, nil: break
        case let error?: StandardStreams.warn(CommandError(error).message)
        }
        if later.end.index < cluster.end.index {
            StandardStreams.warn("changes of rights are known only up to \(later.end.phrase)")
        }
        return later
    }

    /// The clusters that went on after this one, the newest last.
    private var successors: [ArchivedCluster] {
        moment.inventory.clusters.filter { $0.name == cluster.name && $0.end.time > cluster.end.time }
    }

    /// Nil unless the newest successor can be replayed to its end.
    private func successorHistory(in scratch: ArchiveScratch) -> LaterHistory? {
        guard let last = successors.last, last.fork == nil else { return nil }
        return try? LaterHistory(of: last, after: last.end.index, in: scratch.path)
    }

    /// Names the histories whose changes of rights are unknown.
    private func uncomparedRights(own: LaterHistory?, newer: LaterHistory?) -> [Message] {
        successors.dropLast(own == nil && newer != nil ? 1 : 0).map { other -> Message in
            "changes of rights in the later cluster \(other.id.description) were not compared"
        } + moment.forkLines.prefix(1)
    }

    /// Describes what is missing or damaged after the moment.
    private func gaps(_ later: LaterHistory?, _ erasures: LaterErasures) -> [Message] {
        var lines: [Message] = moment.forkLines
        for gap in cluster.gaps where gap.start.index >= moment.index {
            lines += ["the gap follows \(gap.start.phrase)", "the gap ends with \(gap.end.phrase)"]
        }
        lines += erasures.gaps.flatMap(\.lines)
        if case .damaged(let fault, _) = later?.obstacle, !lines.contains(fault.sentence) {
            lines.append(fault.sentence)
        }
        return lines
    }

    /// - Parameter changes: nil if no later catalogue is known.
    private func tellOfRights(_ changes: LaterChanges?, needsReview: Bool) {
        if let changes, !changes.lines.isEmpty {
            StandardStreams.warn("the restored catalogue lacks these later changes:")
            let table: String = changes.report.rendered(.table)
            if command.output.output == .table {
                StandardStreams.write(table)
            } else {
                StandardStreams.writeError(asItIs: table)
            }
        }
        if changes != nil {
            StandardStreams.warn("records that were deleted after this moment come back, unless they were erased")
        }
        StandardStreams.warn("rights that were revoked after the end of the archive are in force again")
        guard needsReview, !command.options.dryRun else { return }
        StandardStreams.note("no node can join until you have reviewed the rights; start khod, then:")
        let diff: Message = "kho diff --all -f \(shell: review.path)/*.yaml"
        for line in [diff.description, "kho member add --learner HOST --rights-reviewed"] {
            StandardStreams.tell("  \(line)")
        }
    }
}
