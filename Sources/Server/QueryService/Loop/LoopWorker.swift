import Core
import Gate
import NIOCore
import Replica
import ServerSockets
import Store
import TLSServer
import Wire

/// Leads the requests of one event loop from their arrival to their turn. They wait together for a barrier or a lease
/// (`BarrierWaits`), then for a turn (`TurnScheduler`), which hands them to their handlers (`RequestServer`).
///
/// `@unchecked Sendable` because it is used on its event loop only; other threads come back through
/// `eventLoop.execute`.
final class LoopWorker: @unchecked Sendable {
    /// The pause between two turns. A task for now would be run before sockets are read.
    private static let rest: TimeAmount = .microseconds(100)

    let loop: LoopContext
    let connections: ConnectionSet
    let watches: WatchRegistry
    let writes: WriteHandler
    let largeWrites: LargeWriteQueue
    let polling: BusyPolling
    let buffers: LoopBuffers = LoopBuffers()
    private let barriers: BarrierWaits
    private let turns: TurnScheduler
    private let server: RequestServer
    private var speculator: Speculator

    /// The requests that came since the last barrier was asked for.
    private var arriving: [WorkItem] = []
    private var isFlushScheduled = false
    /// The next turn waits until sockets were read.
    private var isResting = false

    init(_ loop: LoopContext, number: Int, steward: StewardHandler) {
        self.loop = loop
        barriers = BarrierWaits(loop, lane: number)
        connections = ConnectionSet(loop)
        watches = WatchRegistry(loop, connections)
        writes = WriteHandler(loop, connections)
        largeWrites = LargeWriteQueue(loop, writes)
        polling = BusyPolling(on: loop.eventLoop, microseconds: loop.settings.busyPollMicroseconds)
        server = RequestServer(loop, handlers: RequestHandlers(writes: writes, steward: steward, watches: watches))
        turns = TurnScheduler(loop, connections, server)
        speculator = Speculator(loop)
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
        loop.moments.sweep(loop.settings.clock())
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
                turns.add(item, on: .older)
            } else if let ground = item.request.keptGround.take() {
                turns.add(item, on: ground)
            } else if leaseRead != nil, !item.request.wantsBarrier {
                turns.add(item, on: .lease)
            } else {
                item.enter(.barrier, at: now)
                return false
            }
            return true
        }
        if !barriers.isFull, !batch.isEmpty {
            // Where requests queue, the processor's time is worth more than one wait.
            let isAlone = batch.count == 1 && barriers.isEmpty && turns.isEmpty
            barriers.ask(for: batch) { [self] in resume($0, on: $1) }
            if isAlone { speculator.attempt(batch[0], at: now) }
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
                turns.add(item, on: ground)
            } else if case .bind = item.request.body {
                // So that open datasets can be read without a quorum.
                turns.add(item, on: .older)
            } else {
                server.fail(item, .tryAnotherNode)
                item.connection.flushSoon()
            }
        }
        flush(at: now)
    }

    /// The request's ground did not hold in its turn's snapshot.
    private func postpone(_ item: WorkItem) {
        if case let .confirmed(index) = item.request.ground { return barriers.hold(item, until: index) }
        item.request.wantsBarrier = true
        arriving.append(item)
        scheduleFlush()
    }

    /// Answers some of what is ready. What is left, and what takes long, waits until sockets were read: a loop that
    /// always had work would never come to them.
    private func turn(_ leaseRead: LeaseRead? = nil, at now: MonotonicTime? = nil) {
        guard !isResting, !turns.isEmpty else { return }
        let hadLong = turns.run(leaseRead, at: now ?? .now())
        loop.gate.commit()
        if !server.postponed.isEmpty { exchange(&server.postponed, with: []).forEach(postpone) }
        if barriers.hasBehind { barriers.waitForState { [self] in resume($0, on: $1) } }
        server.flushAnswered()
        guard hadLong || !turns.isEmpty else {
            // Beside an import, a thread that polls and yields waits longer than one that sleeps and is woken.
            // The log's thread may need this processor.
            guard !loop.occupancy.hasLargeWrites, loop.gate.isIdle else { return }
            loop.turnMetrics.lookedOn += 1
            return polling.extend()
        }
        isResting = true
        eventLoop.assumeIsolated().scheduleTask(in: Self.rest) { [self] in
            isResting = false
            turn()
        }
    }
}
