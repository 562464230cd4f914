import Archive
import Backup
import Core

/// What an archive's folder holds. It reads the names of all files, the first frame of each backup, and that of a few
/// pieces. Nothing is written.
package struct ArchiveInventory: Sendable {
    package let folder: String
    /// The keys with which it was read.
    package let key: BackupKey
    /// By the time of their last entry.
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
        clusters.sort { $0.end.time < $1.end.time }
    }

    /// Whether a cluster has pieces from before its first backup, and the moment is not after that backup.
    package func lacksBackup(before moment: Moment) -> Bool {
        clusters.contains { $0.uncovered != nil && !$0.whole.start.isBefore(moment) }
    }

    /// This archive with those backups of another folder from which its earlier pieces can be replayed. Backups that
    /// cannot be read are passed over.
    package func addingEarlierBackups(from other: String) throws(ReplayError) -> ArchiveInventory {
        let names: [String]
        do throws(DiskError) { names = try SystemDisk.shared.names(in: other) } catch {
            throw .file(FileError(operation: "open", path: error.path, code: error.errno))
        }
        let earlier = names.filter { $0.hasSuffix(".kho") }
            .compactMap { try? ArchivedBackup(path: other + "/" + $0, key: key) }
            .filter { backup in
                clusters.first { $0.id == backup.description.cluster }?.uncovered?.contains(backup.point.index) == true
            }
        return try ArchiveInventory(folder: folder, key: key, adding: earlier)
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
    /// The indexes from before the first piece up to the first restorable one; nil if no piece precedes that.
    fileprivate var uncovered: Range<LogIndex>? {
        guard let first = pieces.first?.first.previous, let start = periods.first?.start.index, first < start else {
            return nil
        }
        return first..<start
    }
}
