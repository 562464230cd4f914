import Core
import Store

/// Which connections may stay.
extension LoopWorker {
    /// Closes connections that are too slow or whose certificate has expired or is no longer trusted.
    func sweep() {
        let now = settings.clock()
        let wall = settings.wallClock()
        for connection in Array(connections.values) { connection.checkPatience(now, wallMilliseconds: wall) }
        sweepDisclosures()
        keptViews.sweep(now)
        if isDrained { drainAll(.goingAway) }
    }

    /// Ends connections whose certificates are revoked, before anything is answered from a snapshot that says so.
    func judge(_ view: borrowing ReadView) {
        judgedBy = view.state.policyIndex
        let catalogue = view.catalogue
        guard !catalogue.revocations.isEmpty else { return }
        for connection in Array(connections.values) { connection.endIfRevoked(in: catalogue) }
    }

    /// The same before a write, which waits for no turn.
    func judge(as applied: AppliedState) {
        guard applied.policyIndex != judgedBy else { return }
        // A state that cannot be read is found by who reads it next.
        try? store.withReadView { view throws(StoreError) in judge(view) }
    }
}
