import Core

/// Entries that all have one time, since the clocks were behind the log. That happens after a clock that was ahead is
/// corrected, so they were written during the time before theirs.
///
/// A leader then logs the unchanged time every `Limits.logTimeIdleMilliseconds`, which tells how long it lasted.
struct Standstill {
    private static let beat: Int64 = Limits.logTimeIdleMilliseconds
    /// So many pieces around a moment are read whole. Of later ones only some first frames are read.
    private static let nearPieces: Int = 24

    let cluster: ArchivedCluster
    let period: ArchivePeriod

    /// The last entry that is reliably before the time, and the last one of a standstill that may include the time.
    ///
    /// - Parameter entry: the last one that is not later than the time.
    func around(_ time: LogTime, after entry: ArchivePoint) -> ArchivePeriod? {
        var next = entry.time
        _ = try? cluster.forEachEntry(after: entry.index, through: min(entry.index.next, period.end.index)) {
            next = $0.time
        }
        let jump = next.milliseconds - entry.time.milliseconds
        for still in times(from: entry) {
            let earlier = LogTime(milliseconds: still.milliseconds - 1)
            guard let before = try? cluster.lastEntry(by: earlier, in: period),
                let last = try? cluster.lastEntry(by: still, in: period)
            else { continue }
            let stretch = ArchivePeriod(start: before.index < entry.index ? before : entry, end: last)
            // Its length is unknown if it still goes on, or if the nodes were down for a part of it.
            if last.index == period.end.index { return stretch }
            if jump > 3 * Self.beat, still.milliseconds - next.milliseconds <= jump { return stretch }
            var length = Self.beat
            _ = try? cluster.forEachEntry(after: before.index, through: last.index) {
                if $0.kind == .time { length += Self.beat }
            }
            // The leader counts ticks, which can be late.
            if still.milliseconds - time.milliseconds <= length + length / 20 { return stretch }
        }
        return nil
    }

    /// The times of standstills from the entry on, ascending. One that reaches back to the entry is the longer the
    /// further away it is, so the steps between the examined pieces can grow.
    private func times(from entry: ArchivePoint) -> [LogTime] {
        let all = cluster.pieces.filter { $0.last >= period.start.index && $0.first <= period.end.index }
        guard let first = all.firstIndex(where: { $0.last >= entry.index }) else { return [] }
        let pieces = Array(all[max(0, first - Self.nearPieces / 4)...])
        let offsets = sequence(first: 0) { $0 + 1 + $0 / 16 }.prefix { $0 < pieces.count - 1 } + [pieces.count - 1]
        var found: Set<LogTime> = []
        var timeAt: [LogIndex: LogTime] = [:]
        for offset in offsets {
            guard let span = try? pieces[offset].open(of: cluster.id, key: cluster.key).span else { continue }
            timeAt[span.last] = span.lastTime
            guard span.lastTime >= entry.time, !found.contains(span.lastTime),
                offset < Self.nearPieces || span.firstTime == span.lastTime
            else { continue }
            var previous = timeAt[span.before.index]
            for one in (try? cluster.read(pieces[offset]))?.entries ?? [] {
                if one.kind == .time, one.time == previous, one.time >= entry.time { found.insert(one.time) }
                previous = one.time
            }
        }
        return found.sorted()
    }
}
