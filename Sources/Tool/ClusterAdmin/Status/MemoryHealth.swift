import AdminWire
import Core

extension ClusterStatus {
    /// A busy query node with enough memory is warm sooner after a start.
    private static let coldMinutesMax: Int64 = 10

    /// Warns of query nodes that keep reading their state from the disk. Nil if there is none.
    var memory: Check? {
        let findings: [String] = nodes.compactMap { node in
            guard let replica = node.replica, let minutes = replica.coldMinutes, minutes >= Self.coldMinutesMax else {
                return nil
            }
            let size: String = ByteSize.text(Int(replica.space.stateBytes))
            return "\(node.name) has been reading its state from the disk for \(minutes) minutes: "
                + "check that it has memory for \(size)"
        }
        guard !findings.isEmpty else { return nil }
        return Check(name: "memory", holds: true, warns: true, finding: findings.joined(separator: "; "))
    }
}
