import Catalogue
import Core
import LMDB

/// Closes and opens the cluster.
extension Applier {
    func close(by finding: Closing, at entry: LogEntry, _ transaction: inout WriteTransaction) throws(StoreError)
        -> CommandOutcome
    {
        guard catalogue.level.knowsClosings else { throw .unknownCommand(entry.index) }
        var changed = catalogue
        changed.close(by: finding, at: entry.index, time: entry.time)
        try store(changed, [], at: entry, &transaction)
        return .written(entry.index)
    }

    func open(
        through last: LogIndex, by actor: PrincipalID, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        guard catalogue.level.knowsClosings else { throw .unknownCommand(entry.index) }
        if let refusal = refusal(of: actor) { return .rejected(refusal) }
        let accepted = catalogue.closedBy.filter { $0.index <= last }
        var changed = catalogue
        changed.acceptClosings(through: last, at: entry.index)
        try store(changed, [], at: entry, &transaction)
        return .catalogueChanged([
            "accepted": .array(accepted.map { .string($0.sentence) }), "closed": .bool(catalogue.isClosed),
        ])
    }

    /// Why a closed cluster does not take this change of its catalogue; nil if it does, or is open.
    func refusalWhileClosed(of changed: Catalogue, _ results: [CatalogueResult]) -> Rejection? {
        guard catalogue.isClosed, changed.policyIndex != catalogue.policyIndex else { return nil }
        guard !changed.onlyNarrows(catalogue, by: results) else { return nil }
        return Rejection(.catalogue, text: "the cluster is closed, and takes only changes that narrow rights")
    }
}
