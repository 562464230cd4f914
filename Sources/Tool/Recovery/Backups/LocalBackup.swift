import AdminClient
import Archive
import Backup
import ClusterAdmin
import Console
import Core
import Glibc
import KhoClient
import NodeFiles
import Records
import Replay
import Volumes

/// `kho node backup --local`: a timer's backup of the node on this machine. It asks by the node's own certificate,
/// which allows this and nothing else, so that no administrator's key lies on the machine.
package final class LocalBackup {
    private let configuration: NodeConfiguration
    private let keyPath: String
    private let folder: BackupFolder
    private let keep: DayCount?
    private let alwaysVerifies: Bool
    private let isAutomatic: Bool
    /// `--rely-on-store`, if the folder is the node's archive folder and has an outbox.
    private let reliesOnStore: Bool
    /// `--scratch`
    private let scratch: String?
    private let now = WallClock.now()
    /// The names of the backups that this run has deleted.
    private var deleted: [String] = []

    /// Loads the node's configuration, which must name a backup key.
    package init(
        folder: String, keep: DayCount?, config: String, alwaysVerifies: Bool = false, isAutomatic: Bool = false,
        scratch: String? = nil, reliesOnStore: Bool = false
    ) throws {
        configuration = try NodeConfiguration.loadForCommand(config)
        guard let keyPath = configuration.backupKey else {
            throw CommandError.configuration(
                "\(config) names no backup key ([backup] key)", remedy: "kho node backup-key FILE, then key = \"FILE\"")
        }
        self.keyPath = keyPath
        self.folder = BackupFolder(path: folder, node: configuration.name)
        self.keep = keep
        self.scratch = scratch
        self.alwaysVerifies = alwaysVerifies
        self.isAutomatic = isAutomatic
        var isSent = false
        if let archive = configuration.archive, archive.hasOutbox {
            isSent = Volume.resolved(archive.folder) == Volume.resolved(folder)
        }
        self.reliesOnStore = reliesOnStore && isSent
    }

    /// Stores a backup and deletes surplus ones. A stale backup is stored too, and leaves the result incomplete.
    package func run(timeout: TimeSpan, show: (Report) -> Void) async throws {
        // The lock keeps this run from taking the files of another run for leftovers.
        let lock = try folder.lock()
        defer { close(lock) }
        let lockFile = try folder.lockFile(in: lock)
        defer { if let lockFile { close(lockFile) } }
        for name in try folder.remains() { FileAccess.removeTree(folder.path + "/" + name) }
        for path in ScratchFolder.removeAbandoned(in: scratch ?? NodeScratch(configuration).path) {
            StandardStreams.warn("another user has decrypted data in \(path); remove it unless that command still runs")
        }

        let client = try client(timeout)
        defer { client.close() }
        if reliesOnStore, !alwaysVerifies, let cluster = try? await client.clusterID(), try isCovered(cluster) {
            StandardStreams.note("no backup is due: today has a verified one; --verify takes another")
            return
        }
        let backup = try await BegunBackup(client, node: configuration.name)
        let report: Report?
        do throws(CommandError) { report = try await store(backup, ownedAs: lock) } catch {
            await backup.abandon()
            throw error
        }
        if let staleness = backup.staleness {
            StandardStreams.doubt(staleness)
            StandardStreams.note("the backup is kept as \(path(of: backup, isVerified: false)), but does not count")
            StandardStreams.note("kho cluster status; take the backups from a node that follows the leader")
        }
        if let report { show(report) } else { await backup.abandon() }
    }

    /// Whether the node archives now, and its pieces continue a verified backup of today.
    private func isCovered(_ cluster: ClusterID) throws(CommandError) -> Bool {
        let series = ArchiveFolder(folder.path).series(of: folder.node, cluster: cluster, in: .pieces)
        var status = stat()
        guard let last = try? series.last(), stat(series.folder.path(of: last), &status) == 0 else { return false }
        // Even an idle node writes a piece every minute, if it follows a leader and its archive works.
        let age: Int64 = now - Int64(status.st_mtim.tv_sec) * 1_000
        guard age < 300_000 else { return false }
        let hasBackup = try hasVerifiedToday(of: cluster)
        return hasBackup && !archiveNeedsBackup(of: cluster)
    }

    private func hasVerifiedToday(of cluster: ClusterID) throws(CommandError) -> Bool {
        let today = BackupFolder.day(now)
        return try folder.entries().contains { $0.isVerified && $0.day == today && isOfSameCluster($0, as: cluster) }
    }

    private func path(of backup: BegunBackup, isVerified: Bool) -> String {
        let origin = backup.start.origin
        guard !origin.isCurrent else {
            return folder.path + "/" + folder.name(at: now, isVerified: isVerified)
        }
        return folder.path + "/" + folder.name(staleAt: origin.time, index: backup.start.appliedIndex)
    }

    /// Downloads, verifies and names the backup. Returns nil if the folder has this stale state already.
    private func store(_ backup: BegunBackup, ownedAs owner: Int32) async throws(CommandError) -> Report? {
        guard backup.start.name == configuration.name else {
            let other = backup.start.name
            throw .usage("node \(other) answers at \(configuration.listen.admin), not \(configuration.name)")
        }
        let isStale = backup.staleness != nil
        let hasVerified = try hasVerifiedToday(of: backup.cluster)
        let verifies = alwaysVerifies || isStale || !hasVerified || archiveNeedsBackup(of: backup.cluster)
        let path = path(of: backup, isVerified: verifies)
        if isStale, FileAccess.exists(path) { return nil }
        func freeSpace() -> Bool { !isStale && prune(beside: backup, forNew: true) }

        // `kho start` has measured the disk for its own backups.
        let reserve: BackupReserve? = isAutomatic ? nil : BackupReserve(in: folder.path, of: configuration)
        let download = try BackupDownload(beside: path, leaving: reserve, freeSpace: freeSpace)
        download.giveToOwner(of: owner)
        let outcome = try await download.run(backup, freeSpace: freeSpace) { _ in }
        if verifies {
            do throws(CommandError) { try verify(download.part, freeSpace) } catch {
                // A backup that fails the check is discarded. One that could not be checked may be good.
                guard error.status != .checkFailed else {
                    download.discard()
                    throw error
                }
                let kept: String = marked(self.path(of: backup, isVerified: false))
                try download.name(kept)
                await backup.confirm()
                // The cause may last, and must not fill the backups' disk as well.
                if !isStale { _ = prune(beside: backup, forNew: false) }
                var failure: CommandError = error
                failure.details.append("the backup is kept unverified as \(kept)")
                throw failure
            }
        }
        try download.name(marked(path))
        await backup.confirm()
        if !isStale { _ = prune(beside: backup, forNew: false) }
        return backup.report(
            outcome, file: path, [.init("verified", .bool(verifies)), .init("deleted", deleted.document)])
    }

    /// Tells `kho start` that the backup is its own. One that cannot be marked stays, as the user's do.
    private func marked(_ path: String) -> String {
        if isAutomatic, !FileAccess.exists(path) { try? AutomaticBackups(of: folder.node, in: folder.path).add(path) }
        return path
    }

    /// Only verified backups go into the outbox, and the pieces after a gap are of no use without one.
    private func archiveNeedsBackup(of cluster: ClusterID) -> Bool {
        guard configuration.archive != nil, let key = try? BackupKey(path: keyPath) else { return false }
        var backups: FolderBackups = .init(in: ArchiveFolder(folder.path), key: key)
        return (try? backups.lacksVerified(of: configuration.name, cluster: cluster)) ?? true
    }

    /// After a recovery the folder has backups of the lost cluster.
    /// Those of an earlier key do not count either, so the first backup after a rotation is verified and sent off site.
    private func isOfSameCluster(_ entry: BackupFolder.Entry, as cluster: ClusterID) -> Bool {
        guard let key = try? BackupKey(path: keyPath), let file = try? BackupFile(path: folder.path + "/" + entry.name),
            let reader = try? file.reader(key.sealing)
        else { return false }
        return reader.description.cluster == cluster
    }

    /// Deletes what `--keep` does not want; true if there was something. `forNew`: space is lacking for this run's.
    private func prune(beside backup: BegunBackup, forNew: Bool) -> Bool {
        guard let keep, let entries = try? folder.entries() else { return false }
        let before = deleted.count
        // This machine's clock alone makes no backup old: the log's time must agree.
        // A recent jump of that time does not count either.
        let logTime = LogTime(milliseconds: backup.start.origin.time)
        var jumps = TimeJumpFiles(directory: configuration.data).read() ?? TimeJumps(at: logTime)
        jumps.advance(by: 0, to: logTime)
        let now = min(self.now, jumps.expiryTime)
        let found = FoundBackups(in: folder)
        let expired = BackupFolder.surplus(found.withDropped(entries), keep: keep, now: now, countingToday: forNew)
        for entry in expired where !forNew && !entries.contains(entry) { found.remove(entry) }
        var surplus = BackupFolder.surplus(entries, keep: keep, now: now, countingToday: forNew)
        // The store keeps a backup for `keep_days`.
        let storeDays: Int = configuration.archive?.keepDays ?? 0
        if reliesOnStore, keep.days <= storeDays, hasPassedDrill(of: backup.cluster) {
            surplus = expired + found.spare(among: entries, now: now)
        }
        for entry in surplus where unlink(folder.path + "/" + entry.name) == 0 {
            deleted.append(entry.name)
            // The run may still fail, and then has no report.
            if forNew { StandardStreams.note("the disk is full; deleted \(entry.name), which --keep does not need") }
        }
        if !forNew, let oldest = entries.first(where: { !deleted.contains($0.name) }),
            BackupFolder.day(now) - oldest.day > keep.days + 1
        {
            let path: String = folder.path + "/" + oldest.name
            StandardStreams.warn(
                "\(path) outlives --keep and may hold erased records: delete it once a later backup is verified")
        }
        return deleted.count > before
    }

    /// Whether the node's last drill of this cluster has passed.
    private func hasPassedDrill(of cluster: ClusterID) -> Bool {
        let note = DrillNote(of: ArchiveFolder(folder.path).series(of: folder.node, cluster: cluster, in: .pieces))
        return note.passed != nil && note.failed == nil
    }

    private func client(_ timeout: TimeSpan) throws(CommandError) -> AdminClient {
        guard let listen = Endpoint(configuration.listen.admin) else { throw .bug("the configuration has no address") }
        // A node that listens on every address is reached on this machine.
        let host = ["0.0.0.0": "127.0.0.1", "::": "::1"][listen.host] ?? listen.host
        EventLoops.use(1)
        do throws(KhoError) {
            return try AdminClient(
                endpoints: [Endpoint(host: host, port: listen.port).description], tls: KhoTLS(ownOf: configuration),
                settings: KhoSettings(
                    deadline: timeout.duration, connectTimeout: min(.seconds(3), timeout.duration), program: "kho",
                    programVersion: Version.current))
        } catch { throw CommandError(error) }
    }

    private func verify(_ path: String, _ freeSpace: () -> Bool) throws(CommandError) {
        let key: BackupKey
        do throws(KeyFileError) { key = try BackupKey(path: keyPath) } catch { throw .configuration("\(error)") }
        let place: ScratchPlace = try ScratchPlace(scratch, of: configuration)
        defer { withExtendedLifetime(place) {} }
        let stage = CommandStage()
        let sharesDisk: Bool = Volume(of: place.path).sharesFileSystem(with: Volume(of: folder.path))
        while let shortage = try verifyIfItFits(path, key, in: place, stage) {
            guard sharesDisk, freeSpace() else { throw shortage }
        }
    }

    /// Verifies the backup. Returns the error instead of throwing it if the disk lacks space for the decrypted copy.
    private func verifyIfItFits(
        _ path: String, _ key: BackupKey, in place: ScratchPlace, _ stage: CommandStage
    ) throws(CommandError) -> CommandError? {
        let scratch: ScratchFolder = try place.makeFolder()
        stage.onSignal { scratch.remove() }
        defer { scratch.remove() }
        let file: BackupFile
        do throws(BackupError) { file = try BackupFile(path: path) } catch { throw .file("\(path): \(error)") }
        do throws(RestoreError) { _ = try BackupContent.verify(file, key: key, in: scratch.path + "/state") } catch {
            let failure: CommandError = .restoring(error, file: path, check: true)
            switch error {
            case .diskFull, .shortage(.reserve): return failure
            default: throw failure
            }
        }
        return nil
    }
}
