import AdminService
import AdminWire
import Admission
import Archive
import Core
import Disclosures
import Glibc
import Logging
import NIOCore
import NodeFiles
import Peers
import QueryService
import Raft
import Replica
import SegmentLog
import Stewardship
import Store
import Synchronization
import Threads
import Transport

/// What a node runs once it belongs to a cluster: log, state, replica, peers, disclosure log and, on a query node, KHO/1. Started and
/// stopped in one order.
final class ReplicaStack: AdministeredStack {
    let place: NodeIdentity.Place
    let store: StateStore
    let replica: Replica
    let peers: PeerNetwork
    let query: QueryServer?
    let queryAudit: QueryAudit?
    let requestLog: RequestLog?
    private let outages: OutageWatch?
    /// Those that were there at the start.
    let rootFiles: RootFiles
    let volumeWarnings: [String]
    /// The administration port's.
    let stewards: StewardService
    let disclosures: DisclosureLog
    let disclosureUpkeep: DisclosureUpkeep
    let gaps: GapLedger
    let fences: FenceKeeper
    private let jumps: JumpKeeper
    let indexBuilder: IndexBuilder
    let rescan = RescanJob()
    let backup = BackupJob()
    let backups: BackupLedger
    let rewrites: RewriteKeeper
    private let terms: TermsPoll
    private let logs: LogPoll
    let adapter: PeerAdapter
    /// Nil unless the node archives.
    let archive: ArchiveLane?
    private let logger: Logger
    private let proposers: Mutex<Task<Void, Never>?> = Mutex(nil)

    /// Bytes by which the state can grow on a full disk before it needs the reserve: some dozen changes of rights
    /// between two checkpoints.
    private static let stateHeadroomBytes: Int = 2 << 20

