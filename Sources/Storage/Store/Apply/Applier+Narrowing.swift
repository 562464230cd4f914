import Catalogue
import Core
import LMDB

extension Applier {
    /// See `StateStore.narrowOutsideLog`.
    func narrow(to later: Catalogue, along history: CatalogueHistory?, _ transaction: inout WriteTransaction)
        throws(StoreError) -> Bool
    {
        // An index after the state's, so that no plan and no position of WATCH outlives the change.
        let entry = LogEntry(
            index: max(state.position.index, catalogue.policyIndex).next, term: state.position.term, kind: .command,
            time: state.time)
        var changed = catalogue
        guard !changed.narrow(to: later, along: history, at: entry.index).isEmpty else { return false }
        // Pauses, limits and stamps need level 3, and revoked certificates level 2. Later levels take no right away.
        try raiseLevel(to: min(later.level, .three), at: entry, &transaction)
        changed = catalogue
        let results = changed.narrow(to: later, along: history, at: entry.index)
        try adopt(changed, results, at: entry, &transaction)
        return true
    }
}

extension StateStore {
    /// Stages `Catalogue.narrow` without a log entry, and returns whether it changed anything. That may raise the
    /// level. Only for a private copy with which a new cluster begins: no entry can be applied afterwards.
    package func narrowOutsideLog(to later: Catalogue, along history: CatalogueHistory?) throws(StoreError) -> Bool {
        do throws(StoreError) {
            return try open.writer.stage { applier, transaction throws(StoreError) in
                try applier.narrow(to: later, along: history, &transaction)
            }
        } catch { throw open.generation.named(error) }
    }
}
