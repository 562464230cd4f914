import ArgumentParser
import Backup
import ClusterAdmin
import Console
import Core
import Recovery

extension NodeCommand {
    /// `kho node backup-key`
    struct BackupKeyCommand: ParsableCommand {
        static let configuration: CommandConfiguration = .init(
            commandName: "backup-key", abstract: "Create, rotate or show the key that encrypts backups.",
            discussion: """
                Copy the key to each node from which you take backups, and name it in the node's configuration \
                ([backup] key = "FILE"). Keep another copy outside the cluster: without the key no backup can be \
                read, and anyone who has the key and a backup can read every record.

                The first key of the file encrypts, and the others open older files. Rotate on one node only, and \
                merge its file on the others.
                """)
        @Argument(help: "Key file. Without an option it is created, and must not exist.", completion: .file())
        var file: String
        @Flag(help: "Put a new key on the first line, and keep the others.")
        var rotate: Bool = false
        @Option(
            help: ArgumentHelp("Add the keys of this file. If its first key is new, that encrypts.", valueName: "copy"),
            completion: .file())
        var merge: String?
        @Flag(help: "Show the fingerprints, to compare them with kho node status.")
        var show: Bool = false
        @OptionGroup var output: OutputOptions

        func validate() throws {
            guard [rotate, merge != nil, show].count(where: { $0 }) < 2 else {
                throw ValidationError("give only one of --rotate, --merge and --show")
            }
        }

        func run() throws {
            let keys: BackupKeyFile = .init(file)
            if show { return list(try keys.read()) }
            guard rotate || merge != nil else {
                let key: BackupKey = try keys.create()
                if output.output != .table { list(key) }
                return StandardStreams.note("\(file): backup key created")
            }
            let other: BackupKey = try merge.map { try BackupKeyFile($0).read() } ?? BackupKey()
            let (before, after): (BackupKey, BackupKey) = try keys.add(other)
            list(after)
            StandardStreams.note("keys added to \(file): \(after.lines.count - before.lines.count)")
            guard let merge else {
                StandardStreams.warn("the spare copies cannot open new backups: merge this file into them now")
                return StandardStreams.note("do not rotate on the other nodes; add this file there with --merge")
            }
            // Keys have no dates, so an old copy of a deleted line looks like another node's rotation.
            let first: String = after.fingerprints[0]
            if first != before.fingerprints[0], !other.lacking(before.sealing).isEmpty {
                StandardStreams.warn("the key \(first) encrypts from now on; if it is a retired key, run --rotate now")
            }
            if let line = other.lacking(after).first {
                StandardStreams.warn(
                    "\(merge) lacks the key \(line.fingerprint): merge \(file) on the other nodes and the spare copies")
            }
        }

        private func list(_ key: BackupKey) {
            let rows: [Document] = key.lines.map { line in
                [
                    "line": .int(Int64(line.number)), "fingerprint": .string(line.fingerprint),
                    "encrypts": .bool(line.number == key.lines[0].number),
                ]
            }
            output.print(
                Report(
                    schema: "kho.node.backup-key/1", body: ["file": .string(file), "keys": .array(rows)], rows: "keys",
                    columns: [
                        .init("LINE", "line"), .init("FINGERPRINT", "fingerprint"), .init("ENCRYPTS", "encrypts"),
                    ]
                ))
        }
    }
}
