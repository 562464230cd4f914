/// The processor time of one server process, and of its threads that serve requests.
package struct ProcessTime: Codable, Sendable, Equatable {
    /// For a node of Kho, its role and name: `query q1`.
    package var name: String
    package var seconds: Double
    /// Seconds by the thread's name, with all client loops under `loops`. Empty if unknown, as for other stores.
    package var threads: [String: Double]

    /// The name of a node's event loops for clients.
    package static let loops: String = "kho-clients"
    /// The threads of which a node has one, so that no further processor relieves them.
    package static let serialThreads: [String] = ["kho-disclosures", "kho-peers", "kho-log", "kho-apply"]

    /// Creates the times of a process.
    package init(name: String, seconds: Double, threads: [String: Double] = [:]) {
        self.name = name
        self.seconds = seconds
        self.threads = threads
    }

    /// `query` or `storage`; for other stores, the process's name.
    var role: String { String(name.prefix { $0 != " " }) }

    /// The time used since an earlier reading. A process that has restarted meanwhile may count as idle.
    func since(_ before: ProcessTime) -> ProcessTime {
        var used = ProcessTime(name: name, seconds: max(0, seconds - before.seconds))
        for (thread, now) in threads { used.threads[thread] = max(0, now - before.threads[thread, default: 0]) }
        return used
    }
}