    /// Opens the files, which takes as long as the disk does, and puts the parts together; nothing listens yet.
    init(
        configuration: NodeConfiguration, identity: NodeIdentity, place: NodeIdentity.Place, tls: RenewableIdentity, loops: NodeLoops,
        audit: AuditFile, reserve: SpaceReserve, logger: Logger, failed: @escaping @Sendable (NodeError) -> Void
    ) throws(NodeError) {
        self.place = place
        backups = BackupLedger(directory: configuration.data, cluster: place.cluster)
        let bounds = configuration.bounds
        let log: SegmentLog
        let recovered: RecoveredLog
        do throws(LogError) {
            // A directory that has a state, or that had its files once, had a log: one that is lost must not be replaced by an empty one.
            let mayCreate = !identity.hasFiles && !FileAccess.exists(configuration.data + "/state/current")
            var options = LogOptions(segmentBytes: bounds.segmentBytes, lowSpaceBytes: bounds.lowSpaceBytes, mayCreate: mayCreate)
            // A query node on this disk stops writes at three times `low_space`. Spares must not be the cause.
            options.oneSpareBelowBytes = 4 * min(bounds.lowSpaceBytes, .max / 4)
            (log, recovered) = try SegmentLog.open(
                directory: configuration.data + "/log",
                identity: LogIdentity(cluster: place.cluster, node: place.node, incarnation: identity.incarnation), options: options,
                reserve: reserve)
        } catch { throw .log(error) }
        let store: StateStore
        do throws(StoreError) {
            var options = StateStore.Options(mapBytes: bounds.mapBytes, knownLevel: configuration.knownLevel, readsPages: bounds.readsPages)
            options.headroomBytes = Self.stateHeadroomBytes
            store = try StateStore(
                directory: configuration.data + "/state", cluster: place.cluster, options: options.withOverflow,
                canBeRebuilt: { membership in
                    (membership == .empty ? place.firstMembership : membership).members.contains { $0.id != place.node }
                })
        } catch { throw .store(error) }
        // Before this node has promised anything to anybody.
        if !identity.hasFiles {
            var complete = identity
            complete.hasFiles = true
            try complete.save(in: configuration.data)
        }
        if let look = store.look {
            logger.warning(
                "the state was read as a whole, since reading it had ended the process",
                metadata: ["why": "\(look.why)", "found": "\(look.found ?? "nothing wrong")"])
        }

        let directory = configuration.data
        let told = configuration.advertise
        let admission = PeerAdmission(
            node: place.node, incarnation: identity.incarnation, met: try MetStarts.open(in: directory), knownLevel: configuration.knownLevel,
            advertised: .init(peer: told.peer, admin: told.admin, client: told.client ?? ""), configured: configuration.peers)
        fences = try FenceKeeper(
            directory: directory, cluster: place.cluster, store: store, tls: tls, audit: audit, logger: logger)
        adapter = PeerAdapter(
            admission, fences: fences, level: { store.level }, save: { met in
                do throws(NodeError) { try Self.save(met, in: directory, reserve) } catch { failed(error) }
            }, endAsCopy: { failed(NodeIdentity.markAsCopy(directory)) }
        ) { hello, name, reason in
            audit.write("peerRefused", [("peer", .string("\(hello.node)")), ("certificate", .string(name)), ("reason", .string(reason))])
        }
        if store.damage == nil {
            let revocations = try? store.withReadView { view throws(StoreError) in Array(view.catalogue.revocations) }
            adapter.take(revocations ?? [])
        }
        let jumps = JumpKeeper(
            directory: directory, logTime: max(store.applied.time, recovered.entries.last?.time ?? .zero))
        self.jumps = jumps
        var replicaOptions = ReplicaOptions(
            configuration, place: place, incarnation: identity.incarnation, reserve: reserve)
        replicaOptions.jumpLimit = { jumps.limit(voters: $0) }
        do throws(ReplicaFailure) {
            replica = try Replica(
                options: replicaOptions, machine: store, log: log, recovered: recovered, transport: adapter,
                host: .system.withLoop(on: EventLoopLane(loops.peers.next())), failed: { failed(.replica($0)) },
                alarm: { logger.warning("the clocks disagree", metadata: ["alarm": "\($0)"]) },
                repair: { [backup] event in
                    // What is known to be damaged goes into no backup.
                    if case let .damaged(what) = event { backup.abort(forDamage: what) }
                    Self.tell(event, audit, logger)
                })
        } catch { throw .replica(error) }
        guard let listen = Endpoint(configuration.listen.peer) else {
            throw .listen(service: "peers", address: configuration.listen.peer, reason: "not host:port")
        }
        do throws(PeerError) {
            peers = try PeerNetwork(
                identity: PeerIdentity(
                    cluster: place.cluster, node: place.node, incarnation: identity.incarnation,
                    start: PeerStart(number: identity.starts, mark: SystemRandom.uint64())),
                clusterName: identity.clusterName, listen: listen, tls: tls, group: loops.peers, readers: configuration.role == .query ? Array(loops.clients.makeIterator()) : [],
                delegate: adapter, logger: logger, names: .ofPeers(in: configuration.data, cluster: place.cluster, logger: logger))
        } catch { throw .peers(error) }
        let clock = DisclosureClock()
        audit.compareClock { [weak store] in store?.applied.time.milliseconds }
        gaps = GapLedger(configuration, identity: identity, store: store, replica: replica) { clock.now }
        if gaps.isOfCopy {
            logger.warning(
                """
                the data directory is a copy: it lacks what happened after it was made; if all nodes were put back, \
                repeat later erasures and revocations before clients connect
                """)
        }
        disclosures = Self.openDisclosures(
            configuration, store: store, clock: clock, end: gaps.end, audit: audit, logger: logger)
        let timekeeper = DisclosureTimekeeper(clock: clock, store: store, replica: replica, loop: loops.peers.next())
        disclosureUpkeep = DisclosureUpkeep(
            disclosures, timekeeper: timekeeper, jumps: jumps, store: store, replica: replica,
            configuration: configuration, logger: logger)
        rewrites = RewriteKeeper(
            configuration, place: place, hasJoined: !identity.hasFiles && !place.firstMembership.isVoter(place.node),
            store: store, replica: replica, peers: adapter, audit: audit, logger: logger)
        let origin = PieceOrigin(cluster: place.cluster, clusterName: identity.clusterName, node: identity.name)
        archive = Self.makeArchive(
            configuration, origin: origin, store: store, replica: replica, disclosures: disclosures,
            flush: disclosureUpkeep.archiveFlush, jumps: jumps, gaps: gaps)
        terms = TermsPoll(
            of: place.node, own: { [rewrites, archive] in MemberTerms(configuration, rewrites, archive) },
            send: { [adapter] in _ = adapter.send($0, to: $1, bulk: false) })
        logs = LogPoll(of: place.node, configuration, log: disclosures, store: store, gaps: gaps) { [adapter] bytes, node in
            adapter.levelKnown(by: node)?.answersQuestions == true && adapter.send(bytes, to: node, bulk: true)
        }
        if configuration.role == .query {
            var settings = QuerySettings(
                node: identity.name, version: Version.current, clusterName: identity.clusterName, clusterID: place.cluster)
            settings.connectionsMax = bounds.connections
            settings.busyPollMicroseconds = bounds.busyPollMicroseconds
            if bounds.readsPages { settings.diskReads = { StepPacer.readsOfThread() } }
            settings.memberTerms = { [terms] in await terms.answers(of: $0) }
            settings.memberLogs = logs
            let requests = RequestLog(path: configuration.data + "/requests.jsonl")
            settings.slowMilliseconds = bounds.slowRequestMilliseconds
            settings.noteRequest = { requests.add($0, namedBy: store) }
            let lines = QueryAudit(audit, loop: loops.peers.next())
            query = QueryServer(
                settings: settings, group: loops.clients, replica: replica, store: store, disclosures: disclosures, audit: { lines.take($0) },
                auditDurably: { await lines.takeDurably($0) })
            query?.watchImpairment(on: loops.peers.next())
            (queryAudit, requestLog) = (lines, requests)
        } else {
            (query, queryAudit, requestLog) = (nil, nil, nil)
        }
        rootFiles = RootFiles(of: configuration)
        volumeWarnings = configuration.volumeWarnings
        outages = requestLog.map { OutageWatch($0, path: configuration.data + "/alive") }
        self.logger = logger
        stewards = StewardService(store: store, replica: replica, memberLogs: logs)
        indexBuilder = IndexBuilder(store: store, replica: replica)
        self.store = store
        logger.info(
            "files opened",
            metadata: [
                "applied": "\(store.applied.position.index)", "log entries": "\(recovered.entries.count)",
                "after it": "\(recovered.entries.count { $0.index > store.applied.position.index })", "term": "\(recovered.hardState.term)",
            ])
    }

