import Core
import Gate
import Reads
import Replica
import Store
import Wire

/// The requests of one event loop that are ready, and the order in which a *turn* answers some of them from one
/// snapshot. Short requests take turns by connection, and long ones by principal. Owned by that event loop.
final class TurnScheduler {
    /// A connection's part of the queues. The connection stores it, so that it needs no look-up.
    struct Lanes {
        fileprivate var short: FairLane<WorkItem> = FairLane()
        /// The last turn that answered the connection.
        var lastTurn: Int = 0

        mutating func shrink() { if short.isEmpty { short = FairLane() } }
    }

    /// Short requests that are answered before the clock is read.
    private static let shortAtOnce: Int = 16
    /// GETs whose records are fetched from memory together: a few of them fill the processor's nearest cache.
    private static let getsAhead: Int = 32
    /// A cold loop takes more, to fill the disk's queue.
    private static let coldGetsAhead: Int = 128
    /// Lookups that are searched together. Each may have `Limits.lookupEntries` records.
    private static let lookupsAhead: Int = 16
    /// Bytes of answers that are worth a write of their own before the turn ends.
    private static let writtenAtOnce: Int = 4_096

    private let loop: LoopContext
    private let connections: ConnectionSet
    private let server: RequestServer
    private var short: FairQueue<WorkItem> = FairQueue()
    private var long: LongRequests = LongRequests()
    /// Short requests that are answered next. Empty between turns.
    private var upcoming: [WorkItem] = []

    init(_ loop: LoopContext, _ connections: ConnectionSet, _ server: RequestServer) {
        self.loop = loop
        self.connections = connections
        self.server = server
    }

    var isEmpty: Bool { short.isEmpty && long.isEmpty }

    func add(_ item: WorkItem, on ground: Request.Ground) {
        invariant(ground != .older || item.request.mayBeOlder, "a linearizable request has neither barrier nor lease")
        if item.request.readsRecords { loop.replica.noteReader() }
        item.request.ground = ground
        item.request.turn = loop.turnMetrics.turns
        if item.request.isLong { long.add(item) } else { short.add(item, to: item.connection.lanes.short) }
    }

    /// Takes one turn. Returns whether it had a long request.
    ///
    /// - Parameter leaseRead: the lease, read after all ready requests came.
    func run(_ leaseRead: LeaseRead?, at began: MonotonicTime) -> Bool {
        invariant(upcoming.isEmpty && server.postponed.isEmpty, "a turn has requests of another snapshot")
        loop.beginTurn(at: began, hasShortRequests: !short.isEmpty)
        // Before the snapshot is taken, so that it is no older.
        let older = Basis.older(
            since: loop.replica.stalenessMilliseconds.map {
                MonotonicTime(nanoseconds: began.nanoseconds - min(began.nanoseconds, ($0 + 1) * 1_000_000))
            })
        // Before the snapshot too, and after all that is ready has come: one read of the lease serves the whole turn.
        let leaseRead = leaseRead ?? loop.replica.beginLeaseRead()
        var (longs, latest) = (0, began)
        do throws(StoreError) {
            try loop.store.withReadView { view throws(StoreError) in
                view.pace(by: loop.pacer)
                loop.followLevel(of: view)
                loop.followClocks(logTime: view.state.time, at: began)
                connections.closeRevoked(view)
                var leased: ReadScope?
                if let leaseRead { leased = loop.replica.scope(of: leaseRead, snapshot: view.state.position.index) }
                repeat {
                    serveShort(older, leased, view, at: latest)
                    // One at the least, so that many short ones do not keep the long ones for ever.
                    if let item = long.next() {
                        longs += 1
                        _ = server.serve(item, older, leased, view)
                    }
                    latest = loop.requestMetrics.recordLatencies(at: .now())
                } while !isEmpty && latest.milliseconds(since: began) < millisecondsMax
            }
        } catch {
            let answer = loop.report(error)
            while let item = short.next() ?? long.next() {
                server.fail(item, answer)
                server.note(item.connection)
            }
        }
        upcoming.removeAll(keepingCapacity: true)
        server.ahead.removeAll()
        server.lookups.removeAll()
        loop.turnMetrics.longMax = max(loop.turnMetrics.longMax, longs)
        return longs > 0
    }

    private var millisecondsMax: Double { short.isEmpty ? loop.longTurnMilliseconds : loop.settings.turnMilliseconds }

    /// Serves the next few short requests.
    private func serveShort(_ older: Basis, _ leased: ReadScope?, _ view: borrowing ReadView, at began: MonotonicTime) {
        takeUpcoming(view)
        let fetched = server.ahead.count + server.lookups.count > 0 ? MonotonicTime.now() : began
        var isAfterOthers = false
        for item in upcoming {
            let (request, connection) = (item.request, item.connection)
            // The work of GETs is to find their records. Other requests read theirs while they are served.
            request.stopwatch.enter(.work, at: began)
            request.stopwatch.enter(.queue, at: fetched)
            if case .gets = request.body {
                if isAfterOthers { request.stopwatch.enter(.queue, at: .now()) }
            } else {
                isAfterOthers = true
            }
            loop.turnMetrics.shortWaitMax = max(loop.turnMetrics.shortWaitMax, loop.turnMetrics.turns - request.turn)
            if server.serve(item, older, leased, view) { add(item, on: request.ground) }
            // All that it asked for is answered: its answers are still in the processor's caches, and the client has
            // work while others are answered.
            if connection.lanes.short.isEmpty, connection.outbox.readyBytes >= Self.writtenAtOnce {
                connection.flushOutgoing()
            }
        }
    }

    /// Takes short requests that are to be answered now, and looks for their records together.
    private func takeUpcoming(_ view: borrowing ReadView) {
        let (ahead, lookups) = (server.ahead, server.lookups)
        upcoming.removeAll(keepingCapacity: true)
        ahead.removeAll()
        lookups.removeAll()
        let getsMax = view.isCold ? Self.coldGetsAhead : Self.getsAhead
        while upcoming.count < Self.shortAtOnce, ahead.count < getsMax, lookups.count < Self.lookupsAhead,
            let item = short.next()
        {
            upcoming.append(item)
            // A false token costs up to half a millisecond, and whoever sends them sends many: the clock is read after
            // each.
            if case let .bind(message) = item.request.body, !message.token.isEmpty { break }
            guard case let .gets(batch) = item.request.body else { continue }
            (item.request.ahead, item.request.lookupsAhead) = (ahead.count, lookups.count)
            let keys = batch.keys
            for get in batch.upcoming(RequestServer.getsAtOnce) {
                if get.isLookup {
                    let lookup: GetBatch.Lookup = batch.lookup(get)
                    view.add(lookup.bound, rows: lookup.limits(item.connection, loop).rows, to: lookups)
                } else {
                    ahead.append(keys.span.bytes.extracting(get.key), in: get.dataset)
                }
            }
        }
        view.fetch(lookups)
        view.fetch(ahead)
    }
}
