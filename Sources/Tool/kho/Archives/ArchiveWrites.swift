import ArgumentParser
import ClusterAdmin
import Console
import Recovery
import Replay
import Reports
import Undo

extension ArchiveCommand {
    /// `kho archive writes`
    struct Writes: AsyncParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "List who wrote to a dataset, when, and how much.",
            discussion: """
                Each row is a run of writes by one command or connection. kho dataset undo takes its log indexes. \
                Refused and retried writes are not counted. The exit status is 2 if the archive lacks a part of the \
                period.
                """)
        @Argument(help: "Directory of the archive.", completion: .directory)
        var directory: String?
        @Option(help: ArgumentHelp("Dataset code.", valueName: "code"))
        var dataset: String
        @Option(help: ArgumentHelp("Log index or time of the first write.", valueName: "moment"))
        var since: String = "24h"
        @Option(help: ArgumentHelp("Log index or time of the last write (default: now).", valueName: "moment"))
        var until: String?
        @OptionGroup var archive: ArchiveOptions
        @OptionGroup var space: ScratchOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let period: WritePeriod = try WritePeriod(since: since, until: until)
            period.tell()
            let inventory: ArchiveInventory = try archive.open(directory, reaching: period.since)
            let scratch: ArchiveScratch = try space.make(for: inventory.clusters)
            defer { scratch.remove() }
            let chosen: ArchivedCluster = try period.cluster(in: inventory, id: archive.clusterID()).present
            let (cluster, isBehind): (ArchivedCluster, Bool) = try await LiveArchive.settled(
                chosen, in: inventory.folder, for: period)
            let search: WriteSearch = try WriteSearch(
                cluster, dataset: dataset, period: period, in: scratch.path, isBehind: isBehind)
            // A pager may keep the output waiting, or end the process by SIGPIPE.
            scratch.remove()
            var report: Report = search.report
            report.completeness = Completeness(
                search.omissions,
                remedy: cluster.fork?.error.remedy ?? "kho archive list, which shows what can be restored")
            output.print(report)
        }
    }
}
