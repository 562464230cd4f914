import KhoClient
import Localization

/// Whether anybody answers clients, and who was taken out of service.
extension ClusterStatus {
    /// Fails if there are query nodes and none takes clients. A cluster without any may be meant so.
    var clients: Check {
        guard nodes.contains(where: \.servesClients) else {
            return Check(
                name: "clients", holds: true, warns: true, finding: "the cluster has no query node: kho member add")
        }
        let names = nodes.filter { canServe($0) && $0.replica?.sendsClientsAway == false }.map(\.name)
            .joined(separator: ", ")
        return Check(
            name: "clients", holds: !names.isEmpty,
            finding: names.isEmpty ? "no query node takes clients" : "query nodes: \(names)")
    }

    /// A node stays drained until somebody remembers it.
    var maintenance: Check {
        let names = nodes.filter { $0.replica?.isDraining == true }.map(\.name).joined(separator: ", ")
        return Check(
            name: "maintenance", holds: true, warns: !names.isEmpty,
            finding: names.isEmpty ? "no node is drained" : "kho node resume ends the maintenance of \(names)")
    }

    /// What the removal of this member means for clients; nil if another query node is in service.
    package func warning(ofRemoving node: Node) -> Message? {
        guard isOnlyQueryNode(node) else { return nil }
        return
            "no other query node is in service: without \(node.name) no client is answered until you resume or add one"
    }
}
