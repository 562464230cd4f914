import ArgumentParser
import Console
import Core
import KhoClient
import Localization

/// `kho start`
struct StartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start", abstract: "Run a repository on this machine that keeps its data.",
        discussion: """
            The first start makes certificates, a storage node, a query node and pages of open data in the directory, \
            and saves the contexts admin and owner. Every later start goes on with them. It runs until Ctrl-C or \
            kho stop.
            """)

    @Argument(help: "Directory of the repository.", completion: .directory)
    var folder = StartFolder.usualPath
    @Option(help: ArgumentHelp("First of nine ports in a row, at the first start (default: 7400).", valueName: "n"))
    var port: Int?
    @Option(
        help: ArgumentHelp(
            "Address or name at which others reach this machine, at the first start (default: 127.0.0.1).",
            valueName: "address"))
    var host: String?
    @Flag(help: "Return when it is ready, and keep it running.")
    var background = false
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
        guard !background else {
            let options = (port.map { ["--port=\($0)"] } ?? []) + (host.map { ["--host=\($0)"] } ?? [])
            throw ExitCode(try Background.launch(["start", "--detaching"] + options + [Paths.absolute(folder)]))
        }
        let (folder, lock) = try open()
        let stage = try folder.stage() ?? .done, layout = try StartLayout(folder)
        try layout.expect(host: host, port: port)
        if stage != .cluster, FileAccess.isMissing(layout.storage.data + "/identity") { throw layout.lostData }
        try Ports.expectFree(layout.addresses) { address in
            let search = Message.verbatim("ss -ltnp 'sport = :\(address.port)'")
            return "\(search) shows who listens there; \(StartLayout.howToMove)"
        }
        try StartCertificates(folder.certificates).renew()
        EventLoops.use(1)
        try await StartRun(layout, stage: stage, lock: lock, isBackground: detaching).run()
    }

    /// Takes the folder, and writes its files unless an earlier start has.
    private func open() throws(CommandError) -> (StartFolder, StartLock) {
        let files = FirstFiles(host: host ?? FirstFiles.usualHost, port: port ?? FirstFiles.usualPort)
        let given = StartFolder(folder), isNew = try given.stage() == nil
        try given.expectOwn()
        if isNew {
            // A refused first start leaves nothing behind.
            try expectPossible(files, in: given)
            try given.make()
        }
        // Only now can its path be resolved.
        let folder = StartFolder(folder), lock = try StartLock(folder)
        guard try folder.stage() ?? .files == .files else { return (folder, lock) }
        if !isNew { try expectPossible(files, in: folder) }
        try folder.record(.files)
        try files.write(to: folder)
        try folder.record(.cluster)
        return (folder, lock)
    }

    private func expectPossible(_ files: FirstFiles, in folder: StartFolder) throws(CommandError) {
        try Ports.expectFree(files.addresses) { _ in
            let free = stride(from: FirstFiles.usualPort, to: FirstFiles.usualPort + 1_000, by: 100).first { port in
                FirstFiles(host: files.host, port: port).addresses.allSatisfy {
                    Ports.obstacle(toListeningOn: $0) == nil
                }
            }
            guard let free else { return "--host with one of the addresses that hostname -I lists" }
            let host = host.map { Message(" --host \(shell: $0)").description } ?? ""
            return .verbatim("\(folder.command("start")) --port \(free)\(host)")
        }
    }
}
