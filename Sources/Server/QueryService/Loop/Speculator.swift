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
    private let buffer: LookupBuffer = LookupBuffer()
    /// The lone requests so far, but never much more than the dropped frames have cost.
    private var credit: Int = 0

    init(_ loop: LoopContext) { self.loop = loop }

    /// Sets the request's `speculation`, if the gate allows one.
    mutating func attempt(_ item: WorkItem, at now: MonotonicTime) {
        let cost = loop.turnMetrics.dropped * Self.requestsPerDrop
        credit = min(credit + 1, cost + 2 * Self.requestsPerDrop)
        guard credit > cost else { return }
        let (request, connection) = (item.request, item.connection)
        let (stream, caller, dataset): (UInt32, Caller, DatasetID)
        switch request.body {
        case let .gets(batch):
            guard batch.count == 1, let get = batch.upcoming(1).first else { return }
            (stream, caller, dataset) = (get.stream, get.caller, get.dataset)
        case let .lookup(scan) where scan.lookup != nil:
            (stream, caller, dataset) = (request.stream, request.caller, scan.message.preamble.dataset)
        default: return
        }
        // The plan of the caller's last request spares plain reads a snapshot.
        guard let principal = connection.identity.boundPrincipal(of: caller),
            loop.plans.keptPlan(principal: principal, dataset: dataset)?.personal != nil,
            !request.wantsBarrier, connection.identity.isConfirmed, !connection.isFull,
            loop.replica.stalenessMilliseconds ?? .max < loop.settings.speculationMilliseconds
        else { return }
        var gate = GatedRead(gate: loop.gate, outbox: connection.outbox, stream: stream)
        gate.handle = caller.principal == nil ? caller.handle : nil
        // The request's handler meets an error of the store too, and reports it.
        try? loop.store.withReadView { view throws(StoreError) in
            loop.followClocks(logTime: view.state.time, at: now)
            guard let plan = loop.plan(of: caller, on: connection, for: dataset, view) else { return }
            try read(item, through: gate, plan, view)
        }
    }

    private func read(
        _ item: WorkItem, through gate: GatedRead, _ plan: AccessPlan, _ view: borrowing ReadView
    )
        throws(StoreError)
    {
        let info = ReplyInfo(
            appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex, stalenessMilliseconds: 0,
            schemaVersion: plan.schema.version)
        var hasTried = false
        if case let .gets(batch) = item.request.body, let get = batch.upcoming(1).first {
            // A record that exceeds the client's frames would be logged twice.
            guard Self.allows(.get, get.fields, plan), item.connection.outbox.frameBytesMax > Limits.recordBytes else {
                return
            }
            let key = Array(batch.keys[get.key])
            item.request.speculation = gate.speculate(
                on: key, asking: get.fields, through: plan, of: loop.replica, view
            ) { apart throws(ReadRefusal) in
                hasTried = true
                try apart.get(
                    key.span.bytes, at: .unknown, fields: get.fields, hasContext: true, info: info, through: plan, view)
            }
        } else if case let .lookup(scan) = item.request.body, let lookup = scan.lookup, lookup.plan === plan {
            let (fields, limits) = (scan.message.preamble.fields, scan.limits(item.connection, loop.settings))
            guard Self.allows(.scan, fields, plan), let trial = try view.search(lookup, rows: limits.rows, in: buffer),
                try scan.fitsOneBatch(trial, limits, view),
                var search = try view.search(lookup, rows: limits.rows, in: buffer)
            else { return }
            item.request.speculation = gate.speculate(
                on: nil, asking: fields?.union(search.query.fields), through: plan, of: loop.replica, view
            ) { apart throws(ReadRefusal) in
                hasTried = true
                try scan.answerWhole(by: &search, limits, info, through: apart, view)
            }
            if hasTried { item.trace(search, on: item.request.stream) }
        }
        guard hasTried else { return }
        loop.turnMetrics.speculated += 1
        if item.request.speculation == nil { loop.turnMetrics.dropped += 1 }
    }

    private static func allows(_ action: Actions, _ fields: FieldMask?, _ plan: AccessPlan) -> Bool {
        plan.actions.contains(action) && fields?.intersection(plan.pausedFields).isEmpty != false
    }
}
