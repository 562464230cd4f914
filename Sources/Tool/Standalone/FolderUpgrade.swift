import Authority
import Console
import Core
import Glibc
import KhoClient
import LocalCluster
import Localization

/// Brings up a folder whose level is not served, by the commands that an administrator would run. The level rises with
/// one entry of the log, so a start that is killed leaves either the old level or the new one.
struct FolderUpgrade {
    let layout: StartLayout
    let supervisor: Supervisor
    let lock: StartLock

    /// Needs a leader.
    ///
    /// - Parameters:
    ///   - backsUp: false for data that was just restored, whose source is its backup.
    ///   - silent: members that follow when they return with this release. Without this folder's nodes, nobody could
    ///     remove them.
    func run(backsUp: Bool, without silent: [String]) async throws {
        StandardStreams.note("this data is of an older release, and is upgraded now")
        if backsUp {
            let file: String = layout.folder.file("before-upgrade-\(WallClock.now() / 1_000).kho")
            try await kho(["node", "backup", layout.storage.name, file])
            StandardStreams.warn(
                """
                going back to the older release needs \(file); no erasure reaches this backup, so delete it when all \
                is well
                """)
        }
        try await kho(["cluster", "upgrade", "--yes"] + silent.flatMap { ["--without", $0] })
    }

    private func kho(_ words: [String]) async throws {
        let files: CertificateFolder = layout.folder.certificates
        let log: String = layout.folder.newLog("upgrade")
        let options: [String] = [
            "--admin-endpoints", layout.admin[0].description, "--cert", files.certificate("admin"), "--cert-key",
            files.key("admin"), "--ca", files.certificate("ca"), "--timeout", "10m",
        ]
        let (process, tether) = try Tether.start(
            [InstalledPrograms.own] + words + options, log: log, keeping: lock.inherited)
        defer {
            process.destroy()
            close(tether)
        }
        while process.isRunning { try await supervisor.pause(.milliseconds(20)) }
        let lines: [Substring] = ((try? FileAccess.text(log)) ?? "").split(separator: "\n")
        guard process.wait() == 0 else {
            throw CommandError(
                ErrorCode.refused.rawValue, "the upgrade has failed", details: lines.map { .verbatim(String($0)) },
                remedy: "remove the cause, then \(layout.folder.command("start"))")
        }
        for line in lines { StandardStreams.tell(.verbatim("  \(line)")) }
    }
}
