import Catalogue
import Core
import LMDB
import Records

/// Begins sweeps and carries out their steps. A step is nobody's write: it changes nothing that a reader is shown.
extension Applier {
    /// Begins the sweeps that a change of the catalogue calls for. One that is in progress begins again.
    func noteSweeps(since old: Catalogue, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard catalogue.level.sweepsDeletedData else { return }
        for case (let before?, let after) in catalogue.datasets.changes(since: old.datasets) {
            let losesFields: Bool = after.map { !before.schema.mask.isSubset(of: $0.schema.mask) } ?? false
            if losesFields { try beginSweep(of: before.id, &transaction) }
            if before.keepsChanges, losesFields || after?.keepsChanges != true { try beginSweepOfChanges(&transaction) }
        }
    }

    func beginSweep(of dataset: DatasetID, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard try records(of: dataset, transaction) > 0 else { return }
        try store(Sweep(dataset.rawValue), &transaction)
        let position: Int = try position(ofFigures: dataset, transaction)
        figures[position].figures.shownDigest = entryStamp
    }

    func beginSweepOfChanges(_ transaction: inout WriteTransaction) throws(StoreError) {
        if try statistics(of: .changes, transaction).records > 0 { try store(Sweep(Sweep.changes), &transaction) }
    }

    func store(_ sweep: Sweep, _ transaction: inout WriteTransaction) throws(StoreError) {
        try put(&transaction, databases.meta, sweep.key, sweep.encoded())
    }

    /// `Command.indexStep` with the number of a sweep. Does nothing for any other number.
    func step(sweep number: UInt32, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        guard let sweep = try Sweep.read(number, transaction, databases) else {
            guard number == Sweep.changes else { return }
            return try removeChanges(oldAt: entry.time, rowsMax: Self.expiryRowsByTime, &transaction)
        }
        let step: SweepStep = try SweepStep(of: sweep, in: catalogue, transaction, databases)
        if let rest = step.rest {
            try store(rest, &transaction)
        } else {
            try delete(&transaction, databases.meta, sweep.key)
        }
        guard !step.rows.isEmpty else { return }
        do throws(LMDBError) {
            for (key, value) in step.rows {
                // LMDB merges pages only at a deletion, and a row of changes may shrink to its head.
                if number == Sweep.changes { _ = try transaction.delete(step.database, key) }
                try transaction.put(step.database, key, value)
            }
        } catch { throw .environment(error) }
        let change: DatasetStatistics = DatasetStatistics(digest: step.digestChange)
        if number == Sweep.changes {
            var all: DatasetStatistics = try statistics(of: .changes, transaction)
            all.add(change)
            summed[SummedDatabase.changes.rawValue] = all
        } else {
            let position: Int = try position(ofFigures: DatasetID(number), transaction)
            figures[position].figures.add(change)
        }
    }
}
