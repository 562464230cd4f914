import AdminWire
import Console
import Core
import KhoClient
import Localization

extension Administration {
    /// Compares the members that answer, until all have told their digests of one index or the time is over.
    ///
    /// - Throws: a failed check if a node meets damage on the way.
    package func compare(_ status: ClusterStatus, until end: MonotonicTime) async throws -> VerifyReport {
        let nodes: [ClusterStatus.Node] = status.nodes.filter { $0.answer != nil && $0.endpoint != nil }
        var comparison = DigestComparison(nodes: nodes.map(\.name))
        try await comparison.collect(until: end) { comparison in
            for (node, answer) in zip(nodes, await askAll(nodes.compactMap(\.endpoint), .clusterFigures)) {
                guard let digests = try? answer.get() else { continue }
                if let damage = digests.damage {
                    throw CommandError.checkFailed(
                        "the state of \(node.name) is damaged: \(Message.relayed(damage))",
                        remedy: status.nodes.count > 1
                            ? "repeat the command when the node has rebuilt its state" : "kho node restore")
                }
                comparison.take(digests, from: node.name)
            }
        }
        let disputed: [String] = nodes.filter { $0.answer?.alarms.contains("DISPUTED") == true }.map(\.name)
        return VerifyReport(comparison: comparison, disputed: disputed)
    }
}
