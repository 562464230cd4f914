import AdminClient
import ArgumentParser
import Backup
import ClusterAdmin
import Console
import Core
import Glibc
import KhoClient
import Localization
import NodeFiles
import Records
import Recovery

extension NodeCommand {
    /// `kho node backup`
    struct Backup: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Back up the cluster's data from a node to a local file.",
            discussion: """
                The backup holds all records, the catalogue and the client sessions as of one log index. The node encrypts it with the key that its configuration \
                names ([backup] key; see kho node backup-key). Keep file and key in different places.

                Reads and writes go on meanwhile, and the node's data file grows by what is written; a node that serves no clients is best. Works without a quorum.

                A backup that may lack acknowledged writes is stored, and the exit status is 2.

                --timeout bounds each wait without progress, not the whole command.

                --local is for a timer on the node's machine. It verifies the first backup of each day. Kho keeps all \
                backups of the last 24 hours, one a day before that, and the newest verified one.
                """)
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String?
        @Argument(help: "File to write; it must not exist.", completion: .file())
        var file: String?
        @Option(
            help: ArgumentHelp("Back up the node of this machine to a new file in a directory, by the node's own certificate.", valueName: "directory"),
            completion: .directory)
        var local: String?
        @Option(help: ArgumentHelp("With --local, delete backups older than this, such as 30d.", valueName: "days"))
        var keep: DayCount?
        @Option(help: ArgumentHelp("With --local, configuration file of the node.", valueName: "file"), completion: .file(extensions: ["toml"]))
        var config = "/etc/kho/khod.toml"
        @Flag(help: "With --local, verify this backup even if it is not the day's first.")
        var verify = false
        @Flag(help: "With --keep and an outbox, take one backup a day, and keep two once a drill has found the others in the store.")
        var relyOnStore = false
        /// Set by `kho start`, which removes no other backups.
        @Flag(help: .private)
        var automatic = false
        @Option(
            help: ArgumentHelp("With --local, directory for the decrypted data (default: on the node's disk).", valueName: "directory"),
            completion: .directory)
        var scratch: String?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        mutating func validate() throws {
            guard keep != nil || !relyOnStore else { throw ValidationError("--rely-on-store needs --keep") }
            if local == nil {
                guard node != nil else { throw ValidationError("Missing expected argument '<node>'") }
                guard keep == nil else { throw ValidationError("--keep needs --local") }
                guard !verify else { throw ValidationError("--verify needs --local") }
                guard scratch == nil else { throw ValidationError("--scratch needs --local") }
            } else if node != nil { throw ValidationError("--local backs up the node of this machine; it takes no <node> and no <file>") }
        }

        func run() async throws {
            if let local { return try await LocalBackup(folder: local, keep: keep, config: config, alwaysVerifies: verify, isAutomatic: automatic, scratch: scratch, reliesOnStore: relyOnStore).run(timeout: cluster.timeout, show: output.print) }
            guard let node else { return }
            guard let file else { throw Self.missingArgument(beside: node) }
            guard !FileAccess.exists(file) else { throw CommandError.usage("\(file) already exists", remedy: "another file name") }
            let administration = try await cluster.access.administration(of: node)
            let client: AdminClient
            do throws(KhoError) {
                client = try AdminClient(endpoints: administration.endpoints.map(\.description), tls: administration.tls, settings: administration.settings)
            } catch { throw CommandError(error, target: .verbatim(node)) }
            defer { client.close() }
            // Before the node begins: a file that cannot be written then costs it nothing.
            let download = try BackupDownload(beside: file)
            let backup: BegunBackup
            do throws(CommandError) { backup = try await BegunBackup(client, node: node) } catch {
                download.discard()
                throw error
            }
            let bar = WorkBar("backup", total: Int(backup.start.entries), unit: "entries")
            let outcome: BackupDownload.Outcome
            do throws(CommandError) { outcome = try await download.run(backup) { bar.update($0) } } catch {
                await backup.abandon()
                throw error
            }
            bar.finish()
            try download.name(file)
            await backup.confirm()
            if let staleness = backup.staleness {
                StandardStreams.doubt("\(staleness); health and metrics omit this backup")
            }
            output.print(backup.report(outcome, file: file))
        }

        /// The error of a command line with one argument, which the parser has taken for the node.
        static func missingArgument(beside word: String) -> CommandError {
            guard word.hasSuffix(".kho") || word.contains("/") else {
                return .usage("the file to write is missing after the node \(word)", remedy: "kho node backup \(shell: word) FILE")
            }
            return CommandError(
                8001, "the node to back up is missing before the file \(word)", details: ["kho member list shows the names of the nodes"],
                remedy: "kho node backup NODE \(shell: word)", status: .usage)
        }
    }

    /// What both readers of a backup are given.
    struct SealedFile: ParsableArguments {
        @Argument(help: "Backup file. kho node restore and kho node extract also take the directory of an archive.", completion: .file())
        var file: String
        @Option(
            name: .customLong("backup-key"),
            help: ArgumentHelp("Backup key that the node encrypted it with.", valueName: "file"), completion: .file())
        var key: String

        static func key(at path: String) throws(CommandError) -> BackupKey {
            do throws(KeyFileError) { return try BackupKey(path: path) } catch {
                switch error {
                case let .file(error): throw .file(error)
                case let .backup(error): throw .badData(.relayed(error.description, beginningWith: path), remedy: "--backup-key with the file that kho node backup-key created")
                }
            }
        }

        func open() throws(CommandError) -> (BackupFile, BackupKey) {
            let key: BackupKey = try Self.key(at: key)
            do throws(BackupError) { return (try BackupFile(path: file), key) } catch { throw .file("\(file): \(error)", remedy: "ls -l \(shell: file)") }
        }
    }

    /// `kho node verify`
    struct Verify: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that a backup can be restored.",
            discussion: """
                Decrypts the backup, checks every record and checksum, and shows each dataset's number of records and digest, which equal those of kho cluster verify \
                at the same log index. Exit status 2 if the backup cannot be restored.

                CONTENT is a digest of keys and values alone. It is the same in kho cluster verify whenever a dataset has exactly the backup's records.

                The decrypted data is written to --scratch, needs as much space there as on a node, and is deleted at the end.
                """)
        @OptionGroup var sealed: SealedFile
        @OptionGroup var scratch: ScratchOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let (file, key) = try sealed.open()
            let folder = try scratch.make(for: file)
            defer { folder.remove() }
            let bar = WorkBar("verify", total: Int(file.bytes), unit: "bytes")
            let content: BackupContent
            do throws(RestoreError) { content = try BackupContent.verify(file, key: key, in: folder.path + "/state") { bar.update(Int($0)) } } catch {
                throw NodeCommand.scratchFailure(error, sealed, check: true)
            }
            bar.finish()
            if !content.level.checksEverything {
                StandardStreams.doubt("below level 4 the catalogue has no checksums, so damage in it may go unnoticed")
                StandardStreams.note("take a new backup after kho cluster upgrade")
            }
            output.print(content.report("kho.node.verify/1", []))
        }
    }

    /// The line above a table that says how new the data is. `time` is in milliseconds since 1970.
    static func heading(data index: LogIndex, _ time: Int64) -> String {
        "data up to log index \(HumanText.grouped(index.rawValue)), written at \(TimestampText.write(time))"
    }

    /// The line above a table that says where a new cluster begins.
    static func heading(newCluster id: ClusterID, _ index: LogIndex, _ time: LogTime) -> String {
        "new cluster \(id) begins at log index \(HumanText.grouped(index.rawValue)), at \(TimestampText.write(time.milliseconds))"
    }

    /// Why a backup was not restored or not found whole, in the words and with the status of a command.
    static func failure(_ error: RestoreError, _ sealed: SealedFile, check: Bool) -> CommandError { CommandError.restoring(error, file: sealed.file, check: check) }

    /// The same for a command that has `--scratch`.
    static func scratchFailure(_ error: RestoreError, _ sealed: SealedFile, check: Bool) -> CommandError {
        var failure = failure(error, sealed, check: check)
        if case .diskFull = error { failure.remedy = "--scratch with a directory that has more free space" }
        return failure
    }
}

