import Archive
import Core
import NodeFiles

/// The days that a drill neither lists nor reads. A year has millions of pieces, and a mount keeps every name that it
/// has listed. A day that the archive lacks is not among them, so its absence still shows.
package struct DrillDays: Sendable {
    /// Skips nothing.
    package static let all: DrillDays = .init()

    /// The folders of the skipped days, relative to the archive's.
    package private(set) var skippedFolders: Set<String> = []
    private var skippedDays: [PieceName.Tree: Set<LocalDay>] = [:]

    private init() {}

    /// Skips the days before `since`, except one of each tree and the last of each node. Lists only days. Blocks.
    ///
    /// - Parameter choice: any number from 0 on, which selects the older day.
    init(since: LocalDay, in copy: ArchiveFolder, choice: Int) throws(DiskError) {
        for tree in PieceName.Tree.allCases {
            var older: [LocalDay: [String]] = [:]
            for cluster in try copy.clusters(in: tree) {
                for series in try copy.allSeries(of: cluster, in: tree) {
                    for day in try series.days().dropLast() where day < since {
                        older[day, default: []].append(series.dayPath(day))
                    }
                }
            }
            let days = older.keys.sorted()
            if !days.isEmpty { older[days[choice % days.count]] = nil }
            skippedDays[tree] = Set(older.keys)
            skippedFolders.formUnion(older.values.joined())
        }
    }

    /// Whether a day of the tree that meets the condition is skipped.
    func skips(_ tree: PieceName.Tree, where condition: (LocalDay) -> Bool) -> Bool {
        guard let days = skippedDays[tree] else { return false }
        return days.contains(where: condition)
    }
}
