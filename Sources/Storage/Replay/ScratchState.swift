import Backup
import Core
import Store

/// A decrypted state in a private folder, which goes with it. Owned by one thread.
final class ScratchState {
    /// A transaction is committed at so many operations and index entries. Each may hold a page in memory.
    private static let transactionOperations: Int = 32_768
    private static let transactionBytes: Int = 32 << 20
    /// No page is reused before the next checkpoint, so the file exceeds the state by about twice this.
    private static let checkpointBytes: Int = 64 << 20
    /// Entries are staged in portions of about so many operations.
    private static let portionOperations: Int = 512

    let store: StateStore
    private let folder: TemporaryFolder
    private let space: ScratchSpace
    private var staged: (operations: Int, bytes: Int) = (0, 0)
    private var writtenAtCheckpoint: Int = 0

    /// Installs the backup; without one the state is empty.
    init(of cluster: ArchivedCluster, from backup: ArchivedBackup?, in scratch: String) throws(ReplayError) {
        space = ScratchSpace(in: scratch)
        if let shortage = space.shortage { throw .shortage(shortage) }
        do throws(FileError) { folder = try TemporaryFolder(prefix: "state", in: scratch) } catch {
            throw SpaceShortage(errno: error.code, path: scratch) == nil
                ? .file(error) : .diskFull(path: ScratchFolder.parent(of: scratch))
        }
        let mapBytes: Int = ScratchSpace.mapBytes(sealedBytes: backup?.bytes ?? 0, grows: true)
        do throws(StoreError) {
            store = try StateStore(directory: folder.path, cluster: cluster.id, options: .init(mapBytes: mapBytes))
        } catch { throw Self.failure(error, in: scratch) }
        if let backup { try install(backup, key: cluster.key) }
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
            let outcomes: [CommandOutcome?] = try storing { () throws(StoreError) in try store.stage(portion) }
            for (entry, outcome) in zip(portion, outcomes) { observe(entry, outcome) }
            let operations: Int = staged.operations + store.stagedIndexEntries
            if operations >= Self.transactionOperations || staged.bytes >= Self.transactionBytes { try commit() }
        }
    }

    /// Removes records in bounded transactions. Returns how many there were.
    func erase(_ keys: [[UInt8]], of dataset: DatasetID) throws(ReplayError) -> Int {
        var count: Int = 0
        for first in stride(from: 0, to: keys.count, by: Self.portionOperations) {
            let portion: [[UInt8]] = Array(keys[first...].prefix(Self.portionOperations))
            count += try storing { () throws(StoreError) in try store.eraseOutsideLog(portion, of: dataset) }
            try commit()
        }
        return count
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
