import Core
import Gate
import NIOCore
import Reads
import Replica
import ServerSockets
import Store
import TLSServer
import Wire

/// Schedules the requests of one event loop. They wait together for a barrier or a lease, and are then handed to their
/// handlers in turns, with one snapshot for each turn.
///
/// `@unchecked Sendable` because it is used on its event loop only; other threads come back through
/// `eventLoop.execute`.
final class LoopWorker: @unchecked Sendable {
    /// A connection's part of the worker's queues. The connection stores it, so that it needs no look-up.
    struct Lanes {
        fileprivate var short: FairLane<WorkItem> = FairLane()
        /// The last turn that answered the connection.
        fileprivate var lastTurn: Int = 0

        mutating func shrink() { if short.isEmpty { short = FairLane() } }
    }

    let loop: LoopContext
    let connections: ConnectionSet
    let watches: WatchRegistry
    let writes: WriteHandler
    let largeWrites: LargeWriteQueue
    let polling: BusyPolling
    let buffers: LoopBuffers = LoopBuffers()
    private let handlers: RequestHandlers

    /// The requests that came since the last barrier was asked for.
    private var arriving: [WorkItem] = []
    private var isFlushScheduled = false
    private let barriers: BarrierWaits
    /// The requests that are ready: the short ones, and those that may take long.
    private var short = FairQueue<WorkItem>()
    private var long: LongRequests = LongRequests()
    /// The next turn waits until sockets were read.
    private var isResting = false
    /// Short requests that are answered before the clock is read, and GETs of a connection before those of the next
    /// one.
    private static let shortAtOnce = 16, getsAtOnce = 16
    /// GETs whose records are fetched from memory together: a few of them fill the processor's nearest cache.
    /// A cold loop takes more, to fill the disk's queue.
    private static let getsAhead = 32, coldGetsAhead = 128
    /// Bytes of answers that are worth a write of their own before the turn ends.
    private static let writtenAtOnce = 4_096
    /// Short requests that are answered next, and the records that they ask for. Empty between turns.
    private var upcoming: [WorkItem] = []
    private let ahead = RecordsAhead()
    /// The memory for the list of connections that a turn has answered. Empty between turns.
    private var spareAnswered: [ClientConnection] = []

    init(_ loop: LoopContext, number: Int, steward: StewardHandler) {
        self.loop = loop
        barriers = BarrierWaits(loop, lane: number)
        connections = ConnectionSet(loop)
        watches = WatchRegistry(loop, connections)
        writes = WriteHandler(loop, connections)
        largeWrites = LargeWriteQueue(loop, writes)
        polling = BusyPolling(on: loop.eventLoop, microseconds: loop.settings.busyPollMicroseconds)
        handlers = RequestHandlers(writes: writes, steward: steward, watches: watches)
    }

    var eventLoop: any EventLoop { loop.eventLoop }
    var load: QueryLoad { connections.load + QueryLoad(requestsKeptBack: largeWrites.count) }

    /// Forgets a connection that has ended.
    func remove(_ connection: ClientConnection) {
        connections.remove(connection)
        watches.endAll(of: connection)
        largeWrites.dropAll(of: connection)
    }

    /// Does the housekeeping, once a second.
    func sweep() {
        connections.sweep()
        loop.sweepDisclosures()
        loop.sweepPacer()
        loop.followClocks(logTime: loop.store.applied.time, at: .now())
        loop.keptViews.sweep(loop.settings.clock())
        loop.keptSorts.sweep(loop.settings.clock())
        if connections.isDrained { connections.drainAll(.goingAway) }
    }

    // MARK: Requests

    func submit(_ request: Request, from connection: ClientConnection) {
        arriving.append(WorkItem(connection: connection, request: request))
        scheduleFlush()
    }

    private func scheduleFlush() {
        guard !isFlushScheduled else { return }
        isFlushScheduled = true
        // After everything that this turn of the loop reads.
        eventLoop.execute { [self] in
            isFlushScheduled = false
            flush()
        }
    }

