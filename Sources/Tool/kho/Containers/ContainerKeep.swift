import ArgumentParser
import Console
import Core
import Glibc
import NodeFiles
import Recovery
import Threads

extension ContainerCommand {
    /// `kho-setup keep`: runs beside a node. It fills a new volume's disclosure log, and deletes data that was set aside.
    /// For a storage node it takes the backups and runs the drills.
    struct Keep: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        @Option(help: .private)
        var config: String

        func run() throws {
            let (programs, stage) = CapturedPrograms.endingOnSignal()
            stage.mayBeInterrupted()
            defer { stage.yieldToSignal() }
            let node = try NodeConfiguration.loadForCommand(config)
            // On a thread of its own, since the deadline of an erasure does not wait for the store.
            NamedThread("kho-old-data") { [data = node.data] in
                while true {
                    Self.telling { () throws(CommandError) in
                        for path in try DataDirectories([data]).deleteExpired(at: WallClock.now()) {
                            StandardStreams.note("deleted \(path)")
                        }
                    }
                    sleep(3_600)
                }
            }.detach()
            let note = DataDirectory.folder(above: node.data) + "/logs-put-back"
            while FileAccess.isMissing(note) {
                Self.telling { () throws(CommandError) in
                    guard FileAccess.exists(node.data), try putBackLogs(of: node.name, by: programs) else { return }
                    do throws(FileError) { try FileAccess.replace(note, []) } catch { throw .file(error) }
                }
                if FileAccess.isMissing(note) { sleep(5) }
            }
            if node.role == .storage, let folder = node.archive?.folder {
                try ArchiveCommand.Keep.keep(folder, ["--config", config], by: programs)
            }
            while true { pause() }
        }

        /// Gives the node the lines that the store has of it. False if that must be repeated.
        private func putBackLogs(of name: String, by programs: CapturedPrograms) throws(CommandError) -> Bool {
            let copy = try setting("KHO_ARCHIVE_COPY") + "/logs"
            let files = try StoreCopy(of: RcloneStore(by: programs)).fetch(.logs(node: name), to: copy)
            defer { FileAccess.removeTree(copy) }
            guard !files.isEmpty else { return true }
            let status = try programs.runAttached(
                InstalledPrograms.own, ["archive", "logs", copy, "--put-back", config])
            // A failed check says that some lines are lost for good.
            return status == 0 || status == ExitStatus.checkFailed.rawValue
        }

        private static func telling(_ body: () throws(CommandError) -> Void) {
            do throws(CommandError) { try body() } catch {
                StandardStreams.writeError(asItIs: error.text(in: .current) + "\n")
            }
        }
    }
}
