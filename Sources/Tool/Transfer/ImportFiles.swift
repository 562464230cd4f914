import Console
import Core
import Dispatch
import Glibc
import Imports
import Inference
import KhoClient
import Localization
import Synchronization

/// The journal of `kho import`: it writes the list of rejects, and tells what an interrupted import has done.
///
/// The list begins with the first reject, as `FILE.kho-part`. It gets its name when the import ends, also with an
/// error, unless the list itself could not be written.
package final class ImportFiles: ImportJournal {
    /// Why the list could not be written.
    package private(set) var failure: CommandError?
    private let rejectsPath: String?
    private let hasKeys: Bool
    private let watch: ImportWatch
    private var list: OutputFile?

    /// - Parameter hasKeys: the rows are those of a query.
    package init(rejects path: String?, hasKeys: Bool = false, _ watch: ImportWatch) {
        self.hasKeys = hasKeys
        rejectsPath = path
        self.watch = watch
    }

    /// Whether the file holds something other than a list of rejects.
    package static func isOtherFile(_ path: String) -> Bool {
        Paths.hasContents(path) && !ProtectedFiles.start(of: path).starts(with: RejectsFile.titles)
    }

    /// Appends rejects to the list. The error only stops the importer; `failure` has the cause.
    package func write(_ rejects: [Reject]) throws(FileError) {
        guard let rejectsPath else { return }
        do throws(CommandError) {
            if let failure { throw failure }
            let bytes =
                (list == nil ? RejectsFile.header(hasKeys: hasKeys) : []) + RejectsFile.lines(rejects, hasKeys: hasKeys)
            if list == nil { list = try OutputFile(rejectsPath) }
            try list?.write(bytes)
        } catch {
            failure = error
            throw FileError(operation: "write", path: rejectsPath, code: ECANCELED)
        }
    }

    /// Does not return once a signal is ending the process, so that no commit follows "nothing was written".
    package func note(_ progress: ImportProgress) {
        let interruption: Interruption? = watch.interruption.withLock { $0 }
        interruption?.hold()
        watch.known.withLock { $0 = progress }
        interruption?.allow()
    }

    /// Gives the list its name.
    package func finish() throws(CommandError) {
        guard let list, let rejectsPath, failure == nil else { return }
        if Self.isOtherFile(rejectsPath) { try list.finishKeepingEarlier() } else { try list.finish() }
    }
}

/// What an import has done so far, for its error or for Ctrl-C.
package final class ImportWatch: Sendable {
    fileprivate let known: Mutex<ImportProgress> = .init(ImportProgress())
    fileprivate let interruption: Mutex<Interruption?> = Mutex(nil)
    private let dataset: String

    /// - Parameter dataset: its code.
    package init(dataset: String) { self.dataset = dataset }

    package var effect: ImportProgress.Effect { known.withLock { $0.effect } }

    /// Notes a load that has begun before its importer.
    package func note(begun load: RunningLoad?) { known.withLock { $0.load = load?.number } }

    /// - Parameter isComplete: no batch is in flight or has an unknown outcome.
    package func sentences(isComplete: Bool) -> [Message] {
        let progress = known.withLock { $0 }
        let load = "\(progress.load?.rawValue ?? 0)"
        let way: Message = "kho dataset outcome \(dataset) \(load) shows its outcome"
        switch progress.effect {
        case .none: return ["nothing was written"]
        case .unknown: return ["load \(load) is written wholly or not at all", way]
        case .committed: return ["load \(load) is committed, and the cluster finishes it by itself", way]
        case .batches:
            let kept: Message = "the records written so far are kept"
            guard let first = progress.firstIndex else { return [kept] }
            if isComplete { return [kept, "the import wrote from log index \(first) through \(progress.index)"] }
            return [kept, "the import began to write at log index \(first); kho archive writes lists its last write"]
        }
    }

    /// Has Ctrl-C and its like abort the load and tell what is written, before they end the process.
    package func tellOnSignal(aborting id: DatasetID, by client: KhoClient) {
        let taken = Interruption(ignoresWriteSignals: false) { [self] in
            let progress = known.withLock { $0 }
            if progress.effect == .none, let load = progress.load {
                let done = DispatchSemaphore(value: 0)
                Task {
                    try? await client.abortLoad(load, of: id, deadline: .seconds(1))
                    done.signal()
                }
                _ = done.wait(timeout: .now() + .seconds(1))
            }
            // The import may have committed first.
            for sentence in sentences(isComplete: false) { StandardStreams.note(sentence) }
        }
        interruption.withLock { $0 = taken }
    }
}
