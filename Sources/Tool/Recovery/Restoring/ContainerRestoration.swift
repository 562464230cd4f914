import Console
import Core
import Glibc
import Localization

/// `kho-restore`: restores the store's archive to the first node of a cluster of containers, and empties the others.
///
/// The old cluster may have its last erasures in an outbox, or may still run elsewhere. So it keeps the nodes from
/// starting, waits for the outboxes, and replaces nothing unless the archive has stayed as it was copied. It blocks.
package struct ContainerRestoration {
    /// Runs `kho node restore` on a copy of the store, into `DataDirectories.prepared`.
    package typealias Restore = (_ copy: String) async throws -> Void

    private static let outboxSecondsMax: UInt64 = 120

    /// A cluster with a leader adds a piece well within this time.
    package var quietSeconds: UInt64 = 90
    /// The text of a file `restoration` that arrives with the first directory's new data.
    package var note: String?
    private let store: any RemoteStore
    private let directories: DataDirectories
    private let copy: String
    private let purpose: String

    /// - Parameters:
    ///   - copy: a directory for the store's files.
    ///   - purpose: the same for each repetition of one command.
    package init(from store: any RemoteStore, by copy: String, into directories: DataDirectories, purpose: String) {
        self.store = store
        self.directories = directories
        self.copy = copy
        self.purpose = purpose
    }

    /// Finishes an interrupted restoration. True if that was this one, so that nothing is left to do.
    package func resume(isDryRun: Bool) throws(CommandError) -> Bool {
        guard !isDryRun || !directories.isInterrupted else {
            throw .usage(
                "an interrupted restoration must be finished first", remedy: "repeat the command that restores")
        }
        guard let finished = try directories.resume() else { return false }
        StandardStreams.note("the interrupted restoration is finished")
        return finished == purpose
    }

    /// Waits until the senders have stored the pieces of the archive folders in this one.
    private func waitForOutboxes(in parent: String) throws(CommandError) {
        let top = SenderFolder(path: parent, disk: SystemDisk.shared)
        let end = MonotonicTime.now().adding(milliseconds: Self.outboxSecondsMax * 1_000)
        var isTold = false
        for node in try top.names(in: "") where node != "lost+found" {
            while let unsent = try top.paths(below: node + "/outbox/pieces", depth: 4).first {
                guard MonotonicTime.now() < end else {
                    throw CommandError(
                        8003, "the store lacks \(parent + "/" + unsent)",
                        remedy: "read the senders' logs, and repeat the command", status: .unreachable)
                }
                if !exchange(&isTold, with: true) {
                    StandardStreams.note("waiting for the senders to empty the outboxes")
                }
                sleep(1)
            }
        }
    }

    /// Restores, and puts the data in place. Returns false after a dry run.
    ///
    /// - Parameter archives: the folder with the nodes' archive folders, if senders run beside this process.
    package func restore(isDryRun: Bool, archives: String?, by restore: Restore) async throws -> Bool {
        if !isDryRun { try directories.lockOutNodes() }
        if let archives { try waitForOutboxes(in: archives) }
        StandardStreams.note("copying \(store.address)")
        let copier = StoreCopy(of: store)
        let copied = Set(try copier.fetch(.history, to: copy))
        let quiet = ContinuousClock.now + .seconds(quietSeconds)
        do {
            // With the directory in place, the decrypted scratch copy is inside it, and goes with it.
            try FileAccess.makeFolders(directories.prepared)
            try await restore(copy)
            guard !isDryRun else { return try directories.resume() != nil }
            StandardStreams.note(
                "waiting until the archive has not grown for \(quietSeconds) s; until then, Ctrl-C keeps the old data")
            try await Task.sleep(until: quiet)
            // The bucket may have expired old pieces meanwhile.
            let pieces = try copier.files(below: "pieces")
            guard !pieces.isEmpty else { throw store.emptyListing(of: "pieces") }
            guard copied.isSuperset(of: pieces) else {
                throw CommandError.configuration(
                    "the archive in \(store.address) still grows, so nothing was restored",
                    remedy: "stop the old cluster, wherever it runs, and repeat the command")
            }
        } catch {
            _ = try? directories.resume()
            throw (error as? FileError).map { CommandError.file($0) } ?? error
        }
        FileAccess.removeTree(copy)
        try replaceData()
        StandardStreams.note("the restored data is in place: start the nodes")
        return true
    }

    /// Sets the old data aside. Without `restore` before, all directories begin empty.
    package func replaceData() throws(CommandError) {
        if let note {
            do throws(FileError) {
                try FileAccess.makeFolders(directories.prepared)
                try FileAccess.replace(directories.prepared + "/restoration", Array(note.utf8))
            } catch { throw .file(error) }
        }
        for path in try directories.replace(for: purpose, at: WallClock.now()) {
            StandardStreams.warn("the old data is in \(path), and is deleted after six days")
        }
    }
}
