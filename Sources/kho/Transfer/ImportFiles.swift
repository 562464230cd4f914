import Core
import Files
import Imports

/// The files that an import writes beside its own: the rejects, and how far it is. The rejects first: what the state calls settled must be
/// in their file.
final class ImportFiles: ImportJournal {
    private var state: ImportState
    private let statePath: String?
    private var rejects: RejectsFile?

    /// - Parameter state: a new one, or that of an interrupted import which is gone on with.
    init(_ state: ImportState, at statePath: String?, rejects path: String?) throws(FileError) {
        self.state = state
        self.statePath = statePath
        guard let path else { return }
        rejects =
            try state.rejectsBytes > 0 ? RejectsFile(resuming: path, at: state.rejectsBytes) : RejectsFile(path: path)
    }

    func write(_ rejects: [Reject]) throws(FileError) { try self.rejects?.write(rejects) }

    func save(_ progress: ImportProgress, isLast: Bool) throws(FileError) {
        try rejects?.flush()
        guard let statePath else { return }
        state.progress = progress
        state.rejectsBytes = rejects?.bytes ?? 0
        // An import does not depend on its state, for which there may be no room.
        try? state.save(statePath)
    }
}
