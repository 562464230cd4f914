import AdminWire
import Console
import KhoClient

/// Takes a node out of service for maintenance, and puts it back.
package enum NodeDraining {
    /// Tells the node, and waits until it leads no more and has no clients, as far as others can take them.
    package static func change(_ node: String, isOn: Bool, _ access: ClusterAccess) async throws -> Report {
        let administration = try await access.administration(of: node)
        let name = try await administration.call(.nodeStatus, target: .verbatim(node)).identity.name
        let clusterStatus = isOn ? try? await access.status(at: administration) : nil
        let member = clusterStatus?.nodes.first { $0.name.utf8.elementsEqual(name.utf8) }
        try clusterStatus?.checkOneCluster()
        if let member, let warning = try clusterStatus?.checkDrain(of: member) { StandardStreams.doubt(warning) }
        let sendsClientsAway =
            isOn && member.map { $0.servesClients && clusterStatus?.isOnlyQueryNode($0) == false } ?? false
        if isOn, member?.servesClients == true, !sendsClientsAway, member?.replica?.sendsClientsAway != true {
            StandardStreams.doubt("no other query node answers, so \(name) keeps its clients")
        }
        let answer = try await administration.call(
            .nodeDrain, DrainRequest(isOn: isOn, sendsClientsAway: sendsClientsAway), target: .verbatim(node))
        let end = administration.end()
        var status = try await administration.call(.nodeStatus, target: .verbatim(node))
        func hasOffice() -> Bool {
            status.isLeader || sendsClientsAway && status.replica.map { $0.connections > 0 } == true
        }
        while isOn, hasOffice(), ContinuousClock.now < end {
            try await Task.sleep(for: .milliseconds(20))
            status = try await administration.call(.nodeStatus, target: .verbatim(node))
        }
        if isOn, status.isLeader {
            throw CommandError.checkFailed(
                "\(node) is still the leader: no other voter can take over",
                remedy: "kho cluster status; kho node resume \(node) ends the maintenance")
        }
        return Report(
            schema: "kho.node.drain/1",
            body: [
                "name": .string(answer.name), "draining": .bool(isOn), "role": status.replica.map(\.raftRole).document,
                "connections": status.replica.map(\.connections).document,
            ], words: ["role"])
    }
}
