import Access
import Core
import Disclosures
import Gate
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import Reads
import Replica
import ServerSockets
import Stewardship
import Store
import Synchronization
import TLSServer
import Transport
import Wire

/// KHO/1 on a query node: listens, accepts clients with certificates, answers from the replica.
package final class QueryServer: Sendable {
    /// Why the port is closed.
    package enum Closure: Sendable {
        case maintenance, fence
    }

    private let group: any EventLoopGroup
    private let settings: QuerySettings
    private let workers: [LoopWorker]
    private let limit: ConnectionLimit
    package let certificateEnds = CertificateEnds()
    private let listener = Mutex<(any Channel)?>(nil)
    /// Where it listens, or did before it was drained.
    private let place = Mutex<(host: String, port: Int, identity: RenewableIdentity)?>(nil)
    /// The port is open only while this is empty.
    private let closures = Mutex<Set<Closure>>([])
    private let sweeps = Mutex<[RepeatedTask]>([])
    private let impairment: Mutex<ImpairmentResponse>
    private let impairmentPoll: Mutex<RepeatedTask?> = Mutex(nil)
    private let shares: ShareKeeper
    private let replica: Replica
    private let shareTasks: Mutex<[Task<Void, Never>]> = Mutex([])

    /// - Parameters:
    ///   - store: the replica's state.
    ///   - audit: called on event loops; must not block.
    ///   - auditDurably: for a line that an answer waits for; false if it may not be on the disk. Nil tells `audit`.
    package init(
        settings: QuerySettings, group: any EventLoopGroup, replica: Replica, store: StateStore,
        disclosures: DisclosureLog, audit: @escaping @Sendable (QueryEvent) -> Void,
        auditDurably: (@Sendable (QueryEvent) async -> Bool)? = nil
    ) {
        self.settings = settings
        self.group = group
        impairment = Mutex(ImpairmentResponse(replica: replica, disclosures: disclosures))
        limit = ConnectionLimit(settings.connectionsMax)
        let occupancy = Occupancy(
            connectionsPerPrincipalMax: settings.connectionsPerPrincipalMax, bytesMax: settings.receivedBytesMax,
            bytesPerPrincipalMax: settings.receivedBytesPerPrincipalMax)
        let certificateEnds = certificateEnds
        let charges = DailyCharges()
        shares = ShareKeeper(charges: charges, log: disclosures, store: store)
        self.replica = replica
        let backlogBytes = settings.disclosureBacklogBytes / Array(group.makeIterator()).count
        let service = StewardService(
            store: store, replica: replica, clock: settings.clock, memberTerms: settings.memberTerms,
            memberLogs: settings.memberLogs)
        let tell: @Sendable (QueryEvent) async -> Bool = { event in
            if let auditDurably { return await auditDurably(event) }
            audit(event)
            return true
        }
        let steward = StewardHandler(service: service, auditDurably: tell)
        workers = group.makeIterator().enumerated().map { number, eventLoop in
            let gate = DisclosureGate(
                log: disclosures, charges: charges, backlogBytesMax: backlogBytes, execute: { eventLoop.execute($0) })
            let loop = LoopContext(
                eventLoop: eventLoop, replica: replica, store: store, settings: settings, gate: gate,
                occupancy: occupancy, certificateEnds: certificateEnds, audit: audit)
            return LoopWorker(loop, number: number, steward: steward)
        }
    }

    /// Connections that are open now.
    package var connections: Int { limit.count }

    /// Listens; after `drain`, only from `resume` on. The port, which is the system's choice if 0 was asked for.
    package func start(host: String, port: Int, identity: RenewableIdentity) async throws -> Int {
        place.withLock { $0 = (host, port, identity) }
        // Also while the port is closed, since other nodes may need this one's shares.
        shareTasks.withLock { if $0.isEmpty { $0 = shares.start(replica) } }
        guard closures.withLock({ $0.isEmpty }) else { return port }
        let tls = try identity.context { identity throws(TransportError) in try TLSServerContext(identity, protocol: QueryProtocol.name) }
        let bootstrap = ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 1_024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { [limit] in limit.watch($0) }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelInitializer { [self] channel in initialise(channel, tls) }
        let channel = try await bootstrap.bind(host: host, port: port).get()
        listener.withLock { $0 = channel }
        if let worker = worker(of: channel.eventLoop) { try await channel.eventLoop.submit { worker.polling.watch(channel) }.get() }
        let own = channel.localAddress?.port ?? port
        place.withLock { $0 = (host, own, identity) }
        sweeps.withLock { sweeps in
            guard sweeps.isEmpty else { return }
            sweeps = workers.map { worker in
                worker.eventLoop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in worker.sweep() }
            }
        }
        // It was drained while it began to listen.
        if !closures.withLock({ $0.isEmpty }) { await close() }
        return own
    }

    /// Sends clients away whenever the node is impaired, until `stop`.
    ///
    /// - Parameter eventLoop: one that never waits for a disk, as those of clients may.
    package func watchImpairment(on eventLoop: any EventLoop) {
        let task = eventLoop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(100)) { [weak self] task in
            guard let self else { return task.cancel() }
            let isListening = listener.withLock { $0 != nil }
            impairment.withLock { $0.poll(workers, isListening: isListening) }
        }
        impairmentPoll.withLock { $0 = task }
    }

    /// Sends clients to other query nodes: listens no more until `resume`, and takes no new requests. What is under way is answered.
    package func drain(because closure: Closure = .maintenance) async {
        closures.withLock { $0.formUnion([closure]) }
        await close()
        shares.giveBack(through: replica)
    }

    private func close() async {
        let channel = listener.withLock { $0.take() }
        try? await channel?.close()
        for worker in workers { worker.eventLoop.execute { worker.connections.isDrained = true; worker.connections.drainAll(.goingAway) } }
    }

    /// Takes clients again after `drain`, unless the port is closed for another reason too. Throws if it cannot listen.
    package func resume(after closure: Closure = .maintenance) async throws {
        closures.withLock { $0.subtract([closure]) }
        guard closures.withLock({ $0.isEmpty }) else { return }
        for worker in workers { worker.eventLoop.execute { worker.connections.isDrained = false } }
        guard listener.withLock({ $0 == nil }), let place = place.withLock({ $0 }) else { return }
        _ = try await start(host: place.host, port: place.port, identity: place.identity)
    }

    private func initialise(_ channel: any Channel, _ tls: Renewable<TLSServerContext>) -> EventLoopFuture<Void> {
        guard let worker = worker(of: channel.eventLoop) else { return channel.close() }
        return channel.eventLoop.makeCompletedFuture {
            let (context, trust) = tls.begin()
            let socket = try TLSSocket(channel, context: context, buffers: worker.buffers)
            let connection = ClientConnection(worker: worker, socket: socket, remote: channel.remoteAddress, trust: trust)
            try socket.start(connection)
            worker.connections.add(connection)
            worker.polling.watch(channel)
        }
    }

    private func worker(of eventLoop: any EventLoop) -> LoopWorker? { workers.first { $0.eventLoop === eventLoop } }

    /// What the connections hold now.
    package func load() async -> QueryLoad {
        var sum = QueryLoad()
        for worker in workers { sum = sum + ((try? await worker.eventLoop.submit { worker.load }.get()) ?? QueryLoad()) }
        return sum
    }

    /// What the event loops have done in their turns.
    package func turns() async -> [TurnMetrics] {
        // All are asked before the first is waited for: each answers between two of its turns.
        let asked = workers.map { worker in worker.eventLoop.submit { worker.loop.turnMetrics } }
        var all: [TurnMetrics] = []
        for metrics in asked { if let metrics = try? await metrics.get() { all.append(metrics) } }
        return all
    }

    /// What the event loops have answered since the start.
    package func requests() async -> RequestMetrics {
        let asked = workers.map { worker in worker.eventLoop.submit { worker.loop.requestMetrics } }
        var sum = RequestMetrics()
        for metrics in asked { if let metrics = try? await metrics.get() { sum.add(metrics) } }
        return sum
    }

    /// The requests that each index has served since the start, by its number.
    package func indexUses() async -> [UInt32: UInt64] {
        await queries().reduce(into: [:]) { $0.merge($1.uses, uniquingKeysWith: +) }
    }

    /// The queries that no index has served since the start, the costliest first; at most 256.
    package func costlyShapes() async -> [QueryShape] { QueryMetrics.costliest(await queries().flatMap(\.all)) }

    func queries() async -> [QueryMetrics] {
        let asked = workers.map { worker in worker.eventLoop.submit { worker.loop.queryMetrics } }
        var all: [QueryMetrics] = []
        for metrics in asked { if let metrics = try? await metrics.get() { all.append(metrics) } }
        return all
    }

    /// WATCH requests that wait for a change.
    package var waitingWatches: Int { workers.first?.loop.occupancy.waitingWatches ?? 0 }

    /// Hands the disclosure log what was read until now, as otherwise once a second.
    package func flushCounts() async {
        for worker in workers { try? await worker.eventLoop.submit { worker.loop.sweepDisclosures() }.get() }
    }

    /// Closes what is too slow now, as otherwise once a second.
    func sweep() async { for worker in workers { try? await worker.eventLoop.submit { worker.sweep() }.get() } }

    /// Listens no longer, tells every client so, and closes when what is under way was answered, or after so many milliseconds.
    package func stop(withinMilliseconds limit: Int = Limits.stopMilliseconds) async {
        place.withLock { $0 = nil }
        let channel = listener.withLock { $0.take() }
        try? await channel?.close()
        for task in sweeps.withLock({ $0 }) { task.cancel() }
        for worker in workers { worker.eventLoop.execute { worker.connections.drainAll(.shuttingDown) } }
        let end = MonotonicTime.now().adding(milliseconds: UInt64(limit))
        while connections > 0, MonotonicTime.now() < end { try? await Task.sleep(for: .milliseconds(5)) }
        impairmentPoll.withLock { $0.take() }?.cancel()
        for worker in workers {
            worker.eventLoop.execute { worker.connections.closeAll() }
            worker.polling.close()
        }
        await flushCounts()
        for task in shareTasks.withLock({ $0 }) { task.cancel() }
        shares.giveBack(through: replica)
    }
}
