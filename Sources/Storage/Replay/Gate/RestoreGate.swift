import Catalogue
import Core
import Store

/// What followed the data with which a new cluster begins, as far as an archive tells. Every such state passes it:
/// it repeats what its own cluster has erased and withdrawn since, and what each `Branch` has.
package struct RestoreGate: Sendable {
    /// A cluster whose archive goes on after the data.
    package struct Continuation: Sendable {
        package let cluster: ArchivedCluster
        /// Nil if none of it can be replayed.
        package let history: LaterHistory?
        /// Nil if it continues the data.
        package let branch: Branch?
        /// Nil if all that the last catalogue lacks counts as withdrawn.
        fileprivate var catalogues: CatalogueHistory?
        /// No replay reaches its changes of the catalogue after this index; nil if there are none.
        fileprivate var unreplayedAfter: LogIndex?

        /// The catalogue from which its changes count, unless that is the data's.
        package var base: Catalogue? { catalogues?.first }

        /// Whether it may take rights that nobody has withdrawn, since the archive does not show where it parted.
        package var isPresumed: Bool {
            guard let kinship = branch?.kinship, kinship != .descendant else { return false }
            return kinship != .parted || catalogues == nil || branch?.isPlaced == false
        }
    }

    /// What the gate has done to a state.
    package struct Passage: Sendable {
        package let removals: [LaterErasures.Removal]
        package let before: Catalogue
        package let after: Catalogue
        /// The clusters whose catalogues have narrowed it.
        package let narrowedBy: [ClusterID]
    }

    /// With the changes of rights that no replay reaches among its gaps.
    package private(set) var account: GateAccount
    package let erasures: LaterErasures
    /// The data's own cluster first, then the others by descent.
    package private(set) var continuations: [Continuation] = []
    /// False if passing is known to leave the state as it is.
    package private(set) var changesState: Bool

    /// Replays what the account has read. It needs `scratch` only if there are `histories`.
    package init(_ account: GateAccount, in scratch: String) throws(ReplayError) {
        self.account = account
        erasures = try LaterErasures(account, in: scratch)
        changesState = !erasures.all.isEmpty
        for history in account.histories {
            let last = try ReplayError.unlessFaulty { () throws(ReplayError) in
                try LaterHistory(of: history.cluster, after: history.start, in: scratch)
            }
            var next = Continuation(cluster: history.cluster, history: last, branch: history.branch)
            if let last, let branch = history.branch, branch.kinship == .parted {
                next.catalogues = try BranchReplay(branch: branch, clusters: account.lines, scratch: scratch)
                    .history(endingWith: last)
            }
            let replayed = last?.end.index ?? history.start
            if !history.cluster.catalogueEntries(after: replayed).isEmpty {
                next.unreplayedAfter = replayed
                self.account.noteUnreplayed(history, after: last?.end)
            }
            continuations.append(next)
            let hasLaterRights = last?.catalogue.policyIndex ?? history.start > history.start
            if history.branch != nil || hasLaterRights || next.unreplayedAfter != nil { changesState = true }
        }
    }

    /// Removes the erased records and narrows the rights. The state cannot advance afterwards.
    package func pass(_ state: ScratchState) throws(ReplayError) -> Passage {
        let before = try state.catalogue()
        let removals = try state.erase(erasures)
        var narrowedBy: [ClusterID] = []
        for next in continuations {
            if let later = next.history?.catalogue, try state.narrow(to: later, along: next.catalogues) {
                narrowedBy.append(next.cluster.id)
            }
            guard let replayed = next.unreplayedAfter else { continue }
            // As an administrator's, a refused approval would undo a suspension. So both readings count.
            for byAdministrator in [false, true] {
                var presumed = try state.catalogue()
                next.cluster.forEachCatalogueEntry(after: replayed) {
                    presumed.presume($0, byAdministrator: byAdministrator)
                }
                if try state.narrow(to: presumed, along: nil) { narrowedBy.append(next.cluster.id) }
            }
        }
        return Passage(removals: removals, before: before, after: try state.catalogue(), narrowedBy: narrowedBy)
    }
}
