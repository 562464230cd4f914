import ArgumentParser
import ClusterAdmin
import Console
import Core
import Records
import Recovery
import Replay

extension ArchiveCommand {
    /// `kho archive list`
    struct List: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "List the periods that can be restored, and the gaps.",
            discussion: """
                Reads the file names of the pieces, and opens only a few. A missing end cannot be detected, so check \
                the time of the last entry. The exit status is 2 if a file cannot be read, or the cluster has lost the \
                archived history.
                """, aliases: ["ls"])
        @Argument(help: "Directory of the archive.", completion: .directory)
        var directory: String?
        @Flag(help: "Open every file, to find out which lines of the key file are still needed.")
        var keys: Bool = false
        @OptionGroup var archive: ArchiveOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let inventory: ArchiveInventory = try archive.open(directory)
            let clusters: [ArchivedCluster] =
                (archive.choice.clusterID == nil ? inventory.clusters : [try archive.cluster(in: inventory)]).map(
                    \.present)
            let faults: [Document] = inventory.faults.map {
                ["file": .string($0.path), "fault": .string($0.reason.description)]
            }
            let replaced = clusters.compactMap { old in
                old.lastIndex(replacedByOneOf: clusters).map {
                    Document.Member(old.id.description, .int(Int64(clamping: $0.rawValue)))
                }
            }
            let usage: KeyReport = .init(inventory.key, in: inventory.folder, opensAll: keys)
            var report: Report = .init(
                schema: "kho.archive.list/1",
                body: [
                    "periods": .array(clusters.flatMap(Self.rows)), "faults": .array(faults), "keys": usage.document,
                    "replaced": .object(replaced),
                ], rows: "periods",
                columns: [
                    .init("CLUSTER ID", "clusterID"), .init("STATE", "state", .words),
                    .init("FIRST TIME", "firstTime"), .init("LAST TIME", "lastTime"),
                    .init("FIRST INDEX", "firstIndex", .count), .init("LAST INDEX", "lastIndex", .count),
                    .init("BACKUPS", "backups", .count), .init("NODES", "nodes"),
                ], heading: clusters.map(\.line.description).joined(separator: "\n"),
                omittedInText: clusters.count == 1 ? ["clusterID", "replaced"] : ["replaced"])
            report.lines = { [sentences = usage.sentences] language in sentences.map { ("key", language.text($0)) } }
            output.print(report)
            usage.advise()
            StandardStreams.note("this list goes by the names of the files; kho archive verify checks their contents")
            // A cluster that has a successor needs no new archive.
            if let fork = clusters.last?.fork { throw fork.error }
            if !faults.isEmpty { throw ExitCode(ExitStatus.checkFailed.rawValue) }
        }

        /// A gap's indexes are those that cannot be restored, and its times those of the entries around it.
        static func rows(of cluster: ArchivedCluster) -> [Document] {
            var rows: [(first: LogIndex, row: Document)] = cluster.gaps.map { gap in
                let first: LogIndex = gap.start.index.next
                let isClosed: Bool = cluster.periods.contains { $0.start == gap.end }
                let last: LogIndex = max(first, isClosed ? gap.end.index.previous : gap.end.index)
                return (first, row("gap", gap, first...last, of: cluster))
            }
            rows += cluster.periods.map {
                (
                    $0.start.index,
                    row(cluster.fork == nil ? "restorable" : "diverged", $0, $0.start.index...$0.end.index, of: cluster)
                )
            }
            return rows.sorted { $0.first < $1.first }.map(\.row)
        }

        private static func row(
            _ state: String, _ period: ArchivePeriod, _ indexes: ClosedRange<LogIndex>, of cluster: ArchivedCluster
        ) -> Document {
            let nodes: Set<String> = Set(
                cluster.pieces.lazy.filter { indexes.overlaps($0.first...$0.last) }.map(\.node))
            let backups: Int = cluster.backups.count { indexes.contains($0.point.index) }
            return [
                "cluster": .string(cluster.name), "clusterID": .string(cluster.id.description), "state": .string(state),
                "firstTime": .string(TimestampText.write(period.start.time.milliseconds)),
                "lastTime": .string(TimestampText.write(period.end.time.milliseconds)),
                "firstIndex": .int(Int64(clamping: indexes.lowerBound.rawValue)),
                "lastIndex": .int(Int64(clamping: indexes.upperBound.rawValue)), "backups": .int(Int64(backups)),
                "nodes": .array(nodes.sorted().map(Document.string)),
            ]
        }
    }
}
