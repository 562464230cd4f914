import ArgumentParser
import Console
import Core
import Glibc
import Recovery

extension ContainerCommand {
    /// `kho-setup secrets`: makes the CA, the backup key and the certificates that the current directory lacks.
    ///
    /// They are in `authority`. Each container gets a directory of its own with copies, which only it mounts.
    struct Secrets: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)
        /// The image's user and group.
        private static let owner: UInt32 = 7_400

        /// The first node's data directory.
        @Option(help: .private)
        var data: String

        func run() throws {
            let (members, programs) = (Members(), CapturedPrograms())
            func has(_ file: String) -> Bool { FileAccess.exists("authority/" + file) }
            // A new backup key would open no backup, and nobody would notice.
            guard FileAccess.isMissing(data + "/identity") || has("ca.crt") && has("backup.key") else {
                throw CommandError.configuration(
                    "\(members.all.first ?? "") has data, but secrets/authority lacks the CA or the backup key",
                    remedy: "put your copy back")
            }
            guard has("ca.crt") || FileAccess.isMissing("admin/node.crt") else {
                throw CommandError.configuration(
                    "secrets/authority lacks the CA that was made before", remedy: "put your copy back")
            }
            umask(0o022)
            try onFiles { () throws(FileError) in try FileAccess.makeFolders("authority", mode: 0o700) }
            let folder = ["--dir", "authority"]
            if !has("ca.crt") { try programs.kho(["cert", "ca", "--cluster", setting("CLUSTER")] + folder) }
            if !has("backup.key") { try programs.kho(["node", "backup-key", "authority/backup.key"]) }
            for (name, role) in [("admin", "administrator"), ("public", "gateway")] {
                let words = ["cert", "client", "--role", role, "--agency", "operations", "--system", name]
                if !has(name + ".crt") { try programs.kho(words + ["--name", name] + folder) }
                try handOut(to: name, with: [])
            }
            for name in members.all {
                let hosts = [members.host(of: name)] + (members.query.contains(name) ? words(of: "CLIENT_HOSTS") : [])
                if !has(name + ".crt") {
                    try programs.kho(["cert", "node", "--name", name] + hosts.flatMap { ["--host", $0] } + folder)
                }
                try handOut(to: name, with: ["backup.key"])
            }
        }

        /// Replaces each changed file by one rename, since a running node reloads its certificate.
        private func handOut(to name: String, with more: [String]) throws(CommandError) {
            let files =
                [(name + ".crt", "node.crt"), (name + ".key", "node.key")] + (["ca.crt"] + more).map { ($0, $0) }
            try onFiles { () throws(FileError) in
                try FileAccess.makeFolders(name, mode: 0o755)
                for (source, file) in files {
                    let (bytes, target) = (try FileAccess.bytes("authority/" + source), name + "/" + file)
                    guard (try? FileAccess.bytes(target)) != bytes else { continue }
                    unlink(target + ".new")
                    try FileAccess.create(target + ".new", bytes, mode: 0o400)
                    guard chown(target + ".new", Self.owner, Self.owner) == 0, rename(target + ".new", target) == 0
                    else { throw FileError(operation: "write", path: target, code: errno) }
                }
            }
        }

        private func onFiles(_ body: () throws(FileError) -> Void) throws(CommandError) {
            do throws(FileError) { try body() } catch { throw .file(error) }
        }
    }
}