extension BackupContent {
    func report(_ schema: String, _ more: [Document.Member], below line: String? = nil) -> Report {
        let heading = [
            description.node.isEmpty ? nil : "backup of cluster \(description.clusterName) (\(description.cluster)), taken from \(description.node) at \(TimestampText.write(description.time))",
            NodeCommand.heading(data: applied.index, time.milliseconds), line,
        ]
        return Report(
            schema: schema,
            body: .object(
                more + [
                    .init("cluster", .string(description.clusterName)), .init("clusterID", .string(description.cluster.description)), .init("node", .string(description.node)),
                    .init("version", .string(description.version)), .init("time", .string(TimestampText.write(description.time))),
                    .init("appliedIndex", .int(Int64(applied.index.rawValue))),
                    .init("datasets", .array(datasets.map { ["dataset": .string($0.code), "records": .int(Int64($0.records)), "digest": .string($0.digest), "content": .string($0.content)] })),
                    .init("dataTime", .string(TimestampText.write(time.milliseconds))),
                ]), rows: "datasets", heading: heading.compactMap(\.self).joined(separator: "\n"))
    }
}

/// The progress of a work whose callbacks cannot hold it. Owned by one thread at a time.
final class WorkBar {
    private var progress: Progress
    private var done = 0

    init(_ title: String, total: Int?, unit: String) {
        progress = Progress(ProgressState(title: title, total: total, unit: unit), on: Terminal.current())
    }

    func update(_ done: Int) {
        self.done = done
        progress.update(done)
    }

    func finish() { progress.finish(done) }
}
