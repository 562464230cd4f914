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
        /// Whether entries that no replay reaches ask for changes of the catalogue.
        package let hidesChanges: Bool
        /// Nil for the data's own cluster.
        package let branch: Branch?
        /// Nil if all that the last catalogue lacks counts as withdrawn.
        fileprivate var catalogues: CatalogueHistory?

        /// The catalogue from which its changes count, unless that is the data's.
        package var base: Catalogue? { catalogues?.first }

        /// Whether it may take rights that nobody has withdrawn, since the archive does not show where it parted.
        package var isPresumed: Bool {
            guard let kinship = branch?.kinship, kinship != .descendant else { return false }
            return kinship != .parted || catalogues == nil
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

    package let erasures: LaterErasures
    /// The data's own cluster first, then the others by descent.
    package private(set) var continuations: [Continuation] = []
    /// False if passing is known to leave the state as it is.
    package private(set) var changesState: Bool

    /// Reads all that follows an entry of a cluster. It needs `scratch` only if something does.
    ///
    /// - Parameter clusters: those of the same name that count, by descent.
    package init(after source: Branch.Source, among clusters: [ArchivedCluster], in scratch: String) throws(ReplayError)
    {
        let own = clusters.first { $0.id == source.cluster }
        let index = source.point.index
        let branches = Branch.all(besides: source, among: clusters)
        erasures = try LaterErasures(after: index, of: own, and: branches, in: scratch)
        changesState = !erasures.all.isEmpty || !branches.isEmpty
        // A lost history may have higher indexes and yet be older than the data.
        if let own, own.end.index > index, own.fork == nil || own.end.time >= source.point.time {
            let next = try Continuation(own, after: index, as: nil, in: scratch)
            if let history = next.history, history.catalogue.policyIndex > index { changesState = true }
            continuations.append(next)
        }
        for branch in branches {
            let start = branch.start ?? branch.cluster.firstArchived
            var next = try Continuation(branch.cluster, after: start, as: branch, in: scratch)
            if let last = next.history, branch.kinship == .parted || branch.kinship == .probablyEarlier {
                let replay = BranchReplay(branch: branch, clusters: clusters, scratch: scratch)
                next.catalogues = try replay.history(endingWith: last)
            }
            continuations.append(next)
        }
    }

    /// Moves a cluster's end back to its first gap, so that a later restoration with a better archive reads on there.
    /// Nil if its beginning is missing.
    package func limited(_ end: Descent.Relative) -> Descent.Relative? {
        var unread = erasures.gaps.filter { $0.cluster == end.cluster }.map(\.indexes.lowerBound)
        for next in continuations where next.cluster.id == end.cluster && next.branch?.isBygone != true {
            if next.hidesChanges { unread.append(next.history?.end.index.next ?? LogIndex(0)) }
        }
        guard let first = unread.min() else { return end }
        return first > LogIndex(0) ? Descent.Relative(end.cluster, seen: first.previous) : nil
    }

    /// Removes the erased records and narrows the rights. The state cannot advance afterwards.
    package func pass(_ state: ScratchState) throws(ReplayError) -> Passage {
        let before = try state.catalogue()
        let removals = try state.erase(erasures)
        var narrowedBy: [ClusterID] = []
        for next in continuations {
            guard let later = next.history?.catalogue else { continue }
            if try state.narrow(to: later, along: next.catalogues) { narrowedBy.append(next.cluster.id) }
        }
        return Passage(removals: removals, before: before, after: try state.catalogue(), narrowedBy: narrowedBy)
    }
}

extension RestoreGate.Continuation {
    fileprivate init(
        _ cluster: ArchivedCluster, after index: LogIndex, as branch: Branch?, in scratch: String
    ) throws(ReplayError) {
        let history = try ReplayError.unlessFaulty { () throws(ReplayError) in
            try LaterHistory(of: cluster, after: index, in: scratch)
        }
        let hidesChanges = !cluster.catalogueEntries(after: history?.end.index ?? index).isEmpty
        self.init(cluster: cluster, history: history, hidesChanges: hidesChanges, branch: branch)
    }
}
