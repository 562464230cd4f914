import Access
import Catalogue
import Core
import Wire

/// In a closed cluster the cache's plans have no rights, so the store shows nothing. This says why.
extension Catalogue {
    /// `CLOSED`; nil if the cluster is open.
    var closedError: WireError? { closedBy.first.map { .closed(since: $0.time) } }

    /// The rights that a principal would have if the cluster were open: to describe and to erase by, never to read by.
    func planIfOpen(of principal: PrincipalID, for dataset: DatasetID, at time: LogTime) -> AccessPlan? {
        guard let who = self.principal(principal), let what = self.dataset(dataset) else { return nil }
        return AccessPlan.compile(for: who, dataset: what, in: self, at: time)
    }
}
