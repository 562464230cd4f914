import Authority
import Console
import Core
import Glibc
import KhoClient
import Localization

/// The entry of `kho start` and `kho stop`: a repository in one folder of this machine.
package struct StandaloneRepository {
    private let folder: String
    private let host: String?
    private let port: Int?

    /// The host and the first port apply to the first start; a later one refuses others.
    package init(folder: String, host: String?, port: Int?) {
        (self.folder, self.host, self.port) = (folder, host?.lowercased(), port)
    }

    /// Runs the processes until a stop is requested.
    ///
    /// - Parameter isBackground: whether `Background.launch` has started this process.
    /// - Parameter addsArchive: whether a folder without an archive gets one.
    /// - Parameter triesStewards: whether the pages for stewards run too, with invented data.
    /// - Parameter listensAll: whether the ports for people and clients are opened at every address.
    /// - Parameter acceptsCopy: whether a folder that was copied or moved to another disk starts.
    package func run(isBackground: Bool, addsArchive: Bool, triesStewards: Bool, listensAll: Bool, acceptsCopy: Bool)
        async throws
    {
        let (folder, lock) = try open()
        let stage = try folder.stage() ?? .done, layout = try StartLayout(folder)
        let copies = CopyCheck(layout)
        try copies.expectNoOriginal()
        try layout.expect(host: host, port: port)
        if stage != .cluster, FileAccess.isMissing(layout.storage.data + "/identity") { throw layout.lostData }
        try MemoryLimits.expectSpace(for: layout)
        try HostCheck.expectOwn(
            Set(layout.addresses.map(\.host)).sorted(),
            remedy: "give this machine that name or address again; \(StartLayout.howToMove)")
        if let client = layout.client { HostCheck.warnIfLocal(client.host) }
        try Ports.expectFree(layout.addresses) { address in
            let search = Message.verbatim("ss -ltnp 'sport = :\(address.port)'")
            return "\(search) shows who listens there; \(StartLayout.howToMove)"
        }
        let trial: StewardTrial? = triesStewards ? try StewardTrial(layout) : nil
        try StartCertificates(folder.certificates).renew()
        for node in [layout.storage, layout.query] { try StartCertificates(folder.certificates).expectHost(of: node) }
        EventLoops.use(1)
        try await copies.expectNoRunningOriginal()
        if acceptsCopy { copies.accept() } else { try copies.expectNewestState() }
        if let warning = layout.storage.volumeWarnings.first { StandardStreams.warn(.relayed(warning)) }
        if listensAll {
            StandardStreams.warn(
                "the pages are open at every address, also to other containers: publish their ports on 127.0.0.1 only")
        }
        if addsArchive { try FirstFiles.addArchive(to: layout) }
        try await StartRun(
            addsArchive ? StartLayout(folder) : layout, stage: stage, lock: lock, isBackground: isBackground,
            listensAll: listensAll
        ).run(with: trial)
    }

    /// Asks the `kho start` of this folder to end, and waits for that.
    package static func stop(folder: String) throws {
        let folder = StartFolder(folder)
        guard let process = try StartLock.holder(of: folder) else {
            return StandardStreams.note("nothing runs in \(folder.path)")
        }
        guard process > 0, kill(process, SIGTERM) == 0 || errno == ESRCH else {
            throw CommandError(
                ErrorCode.refused.rawValue, "\(folder.path) is run by another user or in another container",
                remedy: "repeat the command there, as that user", status: .noPermission)
        }
        // Each of its processes, four at most, has its time.
        let end = ContinuousClock.now + Supervisor.stopLimit * 5
        while try StartLock.holder(of: folder) == process {
            guard .now < end else {
                throw CommandError(
                    ErrorCode.unavailable.rawValue, "process \(process) does not end",
                    remedy: .verbatim("kill -9 \(process)"), status: .tryAgain)
            }
            usleep(5_000)
        }
        StandardStreams.note("stopped; the data stays in \(folder.path)")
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
        let otherHost: Message = "--host with one of the addresses that hostname -I lists"
        do throws(CommandError) { _ = try CertificateAuthority.generalName(files.host) } catch {
            throw .usage(error.message, remedy: otherHost)
        }
        try HostCheck.expectOwn([files.host], remedy: otherHost)
        try Ports.expectFree(files.addresses) { _ in
            let free = stride(from: FirstFiles.usualPort, to: FirstFiles.usualPort + 1_000, by: 100).first { port in
                FirstFiles(host: files.host, port: port).addresses.allSatisfy {
                    Ports.obstacle(toListeningOn: $0) == nil
                }
            }
            guard let free else { return otherHost }
            let host = host.map { Message(" --host \(shell: $0)").description } ?? ""
            return .verbatim("\(folder.command("start")) --port \(free)\(host)")
        }
    }
}
