import Console
import Core
import KhoClient

/// Takes a node out of its offices for maintenance, and puts it back.
enum NodeDraining {
    /// Tells the node, and waits until it leads no more and has no clients, as far as others can take them.
    static func change(_ node: String, isOn: Bool, _ cluster: ClusterOptions) async throws -> Report {
        let administration = try await NodeCommand.only(node, cluster)
        let look = try? await ClusterLook.take(try cluster.administration())
        let name = try await administration.call("node.status", target: .verbatim(node))["name"]?.string ?? node
        let member = look?.nodes.first { $0.name.utf8.elementsEqual(name.utf8) }
        let sendsClientsAway = isOn && member.map { $0.servesClients && look?.isOnlyQueryNode($0) == false } ?? false
        if isOn, member?.servesClients == true, !sendsClientsAway {
            StandardStreams.warn("no other query node answers, so \(name) keeps its clients")
        }
        let answer = try await administration.call(
            "node.drain", ["on": .bool(isOn), "clients": .bool(sendsClientsAway)], changes: true,
            target: .verbatim(node))
        let end = MonotonicTime.now().adding(milliseconds: cluster.timeout.milliseconds)
        var status = try await administration.call("node.status", target: .verbatim(node))
        func hasOffice() -> Bool {
            status["raftRole"]?.string == "leader" || sendsClientsAway && (status["connections"]?.int ?? 0) > 0
        }
        while isOn, hasOffice(), MonotonicTime.now() < end {
            try await Task.sleep(for: .milliseconds(20))
            status = try await administration.call("node.status", target: .verbatim(node))
        }
        if isOn, status["raftRole"]?.string == "leader" {
            throw CommandError.checkFailed(
                "\(node) is still the leader: no other voter can take over", remedy: "kho cluster status")
        }
        return Report(
            schema: "kho.node.drain/1",
            body: [
                "name": answer["name"] ?? .string(node), "draining": .bool(isOn), "role": status["raftRole"] ?? .null,
                "connections": status["connections"] ?? .null,
            ], words: ["role"])
    }
}
