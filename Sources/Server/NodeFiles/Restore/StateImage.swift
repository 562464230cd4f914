import Backup
import Core
import Glibc
import Replay
import Store

/// A state as the chunks of a snapshot, from a backup's file or from a replay. It is read once, by one thread.
package struct StateImage {
    /// For a replay, that of the backup that it began with. Node and version are empty if there was none.
    let description: BackupDescription
    package let header: SnapshotHeader
    /// The state takes at least so many bytes.
    let bytesMin: Int
    /// The next chunk, with the bytes of the file or the entries of the state so far; nil after the last.
    let next: () throws(RestoreError) -> (chunk: [UInt8], progress: UInt64)?

    /// The cluster whose state it is.
    package var former: FormerCluster {
        FormerCluster(
            name: description.clusterName, id: description.cluster, membership: header.membership, last: header.applied,
            time: header.time.milliseconds)
    }

    /// Reads the beginning of the file.
    package init(_ file: BackupFile, key: BackupKey) throws(RestoreError) {
        var reader: BackupReader
        do throws(BackupError) { reader = try file.reader(key) } catch { throw .backup(error) }
        (description, bytesMin) = (reader.description, Int(clamping: file.bytes))
        do throws(DecodingError) { header = try SnapshotHeader(decoding: description.snapshot) } catch {
            throw .content("\(error)")
        }
        next = { () throws(RestoreError) in
            do throws(BackupError) { return try reader.nextChunk().map { ($0, reader.offset) } } catch {
                throw .backup(error)
            }
        }
    }

    /// The replay's present state. Reading fails with EINTR once `isInterrupted`.
    package init(_ replay: ArchiveReplay, isInterrupted: @escaping () -> Bool = { false }) throws(RestoreError) {
        let first: BackupDescription? = replay.backup?.description
        let description = BackupDescription(
            cluster: replay.cluster.id, clusterName: replay.cluster.name, node: first?.node ?? "",
            version: first?.version ?? "", time: first?.time ?? replay.cluster.whole.start.time.milliseconds,
            snapshot: [])
        try self.init(replay.state, description, isInterrupted: isInterrupted)
    }

    /// A changed copy of another image's state. Reading fails with EINTR once `isInterrupted`.
    package init(
        _ state: ScratchState, replacing original: StateImage, isInterrupted: @escaping () -> Bool
    ) throws(RestoreError) {
        try self.init(state, original.description, isInterrupted: isInterrupted)
    }

    private init(
        _ state: ScratchState, _ first: BackupDescription, isInterrupted: @escaping () -> Bool
    ) throws(RestoreError) {
        let source: SnapshotSource
        do throws(StoreError) { source = try state.store.exportSnapshot() } catch { throw .node(.store(error)) }
        description = BackupDescription(
            cluster: first.cluster, clusterName: first.clusterName, node: first.node, version: first.version,
            time: first.time, snapshot: source.header.encoded())
        (header, bytesMin) = (source.header, 0)
        next = { () throws(RestoreError) in
            do throws(StoreError) {
                if isInterrupted() { throw .file(operation: "read", path: state.store.directory, errno: EINTR) }
                return try source.nextChunk().map { ($0, source.entries) }
            } catch { throw .node(.store(error)) }
        }
    }
}
