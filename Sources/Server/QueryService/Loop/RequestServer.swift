import Core
import Gate
import Reads
import Replica
import Store
import Wire

/// Hands a ready request to its handler, if its ground holds in the turn's snapshot. Owned by one event loop.
///
/// It collects what a turn leaves to do. Both lists are empty between turns.
final class RequestServer {
    /// GETs and lookups of a connection that are answered before those of the next one.
    static let getsAtOnce: Int = 16

    /// The records that the next GETs ask for.
    let ahead: RecordsAhead = RecordsAhead()
    /// The next lookups.
    let lookups: LookupsAhead = LookupsAhead()
    /// The requests whose lease has ended, or for which the snapshot does not reach as far as it must.
    var postponed: [WorkItem] = []
    /// The connections that the turn has answered.
    private var answered: [ClientConnection] = []
    private let loop: LoopContext
    private let handlers: RequestHandlers

    init(_ loop: LoopContext, handlers: RequestHandlers) {
        self.loop = loop
        self.handlers = handlers
    }

    /// Returns whether GETs of the request are left for the connection's next turn.
    ///
    /// - Parameters:
    ///   - older: the basis of a request that allows an older state.
    ///   - leased: what the node's lease permits; nil without one.
    func serve(_ item: WorkItem, _ older: Basis, _ leased: ReadScope?, _ view: borrowing ReadView) -> Bool {
        switch item.request.ground {
        case .barrier: return answer(item, .newest, nil, view)
        case .older: return answer(item, older, nil, view)
        case let .confirmed(index):
            let scope = loop.replica.scope(through: index, snapshot: view.state.position.index)
            if !item.request.needsEveryEntry, SkipCheck(scope, loop).permits(item, view) {
                return answer(item, .newest, scope, view)
            }
        case .lease:
            if let leased, SkipCheck(leased, loop).permits(item, view) { return answer(item, .newest, leased, view) }
        }
        postponed.append(item)
        return false
    }

    /// Ends a request, or all GETs that are left of it.
    func fail(_ item: WorkItem, _ error: WireError) {
        if case let .gets(batch) = item.request.body {
            loop.requestMetrics.leaveGetsOut(batch.count - batch.lookupCount)
            item.endGets { item.connection.fail($0, error) }
        } else {
            item.connection.fail(item.request.stream, error)
        }
        item.connection.done(item.request)
    }

    /// Adds the connection to `answered`, once a turn.
    func note(_ connection: ClientConnection) {
        guard connection.lanes.lastTurn != loop.turnMetrics.turns else { return }
        connection.lanes.lastTurn = loop.turnMetrics.turns
        answered.append(connection)
    }

    /// Writes once to each connection, however many answers it got.
    func flushAnswered() {
        for connection in answered { connection.flushOutgoing() }
        answered.removeAll(keepingCapacity: true)
    }

    /// - Parameter scope: nil unless the snapshot may lack entries that are acknowledged.
    private func answer(_ item: WorkItem, _ basis: Basis, _ scope: ReadScope?, _ view: borrowing ReadView) -> Bool {
        let (connection, request) = (item.connection, item.request)
        guard connection.isOpen else {
            item.abandon()
            return false
        }
        note(connection)
        if connection.isFull {
            // A client that does not read its answers is answered when it does.
            connection.putBack(request)
        } else if loop.isOutOfService {
            fail(item, loop.refusal(on: basis))
        } else if case let .gets(batch) = request.body {
            return answer(batch, item, basis, scope, view)
        } else {
            if request.readsRecords { count(1, request.ground) }
            handlers.handle(Exchange(item, basis: basis, loop: loop), view)
        }
        return false
    }

    private func count(_ reads: Int, _ ground: Request.Ground) {
        switch ground {
        case .lease: loop.turnMetrics.leased += reads
        case .barrier, .confirmed: loop.turnMetrics.behindBarrier += reads
        case .older: break
        }
    }

    /// Answers some of the batch, and returns whether more are left. Those that the scope does not permit wait
    /// together.
    private func answer(
        _ batch: GetBatch, _ item: WorkItem, _ basis: Basis, _ scope: ReadScope?, _ view: borrowing ReadView
    ) -> Bool {
        let connection = item.connection
        let keys = batch.keys
        var touched = GetBatch.Gathered()
        var answered = batch.count
        var (nextGet, nextLookup, answeredLookups) = (item.request.ahead, item.request.lookupsAhead, 0)
        loop.requestMetrics.beginGets()
        connection.tracer.beginGets(item.request)
        defer {
            connection.tracer.endGets()
            let taken = answered - batch.count - touched.count
            count(taken, item.request.ground)
            loop.requestMetrics.endGets(taken - answeredLookups, since: item.request.stopwatch.began)
            if !touched.isEmpty {
                let rest = Request(
                    stream: 0, caller: .none, body: .gets(GetBatch(touched)), mustBeNewest: item.request.mustBeNewest,
                    stopwatch: item.request.stopwatch)
                rest.ground = item.request.ground
                rest.speculation = item.request.speculation.take()
                postponed.append(WorkItem(connection: connection, request: rest))
            }
        }
        // One exchange serves all GETs, with their streams and callers in turn.
        var exchange = Exchange(item, basis: basis, loop: loop)
        for _ in 0..<Self.getsAtOnce {
            guard let get = batch.takeNext() else { return false }
            if let scope, !scope.isWhole,
                !SkipCheck(scope, loop).permits(get, keys.span.bytes.extracting(get.key), from: connection, view)
            {
                touched.append(get, of: batch)
            } else if get.isLookup {
                exchange.stream = get.stream
                answeredLookups += 1
                connection.tracer.lookup = (0, nil)
                if exchange.identify(get.caller, view),
                    let scan = GetHandler.lookUp(get, of: batch, nextLookup, in: lookups, exchange, connection, view)
                {
                    begin(scan, inPlaceOf: get, of: item, basis, view)
                }
            } else {
                exchange.stream = get.stream
                if exchange.identify(get.caller, view) {
                    GetHandler.get(
                        get, keys.span.bytes.extracting(get.key), at: ahead[nextGet], exchange, connection, view)
                }
            }
            if get.isLookup { nextLookup += 1 } else { nextGet += 1 }
            guard connection.isOpen, batch.count > 0 else { return false }
            if loop.isOutOfService {
                answered -= batch.count
                fail(item, .tryAnotherNode)
                return false
            }
            if connection.isFull {
                connection.putBack(item.request)
                return false
            }
        }
        return true
    }

    /// Takes the first step of the scan that a lookup has become, on the lookup's ground.
    @inline(never)
    private func begin(
        _ scan: ScanState, inPlaceOf get: GetBatch.Get, of item: WorkItem, _ basis: Basis, _ view: borrowing ReadView
    ) {
        let request = Request(
            stream: get.stream, caller: get.caller, body: .briefScan(scan), mustBeNewest: item.request.mustBeNewest)
        (request.ground, request.wantsBarrier) = (item.request.ground, item.request.wantsBarrier)
        item.connection.scans.add(scan, on: get.stream)
        item.connection.tracer.separateLookup(on: get.stream)
        let own = WorkItem(connection: item.connection, request: request)
        handlers.handle(Exchange(own, basis: basis, loop: loop), view)
    }
}