    /// Blocks until the disk has space. Meanwhile the node judges its peers by what it has in memory.
    private static func save(_ met: MetStarts, in directory: String, _ reserve: SpaceReserve) throws(NodeError) {
        while true {
            do throws(NodeError) {
                return try drawing(on: reserve) { () throws(NodeError) in try met.save(in: directory) }
            } catch {
                guard error.shortage != nil else { throw error }
                sleep(1)
            }
        }
    }

    /// A line for the auditor and one for the log: what befell the state.
    private static func tell(_ event: RepairEvent, _ audit: AuditFile, _ logger: Logger) {
        switch event {
        case let .damaged(what):
            audit.write("damaged", [("what", .string(what))])
            logger.error("the state is damaged: out of service until it is rebuilt from another node", metadata: ["what": "\(what)"])
        case let .rebuilt(position):
            audit.write("rebuilt", [("index", .int(Int64(position.index.rawValue)))])
            logger.notice("the state is rebuilt, the node serves again", metadata: ["applied": "\(position.index)"])
        case let .disputed(index):
            audit.write("disputed", [("index", .int(Int64(index.rawValue)))])
            logger.critical(
                "the nodes' states differ, and no majority of the storage nodes decides; see which is right (kho cluster verify), and rebuild the others (kho node rebuild)",
                metadata: ["index": "\(index)"])
        }
    }

    func orderRewrite() -> Int64 { rewrites.order() }
    func levelKnown(by node: NodeID) -> Level? { adapter.levelKnown(by: node) }
    func certificateStart(of name: String) -> Int64? { adapter.certificateStart(of: name) }

    func start(configuration: NodeConfiguration, tls: RenewableIdentity) async throws(NodeError) {
        do throws(PeerError) { try await peers.start() } catch { throw .peers(error) }
        adapter.connect(network: peers, replica: replica, rewrites: rewrites, terms: terms, logs: logs)
        replica.start()
        jumps.start(store: store, replica: replica, logger: logger)
        archive?.start()
        disclosureUpkeep.startClock()
        proposers.withLock { $0 = Task { await runProposers(logger: logger) } }
        let others = replica.membership.members.map(\.id).filter { $0 != place.node }
        await fences.start(
            query: query, others: others, tell: { [adapter] in adapter.sendToAll($0) },
            call: { [adapter] in adapter.callPredecessors() })
        if let query, let address = configuration.listen.client {
            guard let listen = Endpoint(address) else { throw .listen(service: "clients", address: address, reason: "not host:port") }
            await disclosureUpkeep.timekeeper.settle()
            do { _ = try await query.start(host: listen.host, port: listen.port, identity: tls) } catch {
                throw .listen(service: "clients", address: address, reason: "\(error)")
            }
        }
    }

    /// Clients first, then the disclosure log, the archive, the replica with a last checkpoint, and the peers.
    func stop() async {
        let starter = proposers.withLock { $0.take() }
        starter?.cancel()
        await starter?.value
        await fences.stop()
        indexBuilder.stop()
        await query?.stop()
        queryAudit?.end()
        await stopDisclosures()
        gaps.stop()
        if disclosures.hasWrittenLastCounts { await Blocking.run { [gaps] in gaps.noteProperStop() } }
        await Blocking.run { [requestLog, outages] in
            outages?.stop()
            requestLog?.flush()
        }
        await rewrites.stop()
        await jumps.stop()
        rescan.cancel()
        backup.abort("the node stops")
        if let archive, await !Blocking.run({ archive.stop() }) {
            logger.warning("the archive may lack the last entries or lines until the next start")
        }
        let replica = replica
        // Blocks for the disk, so not on the pool that everybody shares.
        await Blocking.run { replica.stop() }
        await peers.stop()
        adapter.disconnect()
    }
}
