import ClusterAdmin
import Console
import Core
import Recovery
import Replay

/// The entries from one moment through another. A time includes all entries that have it.
package struct WritePeriod: Sendable {
    /// The first write.
    package let since: Moment
    let until: Moment

    /// Both bounds are included.
    package init(since: Moment, until: Moment = .end) { (self.since, self.until) = (since, until) }

    /// Parses `--since` and `--until`. The latter includes the whole second or day that it names.
    package init(since first: String, until last: String?) throws(CommandError) {
        since = try Moment(first, of: "--since")
        until = try last.map(Self.end) ?? .end
        let isReversed: Bool =
            switch (since, until) {
            case (.index(let first), .index(let last)): last < first
            case (.time(let first), .time(let last)): last < first
            default: false
            }
        if isReversed { throw .usage("--until is before --since") }
    }

    /// Says how `--since` and `--until` were read.
    package func tell() {
        TimeOption.tell("--since", isReadAs: since.phrase)
        if until != .end { TimeOption.tell("--until", isReadAs: until.phrase) }
    }

    private static func end(_ text: String) throws(CommandError) -> Moment {
        let moment: Moment = try Moment(text, of: "--until")
        guard case .time(let time) = moment, !text.contains(".") else { return moment }
        if case .day = TimeOption(text) { return .time(LogTime(milliseconds: LocalDay(at: time.milliseconds).end - 1)) }
        return .time(LogTime(milliseconds: time.milliseconds / 1_000 * 1_000 + 999))
    }

    func contains(_ point: ArchivePoint) -> Bool { begins(by: point) && !ends(before: point) }

    /// Whether the entry is the period's first, or later.
    func begins(by point: ArchivePoint) -> Bool {
        switch since {
        case .end: false
        case .index(let index): index <= point.index
        case .time(let time): time <= point.time
        }
    }

    /// Whether no entry after this one can be in the period.
    func isOver(at point: ArchivePoint) -> Bool { until == .index(point.index) || ends(before: point) }

    private func ends(before point: ArchivePoint) -> Bool {
        switch until {
        case .end: false
        case .index(let index): index < point.index
        case .time(let time): time < point.time
        }
    }

    /// The cluster with this id; without one, the only cluster that lasts into the period, or else the newest.
    package func cluster(in inventory: ArchiveInventory, id: ClusterID?) throws(CommandError) -> ArchivedCluster {
        let fitting: [ArchivedCluster] = inventory.clusters.filter { begins(by: $0.end) && !isOver(at: $0.whole.start) }
        guard id != nil || fitting.count < 2 else { throw CommandError(ReplayError.severalClusters(fitting)) }
        do throws(ReplayError) {
            return try inventory.cluster(id: id ?? (fitting.first ?? inventory.clusters.last)?.id)
        } catch { throw CommandError(error) }
    }

    /// This period, or from the beginning of the stretch on if the log's time was wrong at `since`.
    func widened(in cluster: ArchivedCluster) -> WritePeriod {
        guard let stretch = cluster.misdatedStretch(at: since) else { return self }
        return WritePeriod(since: .index(stretch.start.index.next), until: until)
    }

    /// The last archived index before the period. Throws if that cannot be restored, or if the log's time was wrong at
    /// either bound.
    func base(in cluster: ArchivedCluster) throws(ReplayError) -> LogIndex {
        for bound in [since, until] {
            if let stretch = cluster.misdatedStretch(at: bound) { throw .misdated(bound, stretch) }
        }
        // The period may be in the piece that is still open.
        guard begins(by: cluster.end) else { return try cluster.index(at: .end) }
        if let first = cluster.periods.first?.start, first.index == LogIndex(0), begins(by: first) {
            return first.index
        }
        switch since {
        case .end: return try cluster.index(at: .end)
        case .index(let index): return try cluster.index(at: .index(max(index, LogIndex(1)).previous))
        case .time(let time): return try cluster.index(at: .time(LogTime(milliseconds: time.milliseconds - 1)))
        }
    }
}

extension LogEntry {
    var point: ArchivePoint { ArchivePoint(index: index, time: time) }
}
