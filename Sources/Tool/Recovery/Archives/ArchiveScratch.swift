import Console
import Core
import Glibc
import Localization
import Replay
import Synchronization

/// A command's scratch folder for decrypted data. A signal removes it, says so, and ends the process with status 130.
///
/// A command makes only one, and calls `remove` before it ends.
package final class ArchiveScratch: Sendable {
    /// A failed write to a standard stream ends the process by `exit`, which runs no `defer`.
    private static let removedAtExit: Mutex<ScratchFolder?> = .init(nil)

    private let stage: CommandStage = .init()
    private let place: ScratchPlace
    private let folder: ScratchFolder
    /// The last words. The signal's handler holds the lock until the process ends, so the command cannot report the
    /// errors that the removal causes.
    private let farewell: Mutex<Message> = .init("interrupted; nothing was changed")
    private let signalled: Atomic<Bool> = .init(false)

    package var path: String { folder.path }

    /// Whether a signal waits for `delayingSignals` to return.
    package var isInterrupted: Bool { signalled.load(ordering: .relaxed) }

    /// Makes the folder beside output that is plain anyway.
    package convenience init(in parent: String) throws(CommandError) { try self.init(ScratchPlace(unchecked: parent)) }

    /// Makes the folder.
    package init(_ place: ScratchPlace) throws(CommandError) {
        (self.place, folder) = (place, try place.makeFolder())
        Self.removedAtExit.withLock { [folder] in $0 = folder }
        atexit { ArchiveScratch.removedAtExit.withLock { $0?.remove() } }
        stage.onSignal { [self] in
            signalled.store(true, ordering: .relaxed)
            end()
        }
    }

    private func end() {
        farewell.withLock { (message: inout Message) -> Void in
            folder.remove()
            StandardStreams.note(message)
            stage.end(130)
        }
    }

    /// Replaces what a signal says, once the command has begun to change something.
    package func say(onInterruption message: Message) { farewell.withLock { $0 = message } }

    /// Has a signal remove this unfinished file too.
    package func remove(onInterruption file: String) { stage.clears(folder: file) }

    /// Runs work that must undo itself, and watches `isInterrupted` for that. If it succeeds, a signal says `done`.
    package func delayingSignals<T, Failure: Error>(
        done: Message, _ body: () throws(Failure) -> T
    ) throws(Failure) -> T where T: Sendable {
        try farewell.withLock { (message: inout Message) throws(Failure) -> T in
            let result: T = try body()
            message = done
            return result
        }
    }

    /// Removes the folder. After a signal it does not return.
    package func remove() {
        if isInterrupted { end() }
        folder.remove()
    }
}
