import Core

/// The long requests of one event loop that are ready. Principals take turns, however many requests and connections
/// each has: the bus brings those of all consumers over one.
struct LongRequests {
    private var queue: FairQueue<WorkItem> = FairQueue()
    /// None is empty.
    private var lanes: [PrincipalID?: FairLane<WorkItem>] = [:]

    var isEmpty: Bool { queue.isEmpty }

    mutating func add(_ item: WorkItem) {
        let lane = lanes[item.request.principal] ?? FairLane()
        lanes[item.request.principal] = lane
        queue.add(item, to: lane)
    }

    mutating func next() -> WorkItem? {
        guard let item = queue.next() else { return nil }
        if lanes[item.request.principal]?.isEmpty == true { lanes[item.request.principal] = nil }
        return item
    }
}
