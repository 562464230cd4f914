import Core
import Disclosures
import Replica

/// What a query node does while it is impaired and another one is well. It sends its clients away, but keeps listening
/// and serving, since a client may reach no other node. Only requests that make no progress are ended.
struct ImpairmentResponse {
    private let replica: Replica
    private let disclosures: DisclosureLog
    private var farewells: GrowingPause = GrowingPause(millisecondsMax: 60_000)
    private var wasStalled: Bool = false

    init(replica: Replica, disclosures: DisclosureLog) {
        self.replica = replica
        self.disclosures = disclosures
    }

    /// Tells the replica how the service is, and acts on its verdict.
    mutating func poll(_ workers: [LoopWorker], isListening: Bool) {
        let takesClients = isListening && disclosures.condition == .ready
        replica.note(ClientService(takesClients: takesClients, disclosureSyncs: disclosures.syncs))
        let impairment = replica.impairment
        let isStalled = impairment?.isStalled == true
        defer { wasStalled = isStalled }
        guard impairment?.isReplaceable == true else { return }

        let sendsAway = farewells.take(at: MonotonicTime.now().wholeMilliseconds)
        let abandons = isStalled && !wasStalled
        let logHangs = disclosures.takeAsHung(afterMilliseconds: Limits.stalledNodeMilliseconds)
        for worker in workers {
            worker.eventLoop.execute {
                if sendsAway { worker.connections.sendAway() }
                if abandons { worker.abandonRequests() }
                if logHangs { worker.loop.gate.checkLog() }
            }
        }
    }
}
