import AdminWire
import Core

/// What the members say of fences.
extension ClusterStatus {
    /// What any member lists, each once.
    private func listed<Item: Equatable>(_ items: (FenceStatus) -> [Item]) -> [Item] {
        var all: [Item] = []
        for item in nodes.compactMap({ $0.replica?.fences }).flatMap(items) where !all.contains(item) {
            all.append(item)
        }
        return all
    }

    /// The fences that members obey.
    package var successorsOfFences: [FenceStatus.Successor] { listed { $0.fencedBy } }

    /// The members that obey one.
    package var fencedNodes: [Node] { nodes.filter { $0.replica?.fences?.fencedBy.isEmpty == false } }

    var unfencedPredecessors: [FenceStatus.Predecessor] { listed { $0.predecessors } }

    /// Fails if this cluster is fenced, or another that is not fenced calls it. Warns of an unfenced predecessor.
    var fence: Check? {
        if let successor = successorsOfFences.first {
            let finding =
                "cluster \(successor.clusterID) has replaced this one: add these nodes there with empty data "
                + "directories, or run kho cluster unfence"
            return Check(name: "fence", holds: false, finding: finding)
        }
        let callers = listed { $0.callers }
        guard let id = callers.first?.clusterID else { return unfencedSite }
        let names = callers.filter { $0.clusterID == id }.map(\.name).joined(separator: ", ")
        let finding = "cluster \(id) is not fenced and may serve clients: run kho cluster fence \(id) or stop \(names)"
        return Check(name: "fence", holds: false, finding: finding)
    }

    /// A predecessor on loopback, as that of a `kho start`, is no site that clients could still reach.
    private var unfencedSite: Check? {
        let loopback = ["127.0.0.1", "::1", "localhost"]
        let site = unfencedPredecessors.first { predecessor in
            predecessor.admin.compactMap { Endpoint($0) }.contains { !loopback.contains($0.host) }
        }
        guard let id = site?.clusterID else { return nil }
        let finding = "cluster \(id) is not fenced: unless this one is a trial, run kho cluster fence \(id)"
        return Check(name: "fence", holds: true, warns: true, finding: finding)
    }
}
