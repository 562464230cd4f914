import Archive
import Backup
import Core

/// What an archive's folder holds. It reads the names of all files, the first frame of each backup, and that of a few
/// pieces. Nothing is written.
package struct ArchiveInventory: Sendable {
    package let folder: String
    /// The keys with which it was read.
    package let key: BackupKey
    /// Each after those that its founding knew.
    package private(set) var clusters: [ArchivedCluster] = []
    /// The files whose first frame was found to be wrong.
    package private(set) var faults: [ArchiveFault] = []

    /// Throws unless it finds a cluster.
    ///
    /// - Parameters:
    ///   - skipped: folders of days that count as empty, relative to the archive's.
    ///   - others: backups that count too, wherever they are.
    package init(
        folder: String, key: BackupKey, skipping skipped: Set<String> = [], adding others: [ArchivedBackup] = []
    ) throws(ReplayError) {
        self.key = key
        self.folder = folder.count > 1 && folder.hasSuffix("/") ? String(folder.dropLast()) : folder
        do throws(DiskError) { try list(skipping: skipped, adding: others) } catch {
            throw .file(FileError(operation: "open", path: error.path, code: error.errno))
        }
        guard clusters.isEmpty else { return }
        if faults.contains(where: \.isOfOtherKey) { throw .wrongKey(folder: folder) }
        throw faults.first.map { .damaged($0, last: nil) } ?? .empty(folder: folder)
    }

    private mutating func list(skipping skipped: Set<String>, adding others: [ArchivedBackup]) throws(DiskError) {
        var backups: [ArchivedBackup] = others.filter { !$0.path.hasPrefix(folder + "/") }
        var names: [String] = try SystemDisk.shared.names(in: folder).filter { $0.hasSuffix(".kho") }
        // The transport keeps this copy for the day on which the store has expired all others.
        if names.isEmpty, FileAccess.exists(folder + "/last/backup.kho") { names = ["last/backup.kho"] }
        for name in names {
            do throws(ArchiveFault) { backups.append(try ArchivedBackup(path: folder + "/" + name, key: key)) } catch {
                faults.append(error)
            }
        }
        var ids: [ClusterID] = try ArchiveFolder(folder).clusters(in: .pieces)
        for id in backups.map(\.description.cluster) where !ids.contains(id) { ids.append(id) }
        for id in ids {
            let listing: PieceListing = try PieceListing(of: id, in: folder, key: key, skipping: skipped)
            let own: [ArchivedBackup] = backups.filter { $0.description.cluster == id }
            faults += listing.faults
            guard let name = own.first?.description.clusterName ?? listing.name else { continue }
            clusters.append(ArchivedCluster(id: id, name: name, backups: own, listing: listing, in: folder, key: key))
        }
        clusters = clusters.sortedByDescent()
    }

    /// Whether pieces from the moment on could be replayed if the folder had a backup before them.
    package func lacksBackup(from moment: Moment) -> Bool {
        moment != .end && clusters.contains { $0.hasPiecesWithoutBackup(from: moment) }
    }

    /// This archive with those backups of another folder from which more of its pieces can be replayed. Throws if there
    /// is none, and a backup cannot be read.
    package func addingEarlierBackups(from other: String) throws(ReplayError) -> ArchiveInventory {
        let names: [String]
        do throws(DiskError) { names = try SystemDisk.shared.names(in: other) } catch {
            throw .file(FileError(operation: "open", path: error.path, code: error.errno))
        }
        var useful: [ArchivedBackup] = []
        var fault: ArchiveFault?
        for name in names where name.hasSuffix(".kho") {
            do throws(ArchiveFault) {
                let backup = try ArchivedBackup(path: other + "/" + name, key: key)
                if clusters.contains(where: { $0.gains(by: backup) }) { useful.append(backup) }
            } catch { fault = error }
        }
        if useful.isEmpty, let fault { throw .damaged(fault, last: nil) }
        return try ArchiveInventory(folder: folder, key: key, adding: useful)
    }

    /// The one cluster that has this id and name, where they are given, and whose history includes the moment. If none
    /// includes it, the nearest one, whose `index(at:)` then names the nearest moments.
    package func cluster(
        id: ClusterID? = nil, named name: String? = nil, covering moment: Moment = .end
    ) throws(ReplayError) -> ArchivedCluster {
        let fitting: [ArchivedCluster] = clusters.filter { $0.id == id ?? $0.id && $0.name == name ?? $0.name }
        guard let first = fitting.first else { throw .noSuchCluster(id?.description ?? name ?? "", among: clusters) }
        let covering: [ArchivedCluster] = fitting.filter { moment == .end || $0.whole.contains(moment) }
        guard covering.count < 2 else { throw .severalClusters(covering) }
        return covering.first ?? fitting.last { $0.end.isBefore(moment) } ?? first
    }
}

extension ArchivedCluster {
    /// Whether a piece that no period includes comes before a period that begins at or after the moment.
    fileprivate func hasPiecesWithoutBackup(from moment: Moment) -> Bool {
        guard !periods.isEmpty else { return !pieces.isEmpty }
        return zip([LogIndex(0)] + periods.map(\.end.index), periods.map(\.start)).contains { end, start in
            !start.isBefore(moment) && pieces.contains { $0.last > end && $0.first <= start.index }
        }
    }

    /// Whether the backup is in no period, and a piece continues it.
    fileprivate func gains(by backup: ArchivedBackup) -> Bool {
        let index = backup.point.index
        return backup.description.cluster == id && !periods.contains { $0.contains(.index(index)) }
            && pieces.contains { $0.first.previous <= index && index < $0.last }
    }
}
