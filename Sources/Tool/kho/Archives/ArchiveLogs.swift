import ArgumentParser
import ClusterAdmin
import Console
import Core
import Recovery

extension ArchiveCommand {
    /// `kho archive logs`
    struct Logs: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            abstract: "Write the archived disclosure logs and audit files to a directory.",
            discussion: """
                Search the directory with kho disclosure search --files. Its files are not encrypted. If lines are \
                missing, the rest is written and the exit status is 2.
                """)
        @Argument(help: "Directory of the archive.", completion: .directory)
        var directory: String?
        @Option(help: ArgumentHelp("Only the files of this node.", valueName: "name"))
        var node: String?
        @Option(help: ArgumentHelp("New or empty directory to write.", valueName: "directory"), completion: .directory)
        var to: String
        @OptionGroup var archive: ArchiveOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            try DisclosureCommand.refuseRepeats(of: ["--node"])
            let place = try archive.place(directory)
            var logs: LogExtraction = try .init(
                place.folder, key: NodeCommand.SealedFile.key(at: place.key), cluster: archive.choice.id(), node: node)
            let scratch: ArchiveScratch = try ArchiveScratch(in: LogExtraction.folder(above: to))
            defer { scratch.remove() }
            try logs.write(to: to, by: scratch.path)
            output.print(logs.report)
            guard logs.faults.isEmpty else {
                throw CommandError.checkFailed(
                    "the files in \(to) lack lines", details: logs.faults.abridged,
                    remedy: "another copy of the archive")
            }
            StandardStreams.note("a node may have logged more after its last archived line")
        }
    }
}
