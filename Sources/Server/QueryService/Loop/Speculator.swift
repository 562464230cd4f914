import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// Reads and logs a lone GET or prepared lookup while its barrier is in flight. Owned by one event loop.
///
/// It never answers. After the barrier the request goes to its handler like any other, which checks the caller and the
/// plan again, and then releases the frame instead of reading.
struct Speculator {
    /// The lone requests that pay for one dropped frame. So fewer than 1 of 1,000 are dropped, also on a starved node,
    /// or where every answer is too large.
    private static let requestsPerDrop: Int = 1_250

    private let loop: LoopContext
    private let lookups: LookupsAhead = LookupsAhead()
    /// The lone requests so far, but never much more than the dropped frames have cost.
    private var credit: Int = 0

    init(_ loop: LoopContext) { self.loop = loop }

    /// Sets the request's `speculation`, if the gate allows one.
    mutating func attempt(_ item: WorkItem, at now: MonotonicTime) {
        let cost = loop.turnMetrics.dropped * Self.requestsPerDrop
        credit = min(credit + 1, cost + 2 * Self.requestsPerDrop)
        guard credit > cost else { return }
        let (request, connection) = (item.request, item.connection)
        guard case let .gets(batch) = request.body, batch.count == 1, let get = batch.upcoming(1).first else { return }
        let (caller, dataset) = (get.caller, get.dataset)
        // The plan of the caller's last request spares plain reads a snapshot.
        guard let principal = connection.identity.boundPrincipal(of: caller),
            loop.plans.keptPlan(principal: principal, dataset: dataset)?.personal != nil,
            !request.wantsBarrier, connection.identity.isConfirmed, !connection.isFull,
            loop.replica.stalenessMilliseconds ?? .max < loop.settings.speculationMilliseconds
        else { return }
        var gate = GatedRead(gate: loop.gate, outbox: connection.outbox, stream: get.stream)
        gate.handle = caller.principal == nil ? caller.handle : nil
        // The request's handler meets an error of the store too, and reports it.
        try? loop.store.withReadView { view throws(StoreError) in
            loop.followClocks(logTime: view.state.time, at: now)
            guard let plan = loop.plan(of: caller, on: connection, for: dataset, view) else { return }
            try read(get, of: batch, item, through: gate, plan, view)
        }
    }

    private func read(
        _ get: GetBatch.Get, of batch: GetBatch, _ item: WorkItem, through gate: GatedRead, _ plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(StoreError) {
        guard plan.actions.contains(get.isLookup ? .scan : .get),
            get.fields?.intersection(plan.pausedFields).isEmpty != false
        else { return }
        let info = ReplyInfo(
            appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex, stalenessMilliseconds: 0,
            schemaVersion: plan.schema.version)
        func speculate(on key: [UInt8]?, asking fields: FieldMask?, _ read: (GatedRead) throws(ReadRefusal) -> Void) {
            var hasTried = false
            item.request.speculation = gate.speculate(on: key, asking: fields, through: plan, of: loop.replica, view) {
                apart throws(ReadRefusal) in
                hasTried = true
                try read(apart)
            }
            guard hasTried else { return }
            loop.turnMetrics.speculated += 1
            if item.request.speculation == nil { loop.turnMetrics.dropped += 1 }
        }
        guard get.isLookup else {
            // A record that exceeds the client's frames would be logged twice.
            guard item.connection.outbox.frameBytesMax > Limits.recordBytes else { return }
            let key = Array(batch.keys[get.key])
            return speculate(on: key, asking: get.fields) { apart throws(ReadRefusal) in
                try apart.get(
                    key.span.bytes, at: .unknown, fields: get.fields, hasContext: true, info: info, through: plan, view)
            }
        }
        let lookup: GetBatch.Lookup = batch.lookup(get)
        let limits: BatchLimits = lookup.limits(item.connection, loop)
        guard lookup.bound.plan === plan else { return }
        defer { lookups.removeAll() }
        view.add(lookup.bound, rows: limits.rows, to: lookups)
        view.fetch(lookups)
        guard let found = try lookups.found(0), try lookup.fitsOneBatch(found, fields: get.fields, limits: limits, view)
        else { return }
        speculate(on: nil, asking: get.fields?.union(lookup.bound.query.fields)) { apart throws(ReadRefusal) in
            let rest = try apart.lookUp(lookup, found, fields: get.fields, limits: limits, info: info, view)
            guard rest == nil else { throw .error(WireError(.tooLarge)) }
        }
    }
}
