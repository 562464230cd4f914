import Core

/// A closed cluster shows no record. It takes erasures, and the changes of the catalogue that give nobody more.
///
/// Closing and opening move the policy index, so no access plan outlives them.
extension Catalogue {
    /// Accepted closings beyond this number are forgotten. The later ones cover them by their times.
    private static let acceptedClosingsMax: Int = 64

    /// Why the cluster is closed, the oldest reason first; empty if it is open.
    package var closedBy: [Closing] { closings.filter { !$0.isAccepted } }

    /// Whether an administrator has ever opened this cluster.
    package var hasAcceptedLoss: Bool { closings.contains(where: \.isAccepted) }

    /// The closing that already stands for this finding, accepted or not.
    package func closing(covering finding: Closing) -> Closing? { closings.first { $0.covers(finding) } }

    /// Closes the cluster, unless the finding is known.
    package mutating func close(by finding: Closing, at index: LogIndex, time: LogTime) {
        guard closing(covering: finding) == nil else { return }
        let accepted = closings.filter(\.isAccepted).suffix(Self.acceptedClosingsMax)
        replaceClosings(by: accepted + closedBy + [finding.made(at: index, time: time)], at: index)
    }

    /// Accepts the closings through this log index. A later one, which the administrator has not seen, stays.
    package mutating func acceptClosings(through last: LogIndex, at index: LogIndex) {
        var all = closings
        for number in all.indices where all[number].index <= last { all[number].isAccepted = true }
        replaceClosings(by: all, at: index)
    }

    /// Also for a new cluster, which keeps only some of its parent's closings.
    package mutating func replaceClosings(by new: [Closing], at index: LogIndex) {
        guard new != closings else { return }
        closings = new
        changed(at: index)
    }

    /// Whether the change that has made this catalogue only takes away: it adds no object but a revocation, and a
    /// restoration that narrows it to the old catalogue would find nothing to do.
    package func onlyNarrows(_ old: Catalogue, by results: [CatalogueResult]) -> Bool {
        guard !results.contains(where: { $0.effect == .created && $0.kind != .revocation }) else { return false }
        var narrowed = self
        return narrowed.narrow(to: old, at: policyIndex).isEmpty
    }
}
