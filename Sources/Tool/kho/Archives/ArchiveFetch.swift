import ArgumentParser
import Console
import Core
import Glibc
import Recovery

extension ArchiveCommand {
    /// `kho archive fetch`, which `kho-archive fetch` runs with its settings.
    struct Fetch: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        @Argument(help: .private)
        var directory: String
        @Option(help: .private)
        var logsOf: String?

        func run() throws {
            let (programs, stage) = CapturedPrograms.endingOnSignal()
            defer { stage.yieldToSignal() }
            let target = directory.hasSuffix("/") ? String(directory.dropLast()) : directory
            if target.contains("/") {
                do throws(FileError) { try FileAccess.makeFolders(SymbolicLinks.split(target).folder) } catch {
                    throw CommandError.file(error)
                }
            }
            try StoreCopy(of: RcloneStore(by: programs)).fetch(logsOf.map { .logs(node: $0) } ?? .all, to: target)
        }
    }

    /// `kho archive keep`, which `kho-archive keep` runs: the backups and drills, where there are no timers.
    ///
    /// It asks for a backup every hour, of which `kho node backup` takes one a day. A drill follows two minutes after a
    /// new backup has left the outbox. A backup that has failed is repeated in the next round, a drill after ten minutes.
    struct Keep: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)
        private static let roundSeconds: UInt32 = 20

        /// For both the backups and the drills.
        @Argument(parsing: .captureForPassthrough, help: .private)
        var options: [String] = []

        func run() throws {
            let (programs, stage) = CapturedPrograms.endingOnSignal()
            stage.mayBeInterrupted()
            defer { stage.yieldToSignal() }
            try Self.keep(Environment.value("KHO_ARCHIVE_FOLDER") ?? "", options, by: programs)
        }

        /// Ends only if a program cannot be started.
        static func keep(_ folder: String, _ options: [String], by programs: CapturedPrograms) throws(CommandError) {
            // It names the newest backup that has passed a drill.
            let note = (Environment.value("KHO_ARCHIVE_COPY") ?? folder) + "/.drilled"
            let backup = ["node", "backup", "--local", folder, "--keep", "30d", "--rely-on-store"] + options
            var backupAt = ContinuousClock.now
            var drillAt = backupAt + .seconds(120)
            while true {
                if .now >= backupAt, try programs.runAttached(InstalledPrograms.own, backup) == 0 {
                    backupAt = .now + .seconds(3_600)
                }
                let names = (try? SystemDisk.shared.names(in: folder)) ?? []
                let newest = names.filter { $0.hasSuffix(".kho") }.max() ?? ""
                let isDrilled = (try? FileAccess.text(note)) == newest
                if newest.isEmpty || isDrilled || FileAccess.exists(folder + "/outbox/" + newest) {
                    drillAt = .now + .seconds(120)
                } else if .now >= drillAt {
                    drillAt = .now + .seconds(600)
                    if try programs.runAttached(OffSiteStore.script ?? "kho-archive", ["drill"] + options) == 0 {
                        try? FileAccess.replace(note, Array(newest.utf8))
                    }
                }
                sleep(roundSeconds)
            }
        }
    }
}

extension CapturedPrograms {
    /// Programs that end with this process when it gets a signal.
    static func endingOnSignal() -> (CapturedPrograms, CommandStage) {
        let (programs, stage) = (CapturedPrograms(), CommandStage())
        stage.onSignal(programs.end)
        return (programs, stage)
    }
}
