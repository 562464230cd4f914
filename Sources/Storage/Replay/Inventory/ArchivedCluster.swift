import Archive
import Backup
import Core
import Store

/// One cluster's backups and pieces in an archive, and the moments to which they can be replayed.
package struct ArchivedCluster: Sendable {
    package let id: ClusterID
    package let name: String
    /// By ascending index.
    package let backups: [ArchivedBackup]
    /// Those of all nodes, by their first index.
    package let pieces: [ArchivedPiece]
    /// The pieces that were found faulty while they were listed.
    package let faults: [ArchiveFault]
    /// Nil unless the cluster is known to have lost a history.
    package let fork: HistoryFork?
    /// As its backups have it, so perhaps an ancestor's.
    package private(set) var descent: Descent?
    /// The restorable periods, ascending. Each begins with a backup or at index 0, and lasts while pieces follow.
    package private(set) var periods: [ArchivePeriod] = []
    /// From the first restorable entry, or else the first of all, to the last entry of any file.
    package private(set) var whole: ArchivePeriod
    let key: BackupKey
    private let folder: String

    /// The last entry of any file. It is not restorable if a gap precedes it.
    package var end: ArchivePoint { whole.end }

    /// `end`, unless only backups follow a period. Then it is that period's end: a backup can be ahead of the pieces
    /// that are still open, so what lies between may yet arrive.
    package var settledEnd: ArchivePoint {
        let last: LogIndex = lastInPieces
        return periods.first { $0.end.index >= last }?.end ?? end
    }

    var lastInPieces: LogIndex { pieces.lazy.map(\.last).max() ?? LogIndex(0) }

    /// What cannot be restored. A gap starts at the end of a period, and ends at the next one or at `end`.
    package var gaps: [ArchivePeriod] {
        guard !periods.isEmpty else { return [whole] }
        return zip(periods.map(\.end), periods.dropFirst().map(\.start) + [end])
            .filter { $0.index < $1.index }.map { ArchivePeriod(start: $0, end: $1) }
    }

    init(
        id: ClusterID, name: String, backups: [ArchivedBackup], listing: PieceListing, in folder: String, key: BackupKey
    ) {
        self.folder = folder
        (self.id, self.name, self.key, pieces, faults) = (id, name, key, listing.pieces, listing.faults)
        fork = listing.fork ?? HistoryFork(among: listing.ends + backups.map { ($0.path, $0.point) })
        self.backups = backups.sorted { $0.point.index < $1.point.index }
        var first: ArchivePoint = .init(index: pieces.first?.first.previous ?? LogIndex(0), time: .zero)
        whole = ArchivePeriod(start: first, end: first)
        first.time = firstSpan(of: pieces)?.firstTime ?? .zero

        let beginsAtOne: Bool = pieces.first?.first == LogIndex(1)
        var rest: ArraySlice<ArchivedPiece> = pieces[...]
        for start in (beginsAtOne ? [first] : []) + self.backups.map(\.point) {
            if let period = periods.last, start.index <= period.end.index { continue }
            var last: LogIndex = start.index
            while let piece = rest.first, piece.first.previous <= last { last = max(last, rest.removeFirst().last) }
            periods.append(ArchivePeriod(start: start, end: point(at: last)))
        }
        let end: ArchivePoint? = rest.map(\.last).max().map(point(at:)) ?? periods.last?.end
        whole = ArchivePeriod(start: periods.first?.start ?? first, end: end ?? first)
        for backup in self.backups.reversed() where backup.point.index.rawValue >= Founding.gap {
            guard let chunk = backup.firstChunk(key: key) else { continue }
            descent = Descent(inFirstChunk: chunk)
            break
        }
    }

    /// The cluster as the folder has it now, if a node has added a later piece or noted a fork; otherwise nil.
    /// To find that out, it lists only each node's last day.
    package func grown() throws(ReplayError) -> ArchivedCluster? {
        let archive: ArchiveFolder = .init(folder)
        let known: LogIndex = lastInPieces
        let hasGrown: Bool? = try? archive.nodes(of: id, in: .pieces).contains { node in
            let series: PieceSeries = archive.series(of: node, cluster: id, in: .pieces)
            guard let last = try series.last()?.name.indexes?.upperBound else { return false }
            return try last > known || fork == nil && LostEnd(of: series).map { last <= $0.index } == true
        }
        // The whole listing reports a folder that cannot be read.
        guard hasGrown != false else { return nil }
        return try ArchiveInventory(folder: folder, key: key, adding: backups).cluster(id: id).present
    }

    /// The cluster without the files from before an accepted loss. They may be of the lost history, and only a
    /// restoration sorts them. Blocks, since it opens the pieces that may be of that history.
    package var present: ArchivedCluster {
        guard let end = fork?.lostEnd, end.isAccepted, let index = end.closedAt, let since = end.closedSince else {
            return self
        }
        let day = LocalDay(at: since.milliseconds).folderName
        let later = pieces.filter { piece in
            guard piece.last >= index, piece.folder.hasSuffix("/\(piece.node)/\(piece.day)") else { return false }
            return piece.day > day || (firstSpan(of: [piece])?.lastTime ?? since) >= since
        }
        return ArchivedCluster(
            id: id, name: name, backups: backups.filter { $0.point.time >= since },
            listing: PieceListing(later, of: self), in: folder, key: key)
    }

    /// The last entry of any piece; nil without one.
    package var endOfPieces: ArchivePoint? { pieces.isEmpty ? nil : point(at: lastInPieces) }

    /// The first frame of the first of these pieces that has a sound one. Only a few are tried.
    private func firstSpan(of pieces: some Sequence<ArchivedPiece>) -> PieceSpan? {
        for piece in pieces.prefix(8) { if let opened = try? piece.open(of: id, key: key) { return opened.span } }
        return nil
    }

    /// The last entry of a backup or piece. If the piece is damaged, the time is that of an earlier entry.
    func point(at index: LogIndex) -> ArchivePoint {
        let before: [ArchivedPiece] = pieces.filter { $0.last <= index }.sorted { $0.last < $1.last }
        let backup: LogTime = backups.last { $0.point.index <= index }?.point.time ?? .zero
        return ArchivePoint(index: index, time: max(backup, firstSpan(of: before.reversed())?.lastTime ?? .zero))
    }

    // MARK: Moments

    /// The restorable period that includes the moment. Throws with the nearest moments if there is none.
    package func period(at moment: Moment) throws(ReplayError) -> ArchivePeriod {
        if let period = periods.last(where: { $0.contains(moment == .end ? .index(end.index) : moment) }) {
            return period
        }
        throw outside(moment)
    }

    /// The error for a moment that no period includes.
    func outside(_ moment: Moment) -> ReplayError {
        let before: ArchivePoint? = periods.last { $0.end.isBefore(moment) }?.end
        // If the last piece is damaged, the archive's end is not known.
        if end.isBefore(moment), let piece = pieces.last(where: { $0.last == end.index }),
            let fault = faults.first(where: { $0.path == piece.path })
        {
            return .damaged(fault, last: before.map { min($0.index, piece.first.previous) })
        }
        return .outside(moment, before: before, after: periods.first { $0.start.isAfter(moment) }?.start, end: end)
    }

    /// The index of a restorable moment. A time at which the log's time lagged or stood still is refused.
    package func index(at moment: Moment) throws(ReplayError) -> LogIndex {
        if let stretch = misdatedStretch(at: moment) { throw .misdated(moment, stretch) }
        let period: ArchivePeriod = try period(at: moment)
        if case .index(let index) = moment { return index }
        guard case .time(let time) = moment else { return period.end.index }
        return try lastEntry(by: time, in: period).index
    }

    /// The stretch in which the log's time lagged or stood still at this moment: the last entry before it, and its last
    /// archived one. A time after a period's end is in the stretch with which that period ends.
    package func misdatedStretch(at moment: Moment) -> ArchivePeriod? {
        guard case .time(let time) = moment, let period = periods.last(where: { !$0.start.isAfter(moment) }),
            let found = try? lastEntry(by: min(time, period.end.time), in: period)
        else { return nil }
        return LaggingStretch.around(found, in: period) { try? lastEntry(by: $0, in: period) }
            ?? Standstill(cluster: self, period: period).around(time, after: found)
    }

    /// The last entry that is not later than a time of the period. Bisects the pieces, and reads one of each node.
    func lastEntry(by time: LogTime, in period: ArchivePeriod) throws(ReplayError) -> ArchivePoint {
        var found: ArchivePoint = period.start
        if let backup = backups.last(where: { $0.point.time <= time }), backup.point.index > found.index {
            found = backup.point
        }
        var start: LogIndex = found.index
        var rest: ArraySlice<ArchivedPiece> = pieces.drop { $0.first <= start }.prefix { $0.first <= period.end.index }
        while !rest.isEmpty {
            let middle: Int = rest.startIndex + rest.count / 2
            if let span = firstSpan(of: [rest[middle]]), span.firstTime <= time {
                (start, rest) = (span.before.index, rest[(middle + 1)...])
            } else {
                rest = rest[..<middle]
            }
        }
        var log: ArchiveLog = .init(self, after: start)
        while let entries = try log.next(through: period.end.index) {
            for entry in entries {
                if entry.time > time { return ArchivePoint(index: entry.index.previous, time: found.time) }
                found = ArchivePoint(index: entry.index, time: entry.time)
            }
        }
        return ArchivePoint(index: period.end.index, time: found.time)
    }

    // MARK: Entries

    /// Reads and authenticates a whole piece.
    package func read(_ piece: ArchivedPiece) throws(ArchiveFault) -> PieceContent {
        try PieceContent(piece, of: id, key: key)
    }

    /// Calls with each entry of a range, from whichever nodes have it. Returns the pieces that were passed over.
    @discardableResult
    package func forEachEntry(
        after start: LogIndex, through end: LogIndex, _ body: (LogEntry) -> Void
    ) throws(ReplayError) -> [ArchiveFault] {
        var log: ArchiveLog = .init(self, after: start)
        while let entries = try log.next(through: end) { entries.forEach(body) }
        return log.faults
    }
}
