/// By how many ticks the waits for other voters are longer than configured. It is 0 in a quick cluster.
///
/// No rule of safety depends on it, and leases and promises do not use it.
struct Backoff: Sendable {
    /// Terms that do not double the wait. One split vote is ordinary, and must not slow a failover.
    private static let ordinaryTerms: Int = 2

    /// What a majority takes to answer with a sync, as the driver has measured it.
    var delayTicks: Int = 0
    /// The terms that were entered since an entry of the current term was last committed.
    var fruitlessTerms: Int = 0

    func ticks(by configuration: RaftConfiguration) -> Int {
        let electionTicks = configuration.electionTicks
        let doublings = min(max(0, fruitlessTerms - Self.ordinaryTerms), configuration.timeoutDoublingsMax)
        return (electionTicks << doublings) - electionTicks + 2 * delayTicks
    }
}
