/// What the metrics of a node on another machine say of its process at one moment.
package struct NodeReading: Sendable, Equatable {
    /// Role and name: `query q1`.
    package var name: String
    package var version: String
    /// The processor time since the process began.
    package var processorSeconds: Double
    package var residentBytes: UInt64
    /// The processor time by thread, as in `ProcessTime`.
    package var threadSeconds: [String: Double] = [:]
    /// `read-index` or `lease`.
    package var readMode: String?
    /// `kho_dropped_frames_total`, which only query nodes have.
    package var droppedFrames: UInt64?
    /// The requests that it has answered, of all clients.
    package var requests: UInt64 = 0
    package var isLeader: Bool = false

    fileprivate var time: ProcessTime { ProcessTime(name: name, seconds: processorSeconds, threads: threadSeconds) }

    package init(name: String, version: String, processorSeconds: Double, residentBytes: UInt64) {
        self.name = name
        self.version = version
        self.processorSeconds = processorSeconds
        self.residentBytes = residentBytes
    }
}

extension ProcessUsage {
    /// What nodes used between two readings. Nil without readings, or if a node is missing or has restarted.
    package init?(from before: [NodeReading], to after: [NodeReading]) {
        guard !before.isEmpty, before.map(\.name) == after.map(\.name) else { return nil }
        let seconds = zip(before, after).map { $1.processorSeconds - $0.processorSeconds }
        guard seconds.allSatisfy({ $0 >= 0 }) else { return nil }
        self.init(
            processorSeconds: seconds.reduce(0, +), residentBytes: after.reduce(0) { $0 + $1.residentBytes },
            byProcess: zip(after, seconds).map { "\($0.name): \(($1 * 100).rounded() / 100) s" },
            processes: zip(before, after).map { $1.time.since($0.time) })
        servedRequests = zip(before, after).reduce(0) { $0 + $1.1.requests - min($1.0.requests, $1.1.requests) }
    }

    /// Sets `droppedFrames` to the increase between two readings, unless a node is missing or has restarted.
    package mutating func countDroppedFrames(from before: [NodeReading], to after: [NodeReading]) {
        let (old, new) = (before.compactMap(\.droppedFrames), after.compactMap(\.droppedFrames))
        guard !old.isEmpty, old.count == new.count, zip(old, new).allSatisfy({ $0 <= $1 }) else { return }
        droppedFrames = zip(old, new).reduce(0) { $0 &+ ($1.1 - $1.0) }
    }
}
