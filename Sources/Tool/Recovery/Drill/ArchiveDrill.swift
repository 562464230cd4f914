import Archive
import Backup
import Console
import Core
import Cryptography
import Localization
import Records
import Replay
import Store

/// `kho archive verify`: a trial restoration. Unlike a real one it fails for a faulty file that another node's could
/// replace. Its methods block.
package struct ArchiveDrill {
    private let inventory: ArchiveInventory
    private let cluster: ArchivedCluster
    private let local: LocalDrill?
    private let plan: DrillPlan
    private var files: PieceCheck
    private let acceptsLosses: Bool
    private(set) var accepted: AcceptedLosses
    private var losses: [Loss] = []
    private var end: ArchivePoint
    /// What keeps the archive from being restored, and so cannot be accepted.
    private var faults: [Message] = []
    private(set) var comparedDigests: Int = 0
    private(set) var comparedBackups: Int = 0
    private(set) var logs: MarkCheck
    /// What the drill cannot judge, and the accepted losses.
    package private(set) var warnings: [Message] = []
    /// Whether the drill has found no fault, and has failed only because there was nothing to compare yet.
    package private(set) var isPremature: Bool = false

    /// Milliseconds for which a backup or a mark may be ahead of the pieces.
    private static let lagMillisecondsMax: Int64 = Limits.archiveLagSecondsMax * 1_000

    /// Reads nothing yet.
    ///
    /// - Parameters:
    ///   - acceptsLosses: begins with the newest verified backup, and accepts what that does not need.
    ///   - days: those with which the inventory was made. A drill that skips some may fail for lack of them.
    package init(
        _ cluster: ArchivedCluster, of inventory: ArchiveInventory, key: BackupKey, ends: NotedEnds, local: LocalDrill?,
        acceptsLosses: Bool = false, days: DrillDays = .all
    ) {
        (self.cluster, self.inventory, self.local, end) = (cluster, inventory, local, cluster.end)
        (self.acceptsLosses, accepted) = (acceptsLosses, local.map { .read(of: $0.series) } ?? AcceptedLosses())
        if acceptsLosses, let newest = cluster.backups.last(where: { $0.path.hasSuffix("-verified.kho") }) {
            accepted.start = newest.point.index
        }
        let nodes: Set<String> = Set(cluster.pieces.lazy.map(\.node))
        let kept: LogIndex? = nodes.compactMap { ends.indexes(of: $0, in: cluster.id)?.lowerBound.previous }.min()
        plan = DrillPlan(cluster, runStart: local?.stored.runStart ?? kept ?? LogIndex(0), accepted: accepted.start)
        files = PieceCheck(inventory: inventory, cluster: cluster, plan: plan, ends: ends, local: local, days: days)
        logs = MarkCheck(ArchiveFolder(inventory.folder), cluster: cluster.id, key: key, days: days)
    }

    /// What the drill of a copy could not check. A node's own drill reports its missed logs to health instead.
    package var unchecked: [Message] { local == nil ? uncheckedEnds + missedLogs : [] }

    private var missedLogs: [Message] {
        logs.missed.map { "the archive has no disclosure log of \($0), so its marks were not compared" }
    }

    /// A line for each node whose last pieces may be missing unnoticed.
    package var uncheckedEnds: [Message] {
        guard local == nil else { return [] }
        return Set(plan.pieces.lazy.map(\.node)).filter { files.ends.indexes(of: $0, in: cluster.id) == nil }.sorted()
            .map { "the archive does not say where the pieces of \($0) end: only --local finds a missing end" }
    }

    /// Whether the archive has a backup of this name and size, of any cluster.
    func hasBackup(named name: String, bytes: Int) -> Bool {
        let all: [ArchivedBackup] = inventory.clusters.flatMap { $0.backups }
        return all.contains { $0.path.hasSuffix("/" + name) && Int(clamping: $0.bytes) == bytes }
    }

    /// Throws unless the drill passes. `scratch` holds one state at a time.
    package mutating func run(in scratch: String, now: Int64 = WallClock.now()) throws(CommandError) {
        if let fork = cluster.fork { throw fork.error }
        do throws(CommandError) { try local?.checkBackups(of: cluster) } catch {
            try requireAnswers(inventory.faults.filter { $0.isUnanswered }.map(files.loss))
            throw error
        }
        files.run(now: now)
        warnings += files.warnings
        try requireAnswers(files.losses)
        do throws(ReplayError) { try replay(in: scratch, now: now) } catch {
            if case .damaged(let fault, _) = error { try requireAnswers([files.loss(fault)] + files.losses) }
            let failure: CommandError = CommandError(error)
            guard failure.status == .checkFailed else { throw failure }
            faults += [failure.message] + failure.details
        }
        for (loss, since) in logs.lacks {
            let isOnItsWay: Bool = abs(now - since.milliseconds) <= Self.lagMillisecondsMax && !acceptsLosses
            if isOnItsWay { warnings.append(loss.message) } else { losses.append(loss) }
        }
        let found: [Loss] = files.losses + losses + logs.losses
        try requireAnswers(found)
        judge(found)
        if local != nil { warnings += missedLogs }
        var told: Set<String> = []
        guard faults.isEmpty else {
            if let fork = Histories(of: cluster).fork { throw fork.error }
            let backup: String = local?.backupCommand ?? "kho node backup --local DIRECTORY --verify"
            throw .checkFailed(
                "the archive \(inventory.folder) has failed the drill",
                details: faults.filter { told.insert($0.description).inserted }.abridged,
                remedy: """
                    copy missing or changed files again from the nodes' archive folders; if no node has them, run \
                    \(backup), and two minutes later the drill with --local --accept-loss
                    """)
        }
        guard comparedDigests + comparedBackups > 0 else {
            isPremature = true
            throw .checkFailed(
                "the archive has nothing to compare: it ends with \(cluster.end.phrase)",
                remedy: "repeat the command in two minutes; if it fails again, see kho cluster health")
        }
    }

    /// Throws if the store has not answered for one of these files, unless the drill fails for another reason anyway.
    /// Such a file is never accepted as lost, except in a folder that is the final place.
    private func requireAnswers(_ found: [Loss]) throws(CommandError) {
        let new = found.filter { !accepted.ids.contains($0.id) }
        let silent = new.filter { $0.isUnanswered }
        if silent.isEmpty || local?.hasOutbox == false { return }
        let failsAnyway = !faults.isEmpty || silent.count < new.count
        if failsAnyway, !acceptsLosses { return }
        var told: Set<String> = []
        throw .unanswered(inventory.folder, details: silent.filter { told.insert($0.id).inserted }.map { $0.message })
    }

    private mutating func judge(_ found: [Loss]) {
        if acceptsLosses, faults.isEmpty { accepted.ids = Set(found.map(\.id)) }
        var seen: Set<String> = []
        for loss in found where seen.insert(loss.id).inserted {
            let isAccepted: Bool = accepted.ids.contains(loss.id)
            add(isAccepted ? "accepted as lost: \(loss.message)" : loss.message, fails: !isAccepted)
        }
    }

    private mutating func add(_ finding: Message, fails: Bool) {
        if fails { faults.append(finding) } else { warnings.append(finding) }
    }

    private mutating func replay(in scratch: String, now: Int64) throws(ReplayError) {
        var expected: [(backup: ArchivedBackup, digest: Digest)] = []
        for backup in plan.targets {
            expected.append((backup, try Self.digest(ArchiveReplay(cluster, from: backup, in: scratch))))
        }
        let replay: ArchiveReplay = try ArchiveReplay(cluster, from: plan.base, in: scratch)
        defer { losses = replay.faults.map(files.loss) }
        for (backup, digest) in expected {
            guard backup.point.index <= plan.end else {
                let isOld: Bool = now - backup.description.time > Self.lagMillisecondsMax
                add("the pieces end before the backup \(backup.path), so it was not compared", fails: isOld)
                continue
            }
            try replay.advance(through: backup.point.index)
            if try Self.digest(replay) != digest { faults.append("the replay differs from the backup \(backup.path)") }
            if backup.point.index != plan.base?.point.index { comparedBackups += 1 }
        }
        try replay.advance(through: plan.end)
        try replay.rescan()
        (end, comparedDigests) = (replay.position, replay.comparedDigests)
        // Earlier marks may be of the cluster from which this one was restored.
        let first: LogTime? = plan.pieces.first.flatMap { try? cluster.read($0) }?.span.firstTime
        let retired: Set<String> = Set(cluster.pieces.lazy.map(\.node)).subtracting(plan.pieces.lazy.map(\.node))
        let kept: LocalDay? = files.ends.firstKeptDay(of: cluster.id, in: .logs)
        try logs.run(replay, since: plan.since, firstKept: kept, marksAfter: first ?? end.time, ignoring: retired)
    }

    private static func digest(_ replay: ArchiveReplay) throws(ReplayError) -> Digest {
        defer { withExtendedLifetime(replay) {} }
        do throws(StoreError) { return try replay.store.digest() } catch { throw .store(error) }
    }

    /// What a drill that has passed has compared.
    package func report(seconds: Int) -> Report {
        let heading: [Message] = [
            "the drill has passed after \(HumanText.duration(seconds: seconds))",
            "cluster \(cluster.name) (\(cluster.id.description)) ends with \(end.phrase)",
        ]
        let counts: [(String, Int)] = [
            ("pieces", cluster.pieces.count + logs.pieces), ("digests", comparedDigests), ("backups", comparedBackups),
            ("marks", logs.marks),
        ]
        let body: Document = [
            "cluster": .string(cluster.name), "clusterID": .string(cluster.id.description),
            "backup": plan.base.map { .string($0.path) } ?? .null,
            "lastIndex": .int(Int64(clamping: end.index.rawValue)),
            "lastTime": .string(TimestampText.write(end.time.milliseconds)), "seconds": .int(Int64(seconds)),
            "checked": .array(counts.map { ["what": .string($0), "count": .int(Int64($1))] }),
            "warnings": .array((unchecked + warnings).map { .string($0.description) }),
        ]
        return Report(
            schema: "kho.archive.verify/1", body: body, rows: "checked",
            columns: [.init("CHECKED", "what", .words), .init("COUNT", "count", .count)],
            heading: heading.map(\.description).joined(separator: "\n"))
    }
}
