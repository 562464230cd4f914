import Core
import Replica
import Synchronization

extension NodeRuntime {
    /// How long a query node waits for its first read barrier before it is called ready all the same: where no quorum is, a
    /// service that never gets ready would only be one fault more.
    private static let barrierMilliseconds: UInt64 = 20_000
    /// After which a barrier that has not answered is asked for again.
    private static let askAgainMilliseconds: UInt64 = 1_000

    /// Returns when the node can answer: a query node of a cluster with its first read barrier, any other node at once.
    func canAnswer() async {
        guard configuration.role == .query, let replica = stack?.replica else { return }
        let end = MonotonicTime.now().adding(milliseconds: Self.barrierMilliseconds)
        while MonotonicTime.now() < end {
            if await Self.passes(replica) { return }
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    private static func passes(_ replica: Replica) async -> Bool {
        await withCheckedContinuation { continuation in
            let first = FirstAnswer(continuation)
            replica.readBarrier { first.give($0 == .passed) }
            Task {
                try? await Task.sleep(for: .milliseconds(askAgainMilliseconds))
                first.give(false)
            }
        }
    }

    /// Of several answers the first one counts.
    private final class FirstAnswer: Sendable {
        private let continuation: Mutex<CheckedContinuation<Bool, Never>?>

        init(_ continuation: CheckedContinuation<Bool, Never>) { self.continuation = Mutex(continuation) }

        func give(_ answer: Bool) { continuation.withLock { $0.take() }?.resume(returning: answer) }
    }

    /// For `systemctl status`.
    var statusLine: String {
        let what = "\(configuration.role.rawValue) node \(configuration.name)"
        guard identity.place != nil else { return "\(what) waits for kho init or kho member add" }
        return "\(what) of cluster \(identity.clusterName)"
    }
}
