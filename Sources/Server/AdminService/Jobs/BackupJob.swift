import Backup
import Core
import Cryptography
import Replica
import Store
import Threads

/// The backup that an administrator fetches from the node piece by piece: one at a time.
///
/// While an old image of the state is read, the state's file grows by what is written. So a backup is aborted when its
/// client pauses for long, and when its image is in the way of the state (`SnapshotSource.obstacle`).
package final class BackupJob: Sendable {
    /// Some bytes of the file, in their order.
    struct Piece: Sendable {
        var bytes: [UInt8]
        /// Entries of the state that are in the file so far, of those that its header says.
        var entries: UInt64
        /// The size and the SHA-256 of the whole file. Only the last piece has them.
        var whole: (bytes: UInt64, digest: Digest)?
    }

    enum Refusal: Error {
        case job(JobRefusal)
        /// The piece is neither the next one nor the last one given.
        case outOfOrder(next: UInt64)
        case failed(StoreError)
    }

    private let jobs = JobTable<Cursor>(capacity: 1)
    /// The time without a request for the next piece after which a backup is aborted.
    private let idleMillisecondsMax: Double
    /// Bytes of a piece, more or less: several of the state's chunks.
    private let pieceBytes: Int

    /// The progress of one backup. `@unchecked Sendable` because only the request that has taken it uses it.
    private final class Cursor: @unchecked Sendable {
        var source: SnapshotSource?
        var writer: BackupWriter
        var pending: [UInt8]
        var next: UInt64 = 0
        /// The piece before the next one: its answer may have been lost.
        var last: Piece?
        var bytes: UInt64 = 0
        var entries: UInt64 = 0
        let hash = SHA256()

        init(_ source: SnapshotSource, writer: BackupWriter) {
            self.source = source
            self.writer = writer
            pending = self.writer.beginning()
        }

        /// Why it must not go on; nil if it may.
        var obstacle: String? { source?.obstacle }

        /// Blocks for the disk, and compresses and seals.
        func piece(_ number: UInt64, bytes wanted: Int) throws(Refusal) -> Piece {
            if let last, number + 1 == next { return last }
            guard number == next, source != nil || !pending.isEmpty else { throw .outOfOrder(next: next) }
            if let obstacle { throw .job(.aborted(obstacle)) }
            while let source, pending.count < wanted {
                let chunk: [UInt8]?
                do throws(StoreError) { chunk = try source.nextChunk() } catch { throw .failed(error) }
                entries = source.entries
                if let chunk {
                    pending += writer.bytes(for: chunk)
                } else {
                    pending += writer.end()
                    self.source = nil
                }
            }
            let count = min(pending.count, 4 * wanted)
            var piece = Piece(bytes: Array(pending[..<count]), entries: entries)
            pending.removeFirst(count)
            hash.update(piece.bytes)
            bytes += UInt64(count)
            next += 1
            if source == nil, pending.isEmpty { piece.whole = (bytes, hash.finish()) }
            last = piece
            return piece
        }
    }

    /// Creates the job of a node that is making no backup.
    package init(idleMillisecondsMax: Double = 30_000, pieceBytes: Int = 1 << 20) {
        (self.idleMillisecondsMax, self.pieceBytes) = (idleMillisecondsMax, pieceBytes)
    }

    /// Begins a backup, and returns its number and the header of its image.
    func begin(
        _ store: StateStore, key: BackupKey, for owner: String, describe: (SnapshotHeader) -> BackupDescription
    ) throws(Refusal) -> (number: UInt64, header: SnapshotHeader) {
        guard let number = jobs.reserve(for: owner) else { throw .job(.busy) }
        let source: SnapshotSource
        do throws(StoreError) { source = try store.exportSnapshot() } catch {
            jobs.discard(number)
            throw .failed(error)
        }
        let header: SnapshotHeader = source.header, limit: Double = idleMillisecondsMax
        jobs.putBack(Cursor(source, writer: BackupWriter(describe(header), key: key)), of: number)
        jobs.watch(number, every: .milliseconds(limit / 30)) { cursor, idle in
            idle > limit ? "the client requested no data for \(Int(limit / 1_000)) s" : cursor.obstacle
        }
        return (UInt64(number), header)
    }

    /// Returns a piece, counted from 0. The last one may be requested again, which does not renew the idle time.
    func piece(_ piece: UInt64, of number: UInt64, for owner: String) async throws(Refusal) -> Piece {
        let number = Int64(bitPattern: number)
        let cursor: Cursor
        do throws(JobRefusal) { cursor = try jobs.take(number, for: owner) } catch { throw .job(error) }
        let before: UInt64 = cursor.next
        let result: Result<Piece, Refusal> = await Blocking.run { [pieceBytes] in
            Result { () throws(Refusal) in try cursor.piece(piece, bytes: pieceBytes) }
        }
        // The client repeats its request, and must find the reason then.
        if case .failure(.failed(let error)) = result, error.isDamage { abort(forDamage: "\(error)") }
        switch result {
        case .failure(.failed), .failure(.job): jobs.discard(number)
        default: jobs.putBack(cursor, of: number, isDone: cursor.last?.whole != nil, renews: cursor.next != before)
        }
        return try result.get()
    }

    /// Aborts the backup in progress, because the state is damaged.
    package func abort(forDamage what: String) {
        abort("the node's state is damaged (\(what)); repeat the backup after its rebuild, or on another node")
    }

    /// Aborts the backup in progress; with a number, only if it is that one.
    package func abort(_ reason: String, number: UInt64? = nil) {
        jobs.abort(reason, number: number.map { Int64(bitPattern: $0) })
    }
}
