import ClusterAdmin
import Console
import Core
import Localization
import Records
import Recovery
import Replay

/// `kho archive writes`: the runs of writes to one dataset, in every restorable part of a period.
package struct WriteSearch {
    private(set) var runs: WriteRuns = .init()
    /// The parts of the period that could not be searched.
    package private(set) var omissions: [Message] = []
    private let cluster: ArchivedCluster
    private let code: String

    /// Replays the period, since only applying an entry tells whether it was refused.
    ///
    /// - Parameter isBehind: as `LiveArchive.settled` has found.
    package init(
        _ cluster: ArchivedCluster, dataset code: String, period: WritePeriod, in scratch: String,
        isBehind: Bool = false
    ) throws(CommandError) {
        (self.cluster, self.code) = (cluster, code)
        if let fork = cluster.fork { omissions += [HistoryFork.finding, fork.evidence] }
        if isBehind { omissions.append(LiveArchive.lag) }
        var endsEarly: Bool = isBehind || !LiveArchive.isLive(cluster)
        if case .index = period.until { endsEarly = true }
        let settled: ArchivePoint = cluster.settledEnd
        let isBackupAhead: Bool = settled != cluster.end && period.begins(by: cluster.end)
        let last: ArchivePoint = isBackupAhead ? settled : cluster.end
        if endsEarly || isBackupAhead, !period.isOver(at: last) {
            omissions.append("the archive ends with \(last.phrase); later writes are not listed")
        }
        let parts: [ArchivePeriod] = cluster.periods.filter {
            period.begins(by: $0.end) && !period.isOver(at: $0.start)
        }
        var (isKnown, codes): (Bool, [String]) = (parts.isEmpty, [])
        do throws(ReplayError) {
            if parts.isEmpty { _ = try cluster.index(at: period.since) }
            for part in parts {
                let base: LogIndex = period.begins(by: part.start) ? part.start.index : try period.base(in: cluster)
                let end: LogIndex = period.isOver(at: part.end) ? try cluster.index(at: period.until) : part.end.index
                let writes: WriteReplay = try WriteReplay(cluster, dataset: code, base: base, in: scratch)
                try writes.advance(through: end) { if !$0.operations.isEmpty { runs.add($0) } }
                writes.replay.warnOfFaults()
                (isKnown, codes) = (isKnown || !writes.versions.isEmpty, writes.catalogue.datasets.map(\.code))
            }
        } catch { throw cluster.fork?.error ?? CommandError(error) }
        if let first = cluster.periods.first?.start, first.index > LogIndex(0), period.begins(by: first) {
            let lack: Message = "the archive begins after \(first.phrase); earlier writes are not listed"
            let hint: Message = "if this is a node's folder, a mount of the off-site store may have earlier backups"
            omissions.append("\(lack); \(hint)")
        }
        for gap in cluster.gaps where period.begins(by: gap.end) && !period.isOver(at: gap.start) {
            guard gap.start.index < settled.index else { continue }
            omissions.append("writes in the gap between \(gap.start.phrase) and \(gap.end.phrase) are not listed")
        }
        guard isKnown else {
            if let fork = cluster.fork { throw fork.error }
            let lack: Message = "the archive has no dataset \(code) in this period"
            throw .badData(lack.suggesting(code, among: codes), details: omissions)
        }
    }

    /// The runs as a table.
    package var report: Report {
        let rows: [Document] = runs.all.map { Self.row(of: $0) }
        return Report(
            schema: "kho.archive.writes/1",
            body: [
                "dataset": .string(code), "clusterID": .string(cluster.id.description),
                "endIndex": .int(Int64(cluster.end.index.rawValue)),
                "endTime": .string(TimestampText.write(cluster.end.time.milliseconds)),
                "complete": .bool(omissions.isEmpty), "runs": .array(rows),
            ], rows: "runs", columns: Self.columns, heading: cluster.line.description)
    }

    static func row(of run: WriteRuns.Run) -> Document {
        [
            "firstTime": .string(TimestampText.write(run.first.time.milliseconds)),
            "lastTime": .string(TimestampText.write(run.last.time.milliseconds)),
            "firstIndex": .int(Int64(run.first.index.rawValue)), "lastIndex": .int(Int64(run.last.index.rawValue)),
            "principal": .string(run.principal), "puts": .int(Int64(run.puts)),
            "updates": .int(Int64(run.updates)), "deletions": .int(Int64(run.deletions)),
            "erasures": .int(Int64(run.erasures)), "load": run.load.map { .int(Int64($0.rawValue)) } ?? .null,
        ]
    }

    static var columns: [Table.Column] {
        [
            .init("FIRST TIME", "firstTime"), .init("LAST TIME", "lastTime"), .init("FIRST INDEX", "firstIndex"),
            .init("LAST INDEX", "lastIndex"), .init("PRINCIPAL", "principal"), .init("PUTS", "puts", .count),
            .init("UPDATES", "updates", .count), .init("DELETIONS", "deletions", .count),
            .init("ERASURES", "erasures", .count), .init("LOAD", "load"),
        ]
    }
}
