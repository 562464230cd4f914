import ArgumentParser
import Console
import Core
import Standalone

/// `kho start`
struct StartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start", abstract: "Run a repository on this machine that keeps its data.",
        discussion: """
            The first start makes certificates, a storage node, a query node and pages of open data in the directory, \
            and saves the contexts admin and owner. It adds the example dataset shops, which the context reader sees \
            without one field. Every later start goes on with them. It runs until Ctrl-C or kho stop.

            While admin is the current context, commands for records use owner.
            """)

    @Argument(help: "Directory of the repository.", completion: .directory)
    var folder = StartFolder.defaultPath
    @Option(help: ArgumentHelp("First of nine ports in a row, at the first start (default: 7400).", valueName: "n"))
    var port: Int?
    @Option(
        help: ArgumentHelp(
            "Address or name at which others reach this machine, at the first start (default: 127.0.0.1).",
            valueName: "address"))
    var host: String?
    @Flag(help: "Return when it is ready, and keep it running.")
    var background = false
    @Flag(help: "Add the archive, which kho dataset undo needs, to a directory that has none.")
    var archive = false
    @Flag(help: "Try the pages for stewards with invented data, on two more ports. Not in a directory with your data.")
    var stewards: Bool = false
    @Flag(help: "In a container: listen at every address, so that ports published on 127.0.0.1 reach it.")
    var listenAll: Bool = false
    @Flag(help: "Start a directory that was copied, or moved to another disk. It lacks what its original did later.")
    var acceptCopy: Bool = false
    /// Set for the process that `--background` starts.
    @Flag(help: .private)
    var detaching = false

    private static let ports = 1...65_536 - FirstFiles.portCount

    mutating func validate() throws {
        guard !folder.isEmpty else { throw ValidationError("the name of the directory is empty") }
        guard Self.ports.contains(port ?? 1) else {
            throw ValidationError("--port must be from 1 to \(Self.ports.upperBound)")
        }
        guard let host else { return }
        guard host.contains(where: { !"0.:".contains($0) }) else {
            throw ValidationError("--host must be one address of this machine, at which others reach it")
        }
    }

    func run() async throws {
        StopRequests.listen()
        try InstalledPrograms.expect("khod", "kho-http")
        #if DEBUG
            if !detaching {
                StandardStreams.note(
                    """
                    these programs are for trying Kho; for fast ones, run Cluster/build in the source directory and \
                    put .build-release/release first on your PATH
                    """)
            }
        #endif
        guard !background else {
            var options: [String] = (port.map { ["--port=\($0)"] } ?? []) + (host.map { ["--host=\($0)"] } ?? [])
            if archive { options.append("--archive") }
            if stewards { options.append("--stewards") }
            if listenAll { options.append("--listen-all") }
            if acceptCopy { options.append("--accept-copy") }
            throw ExitCode(try Background.launch(["start", "--detaching"] + options + [Paths.absolute(folder)]))
        }
        try await StandaloneRepository(folder: folder, host: host, port: port).run(
            isBackground: detaching, addsArchive: archive, triesStewards: stewards, listensAll: listenAll,
            acceptsCopy: acceptCopy)
    }
}
