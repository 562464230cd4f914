import Console
import Core
import Glibc
import Imports
import Inference

/// The files that an import writes beside its own: the rejects, and how far it is. The rejects first: what the state
/// calls settled must be in their file.
///
/// The list begins with the first reject, as `FILE.kho-part`. It gets its name when the import ends, also with an
/// error, unless the list itself could not be written.
package final class ImportFiles: ImportJournal {
    /// Why the list could not be written. Nothing is saved after that.
    package private(set) var failure: CommandError?
    /// As of the last `save`, even if that failed.
    package let indexes: ImportIndexes = ImportIndexes()
    private var state: ImportState
    private let statePath: String?
    private let rejectsPath: String?
    private var list: OutputFile?
    private var listBytes = 0

    /// - Parameter state: a new one, or that of an interrupted import, whose list is continued if it is still there.
    package init(_ state: ImportState, at statePath: String?, rejects path: String?) throws(CommandError) {
        (self.state, self.statePath, rejectsPath) = (state, statePath, path)
        indexes.note(state.progress)
        guard let path, state.rejectsBytes > 0 else { return }
        // An import that was killed has left the part.
        let begun = [OutputFile.part(of: path), path].first {
            Paths.hasContents($0, bytes: state.rejectsBytes) && !Self.isOtherFile($0)
        }
        guard let begun else { return }
        list = try OutputFile(resuming: path, at: state.rejectsBytes, inPlace: begun == path)
        listBytes = state.rejectsBytes
    }

    /// Whether the file holds something other than a list of rejects.
    package static func isOtherFile(_ path: String) -> Bool {
        Paths.hasContents(path) && !ProtectedFiles.start(of: path).starts(with: RejectsFile.header)
    }

    /// Appends rejects to the list.
    package func write(_ rejects: [Reject]) throws(FileError) {
        try withList { path throws(CommandError) in
            let bytes = (list == nil ? RejectsFile.header : []) + RejectsFile.lines(rejects)
            if list == nil { list = try OutputFile(path) }
            try list?.write(bytes)
            listBytes += bytes.count
        }
    }

    /// Syncs the list, and then saves the state.
    package func save(_ progress: ImportProgress, isLast: Bool) throws(FileError) {
        indexes.note(progress)
        try withList { path throws(CommandError) in
            guard let list, isLast || listBytes != state.rejectsBytes else { return }
            guard isLast else { return try list.sync() }
            if Self.isOtherFile(path) { try list.finishKeepingEarlier() } else { try list.finish() }
        }
        // A temporary file without a name ends with the process.
        guard let statePath, isLast || list?.way != .spool else { return }
        state.progress = progress
        state.rejectsBytes = listBytes
        // An import does not depend on its state, for which there may be no space.
        if (try? state.save(statePath)) != nil { list?.keepsPart = true }
    }

    /// Does nothing without `--rejects`. The error only stops the importer; `failure` has the cause.
    private func withList(_ body: (_ path: String) throws(CommandError) -> Void) throws(FileError) {
        guard let rejectsPath else { return }
        if failure == nil {
            do throws(CommandError) { return try body(rejectsPath) } catch { failure = error }
        }
        throw FileError(operation: "write", path: rejectsPath, code: ECANCELED)
    }
}
