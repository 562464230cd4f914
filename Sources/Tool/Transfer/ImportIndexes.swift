import Console
import Imports
import Localization
import Synchronization

/// The log indexes of an import's acknowledged writes, which an undo needs after an interruption.
package final class ImportIndexes: Sendable {
    private let known: Mutex<ImportProgress> = .init(ImportProgress())

    func note(_ progress: ImportProgress) { known.withLock { $0 = progress } }

    /// Nil before the first write.
    ///
    /// - Parameter isComplete: no batch is in flight or has an unknown outcome.
    package func sentence(isComplete: Bool) -> Message? {
        let progress = known.withLock { $0 }
        guard let first = progress.firstIndex, first > 0 else { return nil }
        if isComplete { return "the import wrote from log index \(first) through \(progress.index)" }
        return "the import began to write at log index \(first); kho archive writes lists its last write"
    }

    /// Has Ctrl-C and its like name the indexes before they end the process.
    package func tellOnSignal(isResumable: Bool) {
        _ = Interruption(ignoresWriteSignals: false) { [self] in
            guard let message = sentence(isComplete: false) else { return }
            if isResumable { StandardStreams.note("the import was interrupted; --resume continues it") }
            StandardStreams.note(message)
        }
    }
}
