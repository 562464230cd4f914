import Console
import Core
import KhoClient
import Localization

/// Which cluster has answered at which address, and what follows from that for a command.
package struct ClusterSightings: Equatable, Sendable {
    /// One answer of a node that belongs to a cluster.
    struct Sighting: Equatable, Sendable {
        var address: Endpoint
        var node: String
        var cluster: String
    }

    /// The answers, in the order in which the addresses were asked.
    var all: [Sighting] = []
    /// The context that the addresses are from; nil if they are from elsewhere.
    var context: String?
    /// What that context knew before these answers.
    var known: KnownCluster?

    /// The ids, the likeliest to be meant first: the known one, former ones last, else by the number of their nodes.
    var clusters: [String] {
        let ids = all.reduce(into: [String]()) { if !$0.contains($1.cluster) { $0.append($1.cluster) } }
        func weight(_ id: String) -> (Int, Int) {
            (id == known?.id ? 2 : isFormer(id) ? 0 : 1, all.count { $0.cluster == id })
        }
        return ids.sorted { weight($0) > weight($1) }
    }

    /// The cluster that the context is to know from now on: the only one that answers, unless it is a former one.
    var agreed: String? { objection == nil ? clusters.first : nil }

    /// Whether the context knows a cluster, and that one has not answered.
    var lacksKnown: Bool { known.map { !clusters.contains($0.id) } ?? false }

    /// Why nothing may be changed; nil if nothing speaks against it.
    package var objection: CommandError? {
        let clusters = clusters
        if clusters.count > 1 {
            return CommandError(
                ErrorCode.refused.rawValue, "the addresses answer as different clusters", details: clusters.map(line),
                remedy:
                    "kho context show for the addresses in use; correct them, or stop khod on the nodes of the cluster that must not run"
            )
        }
        guard let id = clusters.first, isFormer(id), let context, let known else { return nil }
        return CommandError(
            ErrorCode.refused.rawValue, "only a former cluster of context \(context) answers", details: [line(id)],
            remedy:
                "if this is the right cluster, kho context add \(context) --cluster-id \(id); if not, stop its nodes and start those of cluster \(known.id)"
        )
    }

    /// Why no record may be read from this cluster: another may have replaced it, and revoked rights since.
    func objection(toReading cluster: String?) -> CommandError? {
        if cluster == known?.id, clusters.allSatisfy({ $0 == cluster || isFormer($0) }) { return nil }
        var refusal = objection
        // A consumer cannot stop the old nodes.
        if let context, let id = known?.id, id == cluster {
            let hint: Message = "if \(id) was replaced, name its successor: kho context add \(context) --cluster-id ID"
            refusal?.details.append(hint)
        }
        return refusal
    }

    /// The addresses in their order, without those at which another cluster than this one has answered.
    func addresses(_ addresses: [Endpoint], of cluster: String?) -> [Endpoint] {
        addresses.filter { address in !all.contains { $0.address == address && $0.cluster != cluster } }
    }

    /// `[{clusterID, addresses}]` of the clusters but this one.
    func document(without cluster: String) -> Document {
        .array(
            clusters.filter { $0 != cluster }.map { id in
                let addresses = all.filter { $0.cluster == id }.map { Document.string($0.address.description) }
                return ["clusterID": .string(id), "addresses": .array(addresses)]
            })
    }

    private func isFormer(_ id: String) -> Bool { known?.former.contains(id) == true }

    private func line(_ id: String) -> Message {
        let nodes = all.filter { $0.cluster == id }.map { "\($0.node) \($0.address)" }.joined(separator: ", ")
        return id == known?.id ? "cluster \(id), used so far: \(nodes)" : "cluster \(id): \(nodes)"
    }
}