    private func flush(at now: MonotonicTime = .now()) {
        var batch: [WorkItem] = []
        swap(&batch, &arriving)
        let leaseRead = batch.isEmpty ? nil : loop.replica.beginLeaseRead()
        batch.removeAll { item in
            item.enter(.queue, at: now)
            if item.request.maxAgeMilliseconds != nil {
                // Reads that may be older do not wait for the barriers of others, which without a quorum take their
                // time.
                ready(item, .older)
            } else if let ground = item.request.keptGround.take() {
                ready(item, ground)
            } else if leaseRead != nil, !item.request.wantsBarrier {
                ready(item, .lease)
            } else {
                item.enter(.barrier, at: now)
                return false
            }
            return true
        }
        if !barriers.isFull, !batch.isEmpty {
            barriers.ask(for: batch) { [self] in resume($0, on: $1) }
        } else {
            arriving = batch
        }
        turn(leaseRead, at: now)
    }

    /// Ends all that waits for a stalled replica, which refuses what comes later.
    func abandonRequests() {
        resume(barriers.takeAll(), on: nil)
        connections.dismissAll()
    }

    private func resume(_ items: [WorkItem], on ground: Request.Ground?) {
        let now = MonotonicTime.now()
        for item in items {
            item.enter(.queue, at: now)
            if !item.connection.isOpen {
                item.abandon()
            } else if let ground {
                ready(item, ground)
            } else if case .bind = item.request.body {
                // So that open datasets can be read without a quorum.
                ready(item, .older)
            } else {
                fail(item, .tryAnotherNode)
                item.connection.flushSoon()
            }
        }
        flush(at: now)
    }

    private func ready(_ item: WorkItem, _ ground: Request.Ground) {
        item.request.ground = ground
        item.request.turn = loop.turnMetrics.turns
        if item.request.isLong { long.add(item) } else { short.add(item, to: item.connection.lanes.short) }
    }

    /// Answers, if the ground on which it is to be answered holds in this snapshot.
    private func serve(
        _ item: WorkItem, _ older: Basis, _ scope: ReadScope?, _ view: borrowing ReadView,
        _ answered: inout [ClientConnection]
    ) {
        switch item.request.ground {
        case .barrier: answer(item, .newest, nil, view, &answered)
        case .older: answer(item, older, nil, view, &answered)
        case let .confirmed(index):
            let scope = loop.replica.scope(through: index, snapshot: view.state.position.index)
            guard !item.request.needsEveryEntry, SkipCheck(scope, loop).permits(item, view) else {
                return barriers.hold(item, until: index)
            }
            answer(item, .newest, scope, view, &answered)
        case .lease:
            guard let scope, SkipCheck(scope, loop).permits(item, view) else { return postpone(item, after: .lease) }
            answer(item, .newest, scope, view, &answered)
        }
    }

    /// The lease has ended, or the snapshot does not reach as far as it must.
    private func postpone(_ item: WorkItem, after ground: Request.Ground) {
        if case let .confirmed(index) = ground { return barriers.hold(item, until: index) }
        item.request.wantsBarrier = true
        arriving.append(item)
        scheduleFlush()
    }

    private func fail(_ item: WorkItem, _ error: WireError) {
        if case let .gets(batch) = item.request.body {
            loop.requestMetrics.leaveGetsOut(batch.count)
            item.endGets { item.connection.fail($0, error) }
        } else {
            item.connection.fail(item.request.stream, error)
        }
        item.connection.done(item.request)
    }

    // MARK: Turns

