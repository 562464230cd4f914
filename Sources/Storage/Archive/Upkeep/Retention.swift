import Core

/// Removes a node's old pieces, the oldest first, also those of its earlier clusters. It removes no piece that waits in
/// the outbox, and none that follows its cluster's newest verified backup, or the newest backup if none is verified.
///
/// A disk that is short of space gets back the pieces before the newest verified backup, if the far store has them.
struct Retention {
    /// The pieces that one run removes, so that a backlog does not hold up new pieces.
    private static let removalsMax: Int = 2_000
    /// The term of the packages' timer, which the answer to an erasure assumes unless `keep_days` is longer.
    private static let backupDays: Int = 30

    private let store: PieceStore
    private let settings: ArchiveSettings
    private let logKeepDays: Int
    private var sizes: SeriesSize
    /// The pieces that the last run has removed.
    private(set) var removals: Int = 0

    init(_ store: PieceStore, settings: ArchiveSettings, logKeepDays: Int) {
        (self.store, self.settings, self.logKeepDays) = (store, settings, logKeepDays)
        sizes = SeriesSize(store.series(in: .pieces))
    }

    /// Returns false if more is to be removed.
    ///
    /// - Parameter last: stays, since the node continues after it.
    mutating func run(today: LocalDay, backups: FolderBackups, last: PiecePath?) throws(DiskError) -> Bool {
        removals = 0
        for tree in PieceName.Tree.allCases {
            let days: Int = tree == .pieces ? settings.keepDays : logKeepDays
            let firstKept: LocalDay = .init(rawValue: today.rawValue - Int32(days))
            for cluster in try store.folder.clusters(in: tree) {
                let files: [FolderBackups.File] = backups.all(of: cluster)
                // A backup whose key is missing for now may need any piece.
                let none: LogIndex = .init(backups.hasUnreadable && cluster == store.origin.cluster ? 0 : .max)
                let backup: LogIndex = (files.last(where: \.isVerified) ?? files.last)?.index ?? none
                let series: PieceSeries = store.folder.series(of: store.origin.node, cluster: cluster, in: tree)
                let isNeeded: (PiecePath) -> Bool = { $0 == last || $0.name.indexes?.upperBound ?? backup > backup }
                try trim(series, before: firstKept, isNeeded: isNeeded)
                for aside in try store.folder.logSeries(of: cluster)
                where tree == .pieces && aside.node.hasPrefix(series.node + "~") {
                    // They continue the last backup until the new history has one.
                    let awaitsBackup: Bool = files.isEmpty && cluster == store.origin.cluster
                    try trim(aside, before: firstKept) { _ in awaitsBackup }
                }
                if store.hasOutbox, tree == .pieces, files.contains(where: \.isVerified), try store.isShortOfSpace() {
                    try trim(series, before: LocalDay(rawValue: .max)) { [store] in
                        isNeeded($0) || (try? store.isShortOfSpace()) != true
                    }
                }
                let outbox: PieceSeries = store.folder.outbox.series(of: series.node, cluster: cluster, in: tree)
                for day in try outbox.days() where day < today { removeIfEmpty(day, of: outbox) }
            }
        }
        return removals < Self.removalsMax
    }

    /// The path of a backup, or else of a day of pieces, that is kept beyond the day that the answer to an erasure
    /// names. All clusters and nodes count. A folder that cannot be read is passed over, and raises no alarm.
    func overdue(today: LocalDay, backups: FolderBackups) -> String? {
        func isOverdue(_ day: LocalDay, _ term: Int) -> Bool { Int(today.rawValue) - Int(day.rawValue) > term + 1 }
        let (folder, term): (ArchiveFolder, Int) = (store.folder, settings.keepDays)
        if let oldest = backups.oldestOfTimer, isOverdue(LocalDay(at: oldest.time), max(Self.backupDays, term)) {
            return folder.path + "/" + oldest.name
        }
        for cluster in (try? folder.clusters(in: .pieces)) ?? [] {
            for series in (try? folder.logSeries(of: cluster)) ?? [] {
                for day in (try? series.days()) ?? []
                where isOverdue(day, term) && (try? series.pieces(on: day))?.isEmpty == false {
                    return "\(folder.path)/\(series.path)/\(day.folderName)"
                }
            }
        }
        return nil
    }

    private mutating func trim(
        _ series: PieceSeries, before firstKept: LocalDay, isNeeded: (PiecePath) -> Bool
    ) throws(DiskError) {
        let bound: Int? = series.path == store.series(in: .pieces).path ? settings.keepBytes : nil
        var total: Int?
        for day in try series.days() where day < firstKept || bound != nil {
            for piece in try series.pieces(on: day) {
                guard removals < Self.removalsMax, !isNeeded(piece) else { return }
                if store.hasOutbox, try store.disk.exists(store.folder.outbox.path(of: piece)) { return }
                if day >= firstKept, let bound {
                    if total == nil { total = try sizes.total() }
                    guard let bytes = total, bytes > bound else { return }
                    total = try bytes - sizes.size(of: piece)
                }
                try store.disk.remove(store.folder.path(of: piece))
                removals += 1
            }
            removeIfEmpty(day, of: series)
        }
    }

    private func removeIfEmpty(_ day: LocalDay, of series: PieceSeries) {
        try? store.disk.removeFolder("\(series.folder.path)/\(series.path)/\(day.folderName)")
    }
}
