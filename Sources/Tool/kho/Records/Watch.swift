import ArgumentParser
import Console
import Core
import Glibc
import Localization
import Transfer

/// `kho watch`
struct WatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch", abstract: "Print what has changed in a dataset since the last run.",
        discussion: """
            Prints JSON lines. {"begins":true} starts a new copy, and every record that you may see follows. A line \
            with "fields" is a record as it is now, and a line with "removed" is a key to remove. At {"whole":true} \
            the copy equals what you may see.

            The position file is replaced only after the lines were written. After a failure some lines may come \
            again; the last one of a key counts.

            The dataset must have changes: true, and you need the actions watch and scan.
            """)

    @Argument(help: "Dataset code.") var dataset: String
    @Option(
        help: ArgumentHelp("File that stores the position; the first run creates it.", valueName: "file"),
        completion: .file())
    var position: String
    @Flag(help: "Keep printing changes until Ctrl-C, also through outages of the cluster.")
    var follow = false
    @Flag(help: "Start a new copy with the next change, without the existing records.")
    var fromNow = false
    @Option(help: ArgumentHelp("Only keys with this prefix.", valueName: "text"))
    var prefix: String?
    @Option(help: ArgumentHelp("Fields to show, comma-separated (default: all visible).", valueName: "names"))
    var fields: String?
    @OptionGroup var disclosure: DisclosureOptions
    @OptionGroup var cluster: ClusterOptions

    func validate() throws {
        guard !position.isEmpty, position != "-" else { throw ValidationError("--position needs the name of a file") }
    }

    func run() async throws {
        let output: ConfirmedOutput
        do throws(FileError) { output = try ConfirmedOutput() } catch { StandardStreams.end(STDOUT_FILENO, error.code) }
        let file = try PositionFile(position, anew: anew)
        let options = Follower.Options(
            dataset: dataset, prefix: prefix, fields: fields, follow: follow, fromNow: fromNow,
            context: disclosure.context, anew: anew)
        var follower = Follower(options, access: cluster.access, output: output, file: file)
        try await follower.run()
    }

    /// The same command with a file that is not there.
    var anew: Message {
        let arguments = RepeatedArguments().without(options: ["--position"], flags: [])
        let name = Paths.unusedName(dataset, ".position")
        let command = Message("kho watch \(arguments) --position \(shell: name)").description
        return "for a new copy: \(command)"
    }
}
