import Backup
import Console
import Core
import Glibc
import KhoClient
import Node
import Records

/// `kho node backup --local`: a timer's backup of the node on this machine. It asks by the node's own certificate, which allows
/// this and nothing else, so that no administrator's key lies on the machine.
struct LocalBackup {
    let folder: String
    let keep: DayCount?
    let config: String
    let timeout: TimeSpan

    func run() async throws -> Report {
        let configuration = try ConfigCommand.load(config)
        guard let keyPath = configuration.backupKey else {
            throw CommandError.configuration(
                "\(config) names no backup key ([backup] key)", remedy: "kho node backup-key FILE, then key = \"FILE\"")
        }
        let folder = BackupFolder(path: folder, node: configuration.name)
        // One at a time: what others have begun there is not to be taken for remains.
        let lock = try folder.lock()
        defer { close(lock) }
        let lockFile = try folder.lockFile(in: lock)
        defer { if let lockFile { close(lockFile) } }
        for name in try folder.remains() { FileAccess.removeTree(self.folder + "/" + name) }

        let now = WallClock.now()
        let isFirst = try !folder.entries().contains { $0.isVerified && $0.day == BackupFolder.day(now) }
        let client = try client(configuration)
        defer { client.close() }
        let path = self.folder + "/" + folder.name(at: now, isVerified: isFirst)
        let download = try BackupDownload(beside: path)
        download.giveToOwner(of: lock)
        let outcome: BackupDownload.Outcome
        do throws(CommandError) {
            outcome = try await download.run(client, node: configuration.name) { _, _ in }
            guard outcome.begun.name == configuration.name else {
                let other = outcome.begun.name
                throw .usage("node \(other) answers at \(configuration.listen.admin), not \(configuration.name)")
            }
        } catch {
            download.discard()
            throw error
        }
        if isFirst {
            do throws(CommandError) { try verify(download.part, keyPath) } catch {
                // One that is found bad is none. One that could not be looked at may be good.
                if error.status == .checkFailed {
                    download.discard()
                } else {
                    try download.name(self.folder + "/" + folder.name(at: now, isVerified: false))
                }
                throw error
            }
        }
        try download.name(path)
        var deleted: [String] = []
        if let keep {
            for entry in BackupFolder.surplus(try folder.entries(), keep: keep, now: now) {
                if unlink(self.folder + "/" + entry.name) == 0 { deleted.append(entry.name) }
            }
        }
        return NodeCommand.Backup.report(
            outcome, file: path,
            [.init("verified", .bool(isFirst)), .init("deleted", .array(deleted.map { .string($0) }))])
    }

    private func client(_ configuration: NodeConfiguration) throws(CommandError) -> AdminClient {
        guard let listen = Endpoint(configuration.listen.admin) else { throw .bug("the configuration has no address") }
        // One that listens on every address is reached on this machine.
        let host = ["0.0.0.0": "127.0.0.1", "::": "::1"][listen.host] ?? listen.host
        let files = configuration.tls
        EventLoops.use(1)
        do throws(KhoError) {
            return try AdminClient(
                endpoints: [Endpoint(host: host, port: listen.port).description],
                // The certificate names where others reach the node; who answers here is looked at by its name.
                tls: KhoTLS(
                    certificate: files.certificate, key: files.key, authority: files.ca, verifiesHost: false),
                settings: KhoSettings(
                    deadline: timeout.duration, connectTimeout: min(.seconds(3), timeout.duration), program: "kho",
                    programVersion: Version.current))
        } catch { throw CommandError(error) }
    }

    private func verify(_ path: String, _ keyPath: String) throws(CommandError) {
        let key: BackupKey
        do throws(KeyFileError) { key = try BackupKey(path: keyPath) } catch { throw .configuration("\(error)") }
        // Where there is room for backups there is room for one that is open.
        let scratch: TemporaryFolder
        do throws(FileError) { scratch = try TemporaryFolder(prefix: BackupFolder.scratch, in: folder) } catch {
            throw .file("\(error)", remedy: "free disk space in \(folder)")
        }
        CommandStage().clears(folder: scratch.path)
        defer { scratch.remove() }
        let file: BackupFile
        do throws(BackupError) { file = try BackupFile(path: path) } catch { throw .file("\(path): \(error)") }
        do throws(RestoreError) { _ = try BackupContent.verify(file, key: key, in: scratch.path + "/state") } catch {
            throw NodeCommand.failure(error, file: path, check: true)
        }
    }
}
