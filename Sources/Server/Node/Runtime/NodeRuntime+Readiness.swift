import AdminService
import Core
import Replica

extension NodeRuntime {
    /// How long a query node waits for its first read barrier before it is called ready all the same: where no quorum
    /// is, a service that never gets ready would only be one fault more.
    private static let barrierMilliseconds: UInt64 = 20_000
    /// How long to wait for a barrier before requesting another.
    private static let askAgainMilliseconds: UInt64 = 1_000

    /// Returns when the node can answer: a query node of a cluster with its first read barrier, any other node at once.
    /// A fenced node has nothing to wait for.
    func canAnswer() async {
        guard configuration.role == .query, let stack else { return }
        let replica = stack.replica
        let end = MonotonicTime.now().adding(milliseconds: Self.barrierMilliseconds)
        while MonotonicTime.now() < end, !stack.fences.isFenced {
            if await replica.passesBarrier(within: .milliseconds(Self.askAgainMilliseconds)) { return }
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    /// The line for `systemctl status`.
    var statusLine: String {
        let what = "\(configuration.role.rawValue) node \(configuration.name)"
        guard identity.place != nil else { return "\(what) waits for kho init or kho member add" }
        return "\(what) of cluster \(identity.clusterName)"
    }
}
