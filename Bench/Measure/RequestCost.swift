/// The processor time of one request by role and by serial thread, and the capacity that follows from it.
package struct RequestCost: Codable, Sendable, Equatable {
    /// Nanoseconds for each request that succeeded.
    package struct Share: Codable, Sendable, Equatable {
        package var name: String
        package var nanoseconds: Double
    }

    /// The rate at which one resource would be fully used.
    package struct Bound: Codable, Sendable, Equatable {
        /// The resource, in words.
        package var name: String
        package var perSecond: Double
    }

    /// The processes of each role together, in the order of the target's processes.
    package var roles: [Share] = []
    /// The client loops of all query nodes together.
    package var loopNanoseconds: Double?
    /// The threads of `ProcessTime.serialThreads` that worked, as `query kho-disclosures`. The dearest is first.
    package var serialThreads: [Share] = []
    /// A projection for one query node with `projectedProcessors`; the lowest bound is first and is its capacity.
    /// Empty if the threads are unknown, or there is an `obstacle`.
    package var projection: [Bound] = []
    /// Why this run's processor time does not tell the capacity, in words.
    package var obstacle: String?
    /// Answers that were read and logged ahead of the read barrier and then discarded, for each 1,000 requests.
    package var droppedFramesPerThousand: Double?

    /// The size of the query node that `projection` is for.
    package static let projectedProcessors: Int = 8
    /// With fewer requests in flight, few share a barrier or a sync, and each costs far more than at capacity.
    private static let inFlightMin: Int = 64
    /// The kernel counts processor time in steps of 10 ms, and the nodes are read one after the other.
    private static let secondsMin: Double = 3
    private static let queryRole: String = "query"

    /// Returns nil if the run's processor time for a request is unknown.
    package init?(_ run: RunResult) {
        guard run.processorNanoseconds != nil, let processes = run.usage?.processes else { return nil }
        let requests = run.operations.reduce(0.0) { $0 + Double($1.succeeded) }
        func nanoseconds(_ seconds: Double) -> Double { seconds * 1e9 / requests }
        for role in processes.map(\.role) where !roles.contains(where: { $0.name == role }) {
            let own = processes.filter { $0.role == role }
            roles.append(Share(name: role, nanoseconds: nanoseconds(own.reduce(0) { $0 + $1.seconds })))
            for thread in ProcessTime.serialThreads {
                let times = own.compactMap { $0.threads[thread] }
                // Query nodes divide the lines of the log among them. Other work is repeated, or is the leader's.
                let seconds = thread == "kho-disclosures" ? times.reduce(0, +) : times.max() ?? 0
                guard seconds > 0 else { continue }
                serialThreads.append(Share(name: "\(role) \(thread)", nanoseconds: nanoseconds(seconds)))
            }
        }
        serialThreads.sort { $0.nanoseconds > $1.nanoseconds }
        let loops = processes.filter { $0.role == Self.queryRole }.compactMap { $0.threads[ProcessTime.loops] }
        loopNanoseconds = loops.isEmpty ? nil : nanoseconds(loops.reduce(0, +))
        droppedFramesPerThousand = run.usage?.droppedFrames.map { Double($0) * 1_000 / requests }
        guard loopNanoseconds != nil else { return }
        obstacle = Self.obstacle(in: run)
        if obstacle == nil {
            projection = bounds(processors: Self.projectedProcessors, connections: run.load.connections)
        }
    }

    private static func obstacle(in run: RunResult) -> String? {
        let inFlight = Double(run.load.connections) * Double(run.load.depth)
        guard run.load.model == .closed, inFlight >= Double(inFlightMin) else {
            return "it needs a closed load with at least \(inFlightMin) requests in flight, such as --shape 16x16"
        }
        guard run.seconds.measure >= secondsMin else { return "it needs a run of \(Int(secondsMin)) seconds or more" }
        let failed = run.operations.reduce(0.0) { $0 + Double($1.errors) }
        let sent = run.operations.reduce(0.0) { $0 + Double($1.count) * ($1.kind == "read-modify-write" ? 2 : 1) }
        guard failed * 100 <= sent else { return "more than 1% of the requests failed" }
        guard Double(run.usage?.servedRequests ?? 0) <= sent * 1.25 else {
            return "the nodes answered many more requests than this run sent; stop other clients, or merge the runs"
        }
        return nil
    }

    /// What bounds a query node of this size, the lowest rate first. Empty if its threads are unknown.
    ///
    /// The serial threads run on the node's processors too, so these are divided by the node's whole time.
    package func bounds(processors: Int, connections: Int) -> [Bound] {
        guard let loop = loopNanoseconds, loop > 0, let node = roles.first(where: { $0.name == Self.queryRole }),
            node.nanoseconds > 0
        else { return [] }
        var bounds = [
            Bound(name: "the query node's processors", perSecond: Double(processors) * 1e9 / node.nanoseconds)
        ]
        if connections < processors {
            bounds.append(Bound(name: "one loop for each connection", perSecond: Double(connections) * 1e9 / loop))
        }
        bounds += serialThreads.map { Bound(name: "the thread \($0.name)", perSecond: 1e9 / $0.nanoseconds) }
        return bounds.sorted { $0.perSecond < $1.perSecond }
    }
}
