import AdminWire
import Console
import KhoClient

/// The rescans of all nodes that one `kho cluster verify` waits for: each node reads its stored records again and compares them with what it keeps
/// of them. A difference is that node's own damage, whatever the others say.
package struct RescanRound: Sendable {
    /// The nodes' names.
    let nodes: [String]
    /// By node: what `cluster.rescan` said last.
    private var answers: [String: RescanStatus] = [:]

    /// Begins a round of these nodes.
    package init(nodes: [String]) { self.nodes = nodes }

    /// Takes a node's answer to `cluster.rescan`.
    package mutating func take(_ answer: RescanStatus, from node: String) { answers[node] = answer }

    /// Whether no rescan is under way any more.
    var isOver: Bool { nodes.allSatisfy { answers[$0]?.state == .ended || answers[$0]?.state == .failed } }

    /// Nodes whose rescan is under way.
    package var running: [String] { nodes.filter { answers[$0]?.state == .running } }

    /// Records read so far, and in all, of every node together.
    package var examined: (done: Int, total: Int) {
        var done: Int64 = 0
        var total: Int64 = 0
        for node in nodes {
            done += answers[node]?.progress?.examined ?? found(by: node)
            total += answers[node]?.progress?.total ?? found(by: node)
        }
        return (Int(done), Int(total))
    }

    /// A line for each node: `{node, state, index, records, sound, damage}`.
    var rows: [Document] {
        nodes.map { node in
            let answer = answers[node]
            let index = answer?.result?.appliedIndex
            return [
                "node": .string(node), "state": answer?.state.document ?? "silent", "index": index.document,
                "records": .int(found(by: node)), "sound": .bool(isSound(node)), "damage": damage(of: node).document,
            ]
        }
    }

    /// The nodes whose stored records are not what they wrote, or whose rescan failed.
    var unsound: [(node: String, damage: [String])] { nodes.filter { !isSound($0) }.map { ($0, damage(of: $0)) } }

    /// The nodes that have not answered or not finished, which says nothing of their records.
    var silent: [String] { nodes.filter { answers[$0]?.result == nil } }

    /// Finds the digest of a dataset's keys and values, if a node has read it when it had the given stored digest.
    func contents() -> (Digests.Dataset) -> String? {
        let read = Dictionary(grouping: nodes.flatMap { answers[$0]?.result?.datasets ?? [] }, by: \.code)
        return { dataset in
            read[dataset.code]?.first { $0.isSound && $0.digest == dataset.digest }?.content
        }
    }

    /// The records that its rescan has read, once it has ended.
    private func found(by node: String) -> Int64 { (answers[node]?.result?.datasets ?? []).reduce(0) { $0 + $1.found } }

    private func isSound(_ node: String) -> Bool { answers[node]?.state == .ended && damage(of: node).isEmpty }

    /// In words, dataset by dataset.
    private func damage(of node: String) -> [String] {
        guard let answer = answers[node] else { return ["it did not answer"] }
        guard let result = answer.result else { return [answer.reason ?? "its rescan has not ended"] }
        return result.datasets.filter { !$0.isSound }.map { row in
            let (dataset, damaged) = (row.code, row.damaged)
            if damaged > 0 { return "\(dataset): \(ClusterStatus.counted(Int(damaged), "record")) \(damaged == 1 ? "does" : "do") not fit the checksum" }
            if row.records != row.found { return "\(dataset): \(row.found) records are stored where \(row.records) were written" }
            return "\(dataset): the stored records are not those that were written"
        }
    }
}
