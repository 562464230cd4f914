import Catalogue
import Core
import LMDB

/// Raises the level of the state, and brings what is stored into the shape of that level.
extension Applier {
    /// `Command.level`.
    func raise(to level: Level, by actor: PrincipalID, at entry: LogEntry, _ transaction: inout WriteTransaction)
        throws(StoreError) -> CommandOutcome
    {
        if let refusal = refusal(of: actor) { return .rejected(refusal) }
        let old = catalogue.level
        try raiseLevel(to: level, at: entry, &transaction)
        return .catalogueChanged(["level": .int(Int64(catalogue.level.rawValue)), "from": .int(Int64(old.rawValue))])
    }

    /// Does nothing unless the level is higher than the state's.
    func raiseLevel(to level: Level, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError) {
        let old = catalogue.level
        guard level > old else { return }
        guard level <= knownLevel else { throw .laterLevel(level) }
        catalogue.raise(to: level, at: entry.index)
        if level.checksEverything, !old.checksEverything {
            let usage = try ChecksumMigration.run(
                usage: try statistics(of: .usage, transaction), &transaction, databases)
            if usage.records > 0 { summed[SummedDatabase.usage.rawValue] = usage }
        }
        try put(&transaction, databases.meta, StoredLevel.key, StoredLevel.encoded(level))
        try put(&transaction, databases.catalogue, Catalogue.metaKey, catalogue.metaBytes)
        if level.sweepsDeletedData, !old.sweepsDeletedData { try beginFirstSweeps(&transaction) }
        if level.knowsAdding, !old.knowsAdding {
            var changed = catalogue
            let results = changed.noteWholeAgreements()
            try adopt(changed, results, at: entry, &transaction)
        }
        if level.buildsLocally, !old.buildsLocally { try restartBuilds(&transaction) }
        if level.grantsNothingByOmission, !old.grantsNothingByOmission {
            var changed = catalogue
            let results = changed.protectKeys()
            try adopt(changed, results, at: entry, &transaction)
        }
        if level.foldsAllPunctuation, !old.foldsAllPunctuation {
            var changed = catalogue
            let results = changed.addTwins(at: entry.index)
            try adopt(changed, results, at: entry, &transaction)
            try retireIndexes(at: entry, &transaction)
        }
    }

    /// Begins the sweeps for all that was deleted at earlier levels.
    private func beginFirstSweeps(_ transaction: inout WriteTransaction) throws(StoreError) {
        for dataset in catalogue.datasets where dataset.hasDeletedFields {
            try beginSweep(of: dataset.id, &transaction)
        }
        try beginSweepOfChanges(&transaction)
    }

    /// At level 8, an unfinished build begins again. The entries that it has made are local from then on.
    private func restartBuilds(_ transaction: inout WriteTransaction) throws(StoreError) {
        for index in catalogue.datasets.flatMap(\.indexes) {
            let position = try position(ofIndex: index.id, transaction)
            guard !statuses[position].status.isBuilt else { continue }
            var all = try statistics(of: .indexes, transaction)
            all.remove(statuses[position].status.statistics)
            summed[SummedDatabase.indexes.rawValue] = all
            statuses[position].status = IndexStatus(phase: .declared)
        }
        hasLocalWork = true
    }
}
