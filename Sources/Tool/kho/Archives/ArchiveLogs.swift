import ArgumentParser
import ClusterAdmin
import Console
import Core
import NodeFiles
import Recovery
import Reports
import Standalone

extension ArchiveCommand {
    /// `kho archive logs`
    struct Logs: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Write the archived disclosure logs and audit files to a directory.",
            discussion: """
                Search the directory with kho disclosure search --files. Its files are not encrypted. If lines are \
                missing, the rest is written and the exit status is 2.

                On a query node that has lost its disclosure log, --put-back returns the archived files to it. The \
                node may be running.
                """)
        @Argument(help: "Directory of the archive.", completion: .directory)
        var directory: String?
        @Option(help: ArgumentHelp("Only the files of this node.", valueName: "name"))
        var node: String?
        @Option(help: ArgumentHelp("New or empty directory to write.", valueName: "directory"), completion: .directory)
        var to: String?
        @Option(
            help: ArgumentHelp(
                "In place of --to: return the disclosure log to the node with this configuration file.",
                valueName: "file"), completion: .file(extensions: ["toml"]))
        var putBack: String?
        @OptionGroup var archive: ArchiveOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            try DisclosureCommand.refuseRepeats(of: ["--node"])
            guard (self.to == nil) != (putBack == nil) else {
                throw CommandError.usage("give either --to or --put-back")
            }
            var home: NodeConfiguration?
            if let putBack { home = try NodeConfiguration.loadForCommand(putBack) }
            let place = try ArchivePlace.find(
                folder: directory ?? home?.archive?.folder, key: archive.key.path ?? home?.backupKey
            ) { () throws(CommandError) in try Settings.current(Reach(), contextName: archive.context.context) }
            var logs: LogExtraction = try .init(
                place.folder, key: NodeCommand.SealedFile.key(at: place.key), cluster: archive.choice.id(),
                node: node ?? home?.name)
            let to: String = self.to ?? home?.disclosures.folder ?? ""
            var back: LogReturn?
            if let home { back = try LogReturn(to: to, besides: home.data) }
            let parent: String = try back?.folder ?? LogExtraction.folder(above: to)
            let scratch: ArchiveScratch = try ArchiveScratch(in: parent)
            defer { scratch.remove() }
            let extracted: String = back == nil ? to : scratch.path + "/all"
            try logs.write(to: extracted, by: scratch.path)
            if let back {
                let count: Int = try back.take(from: extracted)
                StandardStreams.note("files that were put back into \(to): \(HumanText.grouped(count))")
            }
            var report: Report = logs.report
            report.completeness = Completeness(logs.faults.abridged, remedy: "another copy of the archive")
            output.print(report)
            StandardStreams.note("a node may have logged more after its last archived line")
        }
    }
}
