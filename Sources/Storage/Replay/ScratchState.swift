import Backup
import Catalogue
import Core
import Store

/// A decrypted state in a private folder, which goes with it. Owned by one thread.
package final class ScratchState {
    /// A transaction is committed at so many operations and index entries. Each may hold a page in memory.
    private static let transactionOperations: Int = 32_768
    private static let transactionBytes: Int = 32 << 20
    /// No page is reused before the next checkpoint, so the file exceeds the state by about twice this.
    private static let checkpointBytes: Int = 64 << 20
    /// Entries are staged in portions of about so many operations.
    private static let portionOperations: Int = 512

    /// For reading only.
    package let store: StateStore
    /// Whether the entries that apply a load have the outcome `loaded`.
    package var reportsLoads: Bool = false
    private let folder: TemporaryFolder
    private let space: ScratchSpace
    private var staged: (operations: Int, bytes: Int) = (0, 0)
    private var writtenAtCheckpoint: Int = 0

    /// An empty state, with space for one of so many sealed bytes.
    private init(cluster: ClusterID, sealedBytes: UInt64, in scratch: String) throws(ReplayError) {
        space = ScratchSpace(in: scratch)
        if let shortage = space.shortage { throw .shortage(shortage) }
        do throws(FileError) { folder = try TemporaryFolder(prefix: "state", in: scratch) } catch {
            throw SpaceShortage(errno: error.code, path: scratch) == nil
                ? .file(error) : .diskFull(path: ScratchFolder.parent(of: scratch))
        }
        let mapBytes: Int = ScratchSpace.mapBytes(sealedBytes: sealedBytes, grows: true)
        do throws(StoreError) {
            store = try StateStore(directory: folder.path, cluster: cluster, options: .init(mapBytes: mapBytes))
        } catch { throw Self.failure(error, in: scratch) }
    }

    /// Installs the backup; without one the state is empty.
    convenience init(of cluster: ArchivedCluster, from backup: ArchivedBackup?, in scratch: String) throws(ReplayError)
    {
        try self.init(cluster: cluster.id, sealedBytes: backup?.bytes ?? 0, in: scratch)
        if let backup { try install(backup, key: cluster.key) }
    }

    /// Installs a backup that need not be in an archive.
    package convenience init(backup path: String, key: BackupKey, in scratch: String) throws(ReplayError) {
        let backup: ArchivedBackup
        do throws(ArchiveFault) { backup = try ArchivedBackup(path: path, key: key) } catch {
            throw .damaged(error, last: nil)
        }
        try self.init(cluster: backup.description.cluster, sealedBytes: backup.bytes, in: scratch)
        try install(backup, key: key)
    }

    /// Copies a node's state, and applies the entries that follow it.
    package convenience init(copying other: StateStore, then tail: [LogEntry], in scratch: String) throws(ReplayError) {
        try self.init(cluster: other.cluster, sealedBytes: UInt64(other.usedBytes), in: scratch)
        let copy: StateStore = store
        try storing { () throws(StoreError) in
            let image: SnapshotSource = try other.exportSnapshot()
            let sink: SnapshotSink = try copy.beginInstall(image.header)
            while let chunk = try image.nextChunk() { try sink.write(chunk) }
            try copy.install(sink)
        }
        try stage(tail[...]) { _, _ in }
        try commit()
    }

    private func install(_ backup: ArchivedBackup, key: BackupKey) throws(ReplayError) {
        do {
            var reader: BackupReader = try BackupFile(path: backup.path).reader(key)
            let sink: SnapshotSink = try store.beginInstall(backup.header)
            while let chunk = try reader.nextChunk() {
                if let shortage = space.shortage { throw shortage }
                try sink.write(chunk)
            }
            try store.install(sink)
        } catch StoreError.badSnapshot(let reason) {
            throw .damaged(ArchiveFault(path: backup.path, cause: .content(reason)), last: nil)
        } catch let shortage as ScratchShortage {
            throw .shortage(shortage)
        } catch let error as StoreError {
            throw Self.failure(error, in: folder.path)
        } catch {
            let cause: BackupError = error as? BackupError ?? .notABackup
            throw .damaged(ArchiveFault(path: backup.path, cause: .backup(cause)), last: nil)
        }
    }

    /// Applies entries in bounded transactions, of which the last stays open.
    func stage(_ entries: ArraySlice<LogEntry>, observe: (LogEntry, CommandOutcome?) -> Void) throws(ReplayError) {
        var rest: ArraySlice<LogEntry> = entries
        while !rest.isEmpty {
            if let shortage = space.shortage { throw .shortage(shortage) }
            var portion: [LogEntry] = []
            let bound: Int = staged.operations + Self.portionOperations
            while staged.operations < bound, let entry = rest.popFirst() {
                portion.append(entry)
                staged.operations += entry.kind == .command ? max(1, Command.operations(entry.payload)) : 1
                staged.bytes += entry.weight
            }
            let outcomes: [CommandOutcome?] = try storing { () throws(StoreError) in
                try reportsLoads ? store.stageReportingLoads(portion) : store.stage(portion)
            }
            for (entry, outcome) in zip(portion, outcomes) { observe(entry, outcome) }
            let operations: Int = staged.operations + store.stagedIndexEntries
            if operations >= Self.transactionOperations || staged.bytes >= Self.transactionBytes { try commit() }
        }
    }

    /// The catalogue as of the last commit.
    func catalogue() throws(ReplayError) -> Catalogue {
        try storing { () throws(StoreError) in try store.withReadView { view throws(StoreError) in view.catalogue } }
    }

    /// See `StateStore.narrowOutsideLog`.
    func narrow(to later: Catalogue, along history: CatalogueHistory?) throws(ReplayError) -> Bool {
        let isChanged: Bool = try storing { () throws(StoreError) in
            try store.narrowOutsideLog(to: later, along: history)
        }
        try commit()
        return isChanged
    }

    /// Removes the erased records, first those that this cluster erased itself.
    /// Their bytes stay in the scratch file's free pages, which no snapshot of it has.
    package func erase(_ erasures: LaterErasures) throws(ReplayError) -> [LaterErasures.Removal] {
        var removals: [LaterErasures.Removal] = []
        for dataset in try catalogue().datasets {
            var rest: [LaterErasures.Erasure] = erasures.all.filter {
                $0.code == dataset.code || $0.code == nil && $0.dataset == dataset.id
            }
            var doubtful: [LaterErasures.Erasure] = []
            for erasure in exchange(&rest, with: []) {
                let isDoubtful = try isWritten(erasure.key, in: dataset.id, after: erasure.doubtfulAt)
                if isDoubtful { doubtful.append(erasure) } else { rest.append(erasure) }
            }
            var named = Set(doubtful.isEmpty ? [] : rest.map(\.key))
            let kept = doubtful.map(\.key).filter { named.insert($0).inserted }
            var rewritten: [[UInt8]] = []
            var listed: Set<[UInt8]> = []
            for erasure in rest where try isWritten(erasure.key, in: dataset.id, after: erasure.parting) {
                if listed.insert(erasure.key).inserted { rewritten.append(erasure.key) }
            }
            if let cluster = (doubtful + rest).first?.cluster, !kept.isEmpty || !rewritten.isEmpty {
                removals.append(
                    .init(
                        cluster: cluster, dataset: dataset.code, records: 0, isByLaterDataset: false, kept: kept,
                        rewritten: rewritten))
            }
            try commit()
            while let first = rest.first {
                let keys: [[UInt8]] = rest.prefix { $0.cluster == first.cluster && $0.dataset == first.dataset }.map(
                    \.key)
                rest.removeFirst(keys.count)
                let count: Int = try erase(keys, of: dataset.id)
                guard count > 0 else { continue }
                let isLater: Bool = first.dataset != dataset.id
                removals.append(
                    .init(cluster: first.cluster, dataset: dataset.code, records: count, isByLaterDataset: isLater))
            }
        }
        return removals
    }

    /// False without an index.
    private func isWritten(_ key: [UInt8], in dataset: DatasetID, after index: LogIndex?) throws(ReplayError) -> Bool {
        guard let index else { return false }
        return try storing { () throws(StoreError) in try store.lastWrite(of: key, in: dataset) ?? index > index }
    }

    /// Removes records in bounded transactions. Returns how many there were.
    private func erase(_ keys: [[UInt8]], of dataset: DatasetID) throws(ReplayError) -> Int {
        var count: Int = 0
        for first in stride(from: 0, to: keys.count, by: Self.portionOperations) {
            let portion: [[UInt8]] = Array(keys[first...].prefix(Self.portionOperations))
            count += try storing { () throws(StoreError) in try store.eraseOutsideLog(portion, of: dataset) }
            try commit()
        }
        return count
    }

    /// Finishes the committed loads of a dataset, as a cluster with this state would. No entry of the log can follow.
    package func finishLoads(of code: String) throws(ReplayError) {
        guard let dataset = try catalogue().dataset(code: code)?.id else { return }
        while let entry = try storing({ () throws(StoreError) in
            try store.withReadView { view throws(StoreError) in try view.nextEntry(toFinishLoadsOf: dataset) }
        }) {
            try stage([entry]) { _, _ in }
            try commit()
        }
    }

    /// Shows readers what was staged.
    func commit() throws(ReplayError) {
        staged = (0, 0)
        try storing { () throws(StoreError) in
            try store.commit()
            guard store.writtenBytes - writtenAtCheckpoint >= Self.checkpointBytes else { return }
            // A node may be running on the same disk, so the checkpoint gives way to its syncs.
            try store.checkpoint()
            writtenAtCheckpoint = store.writtenBytes
        }
    }

    /// Runs calls of the store, and converts their errors.
    func storing<T>(_ body: () throws(StoreError) -> T) throws(ReplayError) -> T {
        do throws(StoreError) { return try body() } catch { throw Self.failure(error, in: folder.path) }
    }

    private static func failure(_ error: StoreError, in folder: String) -> ReplayError {
        if let shortage = ScratchSpace.shortage(behind: error) { return .shortage(shortage) }
        return error.shortage == nil ? .store(error) : .diskFull(path: ScratchFolder.parent(of: folder))
    }
}