    /// Answers some of what is ready from one snapshot, one request of a connection after one of another. What is left,
    /// and what takes long, waits until sockets were read: a loop that always had work would never come to it.
    ///
    /// - Parameter leaseRead: the lease, read after all ready requests came.
    private func turn(_ leaseRead: LeaseRead? = nil, at now: MonotonicTime? = nil) {
        guard !isResting, !(short.isEmpty && long.isEmpty) else { return }
        let began = now ?? .now()
        loop.beginTurn(at: began, hasShortRequests: !short.isEmpty)
        // Before the snapshot is taken, so that it is no older.
        let older = Basis.older(
            since: loop.replica.stalenessMilliseconds.map {
                MonotonicTime(nanoseconds: began.nanoseconds - min(began.nanoseconds, ($0 + 1) * 1_000_000))
            })
        // Before the snapshot too, and after all that is ready has come: one read of the lease serves the whole turn.
        let leaseRead = leaseRead ?? loop.replica.beginLeaseRead()
        var answered: [ClientConnection] = []
        swap(&answered, &spareAnswered)
        var (longs, latest) = (0, began)
        func isOver() -> Bool {
            latest = loop.requestMetrics.recordLatencies(at: .now())
            return latest.milliseconds(since: began)
                >= (short.isEmpty ? loop.longTurnMilliseconds : loop.settings.turnMilliseconds)
        }
        do throws(StoreError) {
            try loop.store.withReadView { view throws(StoreError) in
                view.pace(by: loop.pacer)
                loop.followClocks(logTime: view.state.time, at: began)
                connections.closeRevoked(view)
                var scope: ReadScope?
                if let leaseRead { scope = loop.replica.scope(of: leaseRead, snapshot: view.state.position.index) }
                repeat {
                    takeUpcoming(view)
                    let fetched = ahead.count > 0 ? MonotonicTime.now() : latest
                    var isAfterOthers = false
                    for item in upcoming {
                        // The work of GETs is to find their records. Other requests read theirs while they are served.
                        item.request.stopwatch.enter(.work, at: latest)
                        item.request.stopwatch.enter(.queue, at: fetched)
                        if case .gets = item.request.body {
                            if isAfterOthers { item.request.stopwatch.enter(.queue, at: .now()) }
                        } else {
                            isAfterOthers = true
                        }
                        loop.turnMetrics.shortWaitMax = max(
                            loop.turnMetrics.shortWaitMax, loop.turnMetrics.turns - item.request.turn)
                        serve(item, older, scope, view, &answered)
                        // All that it asked for is answered: its answers are still in the processor's caches, and the
                        // client has work while others are answered.
                        if item.connection.lanes.short.isEmpty, item.connection.outbox.readyBytes >= Self.writtenAtOnce
                        {
                            item.connection.flushOutgoing()
                        }
                    }
                    // One at the least, so that many short ones do not keep the long ones for ever.
                    if let item = long.next() {
                        longs += 1
                        serve(item, older, scope, view, &answered)
                    }
                } while !isOver() && !(short.isEmpty && long.isEmpty)
            }
        } catch {
            let answer = loop.report(error)
            while let item = short.next() ?? long.next() {
                fail(item, answer)
                note(item.connection, &answered)
            }
        }
        upcoming.removeAll(keepingCapacity: true)
        ahead.removeAll()
        loop.turnMetrics.longMax = max(loop.turnMetrics.longMax, longs)
        let isSyncing = loop.gate.commit()
        if barriers.hasBehind { barriers.waitForState { [self] in resume($0, on: $1) } }
        // One write for each connection, however many answers it got, but for what was written above.
        for connection in answered { connection.flushOutgoing() }
        answered.removeAll(keepingCapacity: true)
        swap(&answered, &spareAnswered)
        guard longs > 0 || !(short.isEmpty && long.isEmpty) else {
            // Beside an import, a thread that polls and yields waits longer than one that sleeps and is woken.
            // The log's thread may need this processor.
            guard !loop.occupancy.hasLargeWrites, !isSyncing else { return }
            loop.turnMetrics.lookedOn += 1
            return polling.extend()
        }
        isResting = true
        eventLoop.assumeIsolated().scheduleTask(in: Self.rest) { [self] in
            isResting = false
            turn()
        }
    }

