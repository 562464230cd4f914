import Catalogue
import Core
import Store

/// What followed the data with which a new cluster begins, as far as an archive tells. Every such state passes it:
/// later erasures are repeated, and no right stays wider than at the archive's end.
package struct RestoreGate: Sendable {
    /// A cluster whose archive goes on after the data.
    package struct Continuation: Sendable {
        package let cluster: ArchivedCluster
        /// Nil if none of it can be replayed.
        package let history: LaterHistory?
        /// Whether entries that no replay reaches ask for changes of the catalogue.
        package let hidesChanges: Bool
        /// Whether it is another cluster, and began while the data's own still ran. It may be a trial.
        package let isConcurrent: Bool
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
    /// The data's own cluster first, then the others by the time of their ends.
    package private(set) var continuations: [Continuation] = []
    /// False if passing is known to leave the state as it is.
    package private(set) var changesState: Bool

    /// Reads all that follows an entry of a cluster. It needs `scratch` only if something does.
    ///
    /// - Parameters:
    ///   - time: the entry's; nil if the archive has the entry.
    ///   - clusters: those of the same name that count, by the time of their ends.
    package init(
        after index: LogIndex, at time: LogTime?, of id: ClusterID, among clusters: [ArchivedCluster],
        in scratch: String
    ) throws(ReplayError) {
        let own = clusters.first { $0.id == id }
        let others = clusters.filter { $0.id != id }
        let source = ArchivePoint(index: index, time: time ?? .zero)
        if time == nil, let own {
            erasures = try LaterErasures(after: index, of: own, among: clusters, in: scratch)
        } else {
            erasures = try LaterErasures(after: source, of: own, besides: others, in: scratch)
        }
        changesState = !erasures.all.isEmpty
        // A lost history may have higher indexes and yet be older than the data.
        if let own, own.end.index > index, own.fork == nil || own.end.time >= source.time {
            let next = try Continuation(own, after: index, isConcurrent: false, in: scratch)
            if let history = next.history, history.catalogue.policyIndex > index { changesState = true }
            continuations.append(next)
        }
        let end = max(source.time, own?.end.time ?? .zero)
        for other in others where other.end.time > end {
            let start = other.whole.start
            let next = try Continuation(other, after: start.index, isConcurrent: start.time < end, in: scratch)
            continuations.append(next)
            changesState = true
        }
    }

    /// Removes the erased records and narrows the rights. The state cannot advance afterwards.
    package func pass(_ state: ScratchState) throws(ReplayError) -> Passage {
        let before = try state.catalogue()
        let removals = try state.erase(erasures)
        var narrowedBy: [ClusterID] = []
        for next in continuations {
            guard let later = next.history?.catalogue else { continue }
            if try state.narrow(to: later) { narrowedBy.append(next.cluster.id) }
        }
        return Passage(removals: removals, before: before, after: try state.catalogue(), narrowedBy: narrowedBy)
    }
}

extension RestoreGate.Continuation {
    fileprivate init(
        _ cluster: ArchivedCluster, after index: LogIndex, isConcurrent: Bool, in scratch: String
    ) throws(ReplayError) {
        let history = try ReplayError.unlessFaulty { () throws(ReplayError) in
            try LaterHistory(of: cluster, after: index, in: scratch)
        }
        let known = history?.end.index ?? index
        // Every node's piece counts, since their disagreement may be what has stopped the replay.
        let hidesChanges = cluster.pieces.contains { piece in
            guard piece.last > known, let content = try? cluster.read(piece) else { return false }
            return content.entries.contains { entry in
                guard entry.index > known, entry.kind == .command else { return false }
                return Self.changesCatalogue(try? Command(decoding: entry.payload))
            }
        }
        self.init(cluster: cluster, history: history, hidesChanges: hidesChanges, isConcurrent: isConcurrent)
    }

    /// True also for a command that this release cannot read.
    private static func changesCatalogue(_ command: Command?) -> Bool {
        guard let command else { return true }
        switch command {
        case .catalogue, .catalogueChanges, .act: return true
        case .byToken(_, let inner): return changesCatalogue(inner)
        default: return false
        }
    }
}
