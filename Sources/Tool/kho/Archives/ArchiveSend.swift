import Archive
import ArgumentParser
import Console
import Core
import Glibc
import Recovery
import Synchronization
import Threads

extension ArchiveCommand {
    /// `kho archive send`, which `kho-archive send` runs with its settings.
    struct Send: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)
        private static let roundSeconds: UInt32 = 2
        /// The series that the pieces' thread has inspected, which the backups' thread waits for.
        private static let inspected: Mutex<Set<String>> = Mutex([])

        @Flag(help: .private)
        var once: Bool = false

        func run() throws {
            let folder = Environment.value("KHO_ARCHIVE_FOLDER") ?? ""
            let (programs, stage) = CapturedPrograms.endingOnSignal()
            let remote = try RcloneStore(for: folder, by: programs)
            try check(folder, besides: remote.address)
            let archive = ArchiveFolder(folder)
            if once {
                defer { stage.yieldToSignal() }
                return try Self.empty(archive, into: remote)
            }
            var pieces = PieceSender(from: archive, to: remote)
            stage.mayBeInterrupted()
            // Two threads, so that no piece waits for the upload of a backup.
            NamedThread("kho-backups") {
                var backups = BackupSender(from: archive, to: remote)
                Self.repeating(on: stage) { () throws(CommandError) in
                    try backups.send(inspected: Self.inspected.withLock { $0 })
                }
            }.detach()
            Self.repeating(on: stage) { () throws(CommandError) in
                try pieces.inspect()
                Self.inspected.withLock { [all = pieces.inspected] in $0 = all }
                try pieces.send(at: .now())
            }
        }

        /// Sends all that the outbox has now.
        static func empty(_ archive: ArchiveFolder, into remote: RcloneStore) throws(CommandError) {
            var pieces = PieceSender(from: archive, to: remote)
            var backups = BackupSender(from: archive, to: remote)
            while try !pieces.send(at: .now()) {}
            try backups.send(inspected: pieces.inspected)
        }

        private func check(_ folder: String, besides store: String) throws(CommandError) {
            func resolved(_ path: String) -> String? {
                guard let full = realpath(path + "/.", nil) else { return nil }
                defer { free(full) }
                return String(cString: full) + "/"
            }
            guard !folder.isEmpty, let own = resolved(folder) else {
                throw .configuration(
                    "\(folder) is no folder", remedy: "set KHO_ARCHIVE_FOLDER to the node's [archive] folder")
            }
            guard store.hasPrefix("/"), resolved(store)?.hasPrefix(own) == true else { return }
            throw .configuration("\(store) is in the node's own archive folder", remedy: "correct KHO_ARCHIVE_TO")
        }

        private static func repeating(on stage: CommandStage, _ round: () throws(CommandError) -> Void) {
            while true {
                do throws(CommandError) { try round() } catch {
                    stage.yieldToSignal()
                    StandardStreams.writeError(asItIs: error.text(in: .current) + "\n")
                }
                sleep(roundSeconds)
            }
        }
    }

    /// `kho archive stored`, which `kho-archive list` runs.
    struct Stored: ParsableCommand {
        static let configuration: CommandConfiguration = .init(shouldDisplay: false)

        func run() throws {
            for file in try RcloneStore(by: CapturedPrograms()).confirmedListing(of: "") {
                StandardStreams.write(file.name + (file.bytes == nil ? "/\n" : "\n"))
            }
        }
    }
}