    /// Takes short requests that are to be answered now, and looks for their records together.
    private func takeUpcoming(_ view: borrowing ReadView) {
        upcoming.removeAll(keepingCapacity: true)
        ahead.removeAll()
        let getsMax = view.isCold ? Self.coldGetsAhead : Self.getsAhead
        while upcoming.count < Self.shortAtOnce, ahead.count < getsMax, let item = short.next() {
            upcoming.append(item)
            // A false token costs up to half a millisecond, and whoever sends them sends many: the clock is read after
            // each.
            if case let .bind(message) = item.request.body, !message.token.isEmpty { break }
            guard case let .gets(batch) = item.request.body else { continue }
            item.request.ahead = ahead.count
            let keys = batch.keys
            for get in batch.upcoming(Self.getsAtOnce) {
                ahead.append(keys.span.bytes.extracting(get.key), in: get.dataset)
            }
        }
        view.fetch(ahead)
    }

    /// Adds the connection to `answered`, once a turn.
    private func note(_ connection: ClientConnection, _ answered: inout [ClientConnection]) {
        guard connection.lanes.lastTurn != loop.turnMetrics.turns else { return }
        connection.lanes.lastTurn = loop.turnMetrics.turns
        answered.append(connection)
    }

    /// A task for now would be run before sockets are read.
    private static let rest = TimeAmount.microseconds(100)

    /// - Parameter scope: nil unless the snapshot may lack entries that are acknowledged.
    private func answer(
        _ item: WorkItem, _ basis: Basis, _ scope: ReadScope?, _ view: borrowing ReadView,
        _ answered: inout [ClientConnection]
    ) {
        let connection = item.connection
        guard connection.isOpen else { return item.abandon() }
        note(connection, &answered)
        // A client that does not read its answers is answered when it does.
        guard !connection.isFull else { return connection.putBack(item.request) }
        guard !loop.isOutOfService else { return fail(item, .tryAnotherNode) }
        if case let .gets(batch) = item.request.body { return answer(batch, item, basis, scope, view) }
        let request = item.request
        if request.readsRecords { count(1, request.ground) }
        handlers.handle(Exchange(item, basis: basis, loop: loop), view)
    }

    private func count(_ reads: Int, _ ground: Request.Ground) {
        switch ground {
        case .lease: loop.turnMetrics.leased += reads
        case .barrier, .confirmed: loop.turnMetrics.behindBarrier += reads
        case .older: break
        }
    }

    /// Answers some of the batch; the rest when it is the connection's turn again. Those that the scope does not permit
    /// wait together.
    private func answer(
        _ batch: GetBatch, _ item: WorkItem, _ basis: Basis, _ scope: ReadScope?, _ view: borrowing ReadView
    ) {
        let connection = item.connection
        let keys = batch.keys
        var touched = GetBatch.Gathered()
        var answered = batch.count
        loop.requestMetrics.beginGets()
        connection.tracer.beginGets(item.request)
        defer {
            connection.tracer.endGets()
            count(answered - batch.count - touched.count, item.request.ground)
            loop.requestMetrics.endGets(answered - batch.count - touched.count, since: item.request.stopwatch.began)
            if !touched.isEmpty {
                let rest = Request(
                    stream: 0, caller: .none, body: .gets(GetBatch(touched)), stopwatch: item.request.stopwatch)
                postpone(WorkItem(connection: connection, request: rest), after: item.request.ground)
            }
        }
        // One exchange serves all GETs, with their streams and callers in turn.
        var exchange = Exchange(item, basis: basis, loop: loop)
        for number in 0..<Self.getsAtOnce {
            guard let get = batch.takeNext() else { return }
            if let scope, !scope.isWhole,
                !SkipCheck(scope, loop).permits(get, keys.span.bytes.extracting(get.key), from: connection, view)
            {
                touched.append(get, keys.span.bytes.extracting(get.key), batch.consistency)
            } else {
                exchange.stream = get.stream
                if exchange.identify(get.caller, view) {
                    GetHandler.get(
                        get, keys.span.bytes.extracting(get.key), at: ahead[item.request.ahead + number], exchange,
                        connection, view
                    )
                }
            }
            guard connection.isOpen, batch.count > 0 else { return }
            if loop.isOutOfService {
                answered -= batch.count
                return fail(item, .tryAnotherNode)
            }
            if connection.isFull { return connection.putBack(item.request) }
        }
        item.request.turn = loop.turnMetrics.turns
        short.add(item, to: connection.lanes.short)
    }
}
