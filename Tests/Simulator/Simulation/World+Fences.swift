import Admission
import Core

/// Fences, as `FenceKeeper` handles them: the real ledger, told over the world's faulty network. A world has none
/// unless a test shows one, and then draws nothing for them.
extension World {
    /// Stands for the signature of an administrator of this world's cluster.
    static let genuineSignature: [UInt8] = [1]

    /// The ledger of the node's data directory.
    func ledger(of node: SimulatedNode) -> FenceLedger { node.fenceLedgers[node.incarnation] ?? FenceLedger() }

    func isFenced(_ node: SimulatedNode) -> Bool {
        !node.fenceLedgers.isEmpty && !ledger(of: node).inForce(on: cluster).isEmpty
    }

    /// A node of another cluster, calling or called, or an administrator shows a statement to a node that runs.
    func show(_ fence: Fence, to node: SimulatedNode) {
        var ledger = self.ledger(of: node)
        ledger.take(shown: fence, own: cluster) { $0.signature == Self.genuineSignature }
        keep(ledger, at: node)
    }

    /// What nodes do once a second.
    func repeatLedgers() {
        for node in nodes where ledger(of: node).isRepeated(in: cluster) { tell(ledger(of: node), from: node) }
    }

    /// Sends a ledger to all other nodes.
    func tell(_ ledger: FenceLedger, from node: SimulatedNode) {
        guard node.isUp, !ledger.isEmpty else { return }
        for other in nodes where other !== node {
            _ = send([FenceLedger.messageKind] + ledger.encoded(), from: node, to: other.id, bulk: false)
        }
    }

    /// Whether a message does not reach the replica: it is a ledger, or the node is fenced.
    func fenceTakes(_ bytes: [UInt8], at node: SimulatedNode) -> Bool {
        guard bytes.first == FenceLedger.messageKind else { return isFenced(node) }
        guard let told = try? FenceLedger(decoding: Array(bytes.dropFirst())) else {
            fail("\(node.id) is told a ledger that cannot be read")
            return true
        }
        var ledger = self.ledger(of: node)
        ledger.take(told: told, own: cluster) { $0.signature == Self.genuineSignature }
        keep(ledger, at: node)
        return true
    }

    private func keep(_ ledger: FenceLedger, at node: SimulatedNode) {
        guard node.isUp, ledger != self.ledger(of: node) else { return }
        node.fenceLedgers[node.incarnation] = ledger
        trace.line("\(moment) \(node.id) is \(isFenced(node) ? "fenced" : "not fenced")")
        tell(ledger, from: node)
    }
}
