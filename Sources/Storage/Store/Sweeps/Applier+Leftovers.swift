import Catalogue
import Core
import LMDB

extension LogTime {
    /// The minutes since 1970. Leftovers are removed when this changes.
    package var minute: Int64 { milliseconds / 60_000 }
}

/// Removes what would outlive a deleted record in a cluster where nobody writes.
extension Applier {
    /// Ends idle sessions, whose answers may hold hashes of records, and takes deleted keys out of cursors: a build can
    /// wait for space without end.
    @inline(never)
    func removeLeftovers(at time: LogTime, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard catalogue.level.sweepsDeletedData else { return }
        try writeSessions(&transaction)
        _ = try endIdle(at: time, &transaction)
        if catalogue.level.knowsLoads {
            try expireLoads(at: time, &transaction)
            try expireErasedKeys(at: time, &transaction)
        }

        try writeStatuses(&transaction)
        for (index, status) in try IndexStatus.readAll(transaction, databases) where !status.cursor.isEmpty {
            guard let (dataset, _) = catalogue.index(index) else { throw IndexKey.damage }
            let position: Int = try position(ofIndex: index, transaction)
            statuses[position].status.cursor = try lastKey(through: status.cursor, of: dataset.id, transaction)
        }
        for var sweep in try Sweep.readAll(transaction, databases) where sweep.number != Sweep.changes {
            sweep.cursor = try lastKey(through: sweep.cursor, of: DatasetID(sweep.number), transaction)
            try store(sweep, &transaction)
        }
    }

    /// The dataset's greatest key up to this one; empty if there is none.
    private func lastKey(
        through key: [UInt8], of dataset: DatasetID, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> [UInt8] {
        let prefix: [UInt8] = Self.key(dataset, []), next: [UInt8] = Self.key(dataset, key + [0])
        do throws(LMDBError) {
            let cursor = try transaction.cursor(databases.records)
            let hasLater: Bool = try cursor.seek(next.span.bytes)
            guard try hasLater ? cursor.previous() : cursor.last(), cursor.key.starts(with: prefix) else { return [] }
            return cursor.key.withUnsafeBytes { [UInt8]($0.dropFirst(prefix.count)) }
        } catch { throw .environment(error) }
    }
}
