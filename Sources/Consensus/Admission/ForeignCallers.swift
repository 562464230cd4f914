import Core

/// The nodes of other clusters that have lately called this one, and are not fenced.
package struct ForeignCallers: Sendable {
    /// A node, by its cluster and the name in its certificate.
    package struct Caller: Equatable, Sendable {
        package let cluster: ClusterID
        package let name: String
    }

    /// How long a call counts. A node that is refused calls again within a second.
    package static let milliseconds: UInt64 = 5_000

    /// The oldest call first; at most `Limits.members`.
    private var calls: [(caller: Caller, until: MonotonicTime)] = []

    package init() {}

    /// Notes a call. One of a fenced node ends the caller's entry.
    package mutating func note(_ name: String, of cluster: ClusterID, isFenced: Bool, at now: MonotonicTime) {
        let caller = Caller(cluster: cluster, name: name)
        calls.removeAll { $0.caller == caller }
        guard !isFenced else { return }
        if calls.count == Limits.members { calls.removeFirst() }
        calls.append((caller, now.adding(milliseconds: Self.milliseconds)))
    }

    /// The callers that count now, by their names.
    package func all(at now: MonotonicTime) -> [Caller] {
        calls.filter { now < $0.until }.map { $0.caller }.sorted { $0.name < $1.name }
    }
}
