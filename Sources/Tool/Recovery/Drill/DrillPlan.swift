import Archive
import Core
import Replay

/// What a drill restores, compares and reads.
struct DrillPlan {
    /// The backup to begin with; nil for the empty state.
    let base: ArchivedBackup?
    /// The later backups that the replay must reproduce: the newest verified one, and the newest of all.
    let targets: [ArchivedBackup]
    /// The last index of any piece, or else that of `base`.
    let end: LogIndex
    /// The day of `base`. No file since then may have expired.
    let since: LocalDay
    /// The pieces of the log from that day on.
    let pieces: ArraySlice<ArchivedPiece>

    /// - Parameters:
    ///   - runStart: a node knows that it has a gap, or no pieces, before this index.
    ///   - accepted: losses before this index are accepted, so no earlier backup is restored.
    init(_ cluster: ArchivedCluster, runStart: LogIndex = LogIndex(0), accepted: LogIndex = LogIndex(0)) {
        let last: LogIndex = cluster.pieces.map(\.last).max() ?? LogIndex(0)
        let reach: LogIndex = cluster.periods.last { $0.start.index <= last }?.start.index ?? runStart
        let start: LogIndex = max(accepted, min(runStart, reach))
        let usable: [ArchivedBackup] = cluster.backups.filter { $0.point.index >= start }
        let verified: [ArchivedBackup] = usable.filter { $0.path.hasSuffix("-verified.kho") }
        let newest: ArchivedBackup? = verified.last ?? usable.last
        func isEarlier(_ backup: ArchivedBackup) -> Bool { backup.point.index < newest?.point.index ?? LogIndex(0) }
        // Two nodes verify their daily backups within minutes, and the drill must cover the day.
        let before: ArchivedBackup? =
            verified.last { isEarlier($0) && $0.description.node == newest?.description.node }
            ?? usable.last(where: isEarlier)
        let beginsEmpty: Bool = cluster.pieces.first?.first == LogIndex(1) && start == LogIndex(0)
        let base: ArchivedBackup? = before ?? (beginsEmpty ? nil : newest)
        let since: LocalDay = LocalDay(at: base?.point.time.milliseconds ?? 0)
        (self.base, self.since, end) = (base, since, max(last, base?.point.index ?? last))
        targets = usable.filter { $0 != base && ($0 == newest || $0 == usable.last) }
        let earlier: Int? = cluster.pieces.lastIndex {
            $0.last <= base?.point.index ?? LogIndex(0) && Self.isBefore(since, $0.path)
        }
        pieces = cluster.pieces[(earlier.map { $0 + 1 } ?? 0)...]
    }

    /// Whether a piece's folder, or the name of a timer's backup, has an earlier day.
    static func isBefore(_ day: LocalDay, _ path: String) -> Bool {
        let name: Substring = path.split(separator: "/").dropLast(path.hasSuffix(".piece") ? 1 : 0).last ?? ""
        let text: Substring = name.lastIndex(of: "T").map { name[..<$0] } ?? name
        return LocalDay(folderName: String(text.suffix(10))).map { $0 < day } ?? false
    }
}
