import AdminService
import Core
import Glibc
import Logging
import NIOCore
import NIOPosix
import NodeFiles
import QueryService
import SegmentLog
import Synchronization
import Threads
import Transport

/// A node as a process runs it: waits to be given a place in a cluster, or takes up the one that its data directory has.
final class NodeRuntime: AdministeredNode {
    let configuration: NodeConfiguration
    let audit: AuditFile
    let logger: Logger
    let loops: NodeLoops
    private let directory: DataDirectory
    private let reserve: SpaceReserve
    let tls: RenewableIdentity
    let certificates: CertificateWatch
    let encryption: EncryptionWatch
    /// The certificates that the administration port has seen.
    let administrators = CertificateEnds()
    private let failed: @Sendable (NodeError) -> Void
    private let state: Mutex<State>
    private let administration = Mutex<AdminServer?>(nil)
    let monitor = NodeMonitor()
    private let metrics = MetricsServer()
    let serviceManager = ServiceManager()
    private let watchdog: Watchdog

    private struct State {
        var identity: NodeIdentity
        var stack: ReplicaStack?
        /// A place is being given.
        var isForming = false
        /// Why log and state cannot be opened yet, and the task that keeps trying.
        var shortage: SpaceShortage?
        var opening: Task<Void, Never>?
    }

    /// Checks configuration, certificate and data directory, and takes the directory for this process. Blocks on the disk.
    ///
    /// - Parameters:
    ///   - mayBegin: false where a data directory without a node's files is an error.
    ///   - failed: called, perhaps more than once, when the node cannot go on.
    init(
        _ configuration: NodeConfiguration, mayBegin: Bool = true, loops: NodeLoops, logger: Logger, failed: @escaping @Sendable (NodeError) -> Void
    ) throws(NodeError) {
        self.configuration = configuration
        self.loops = loops
        self.logger = logger
        self.failed = failed
        reserve = Self.reserve(of: configuration)
        watchdog = Watchdog(Array(loops.clients.makeIterator()) + Array(loops.peers.makeIterator())) { [serviceManager] in serviceManager.isAlive() }
        directory = try DataDirectory(configuration, mayBegin: mayBegin)
        for warning in directory.tls.warnings { logger.warning("\(warning)") }
        tls = RenewableIdentity(directory.tls)
        certificates = CertificateWatch(configuration, tls, logger: logger)
        encryption = EncryptionWatch(configuration, logger: logger)
        var identity = try NodeIdentity.open(in: directory.path, clusterName: directory.tls.name.cluster, name: configuration.name, mayBegin: mayBegin)
        if !directory.wasUsed {
            logger.notice("a new data directory was made; if this node had data, stop khod and mount its disk", metadata: ["data": "\(directory.path)"])
        }
        do throws(FileError) {
            audit = try AuditFile(
                path: configuration.audit, node: configuration.name, reserve: reserve,
                directory: (configuration.data, identity.incarnation)
            ) { error in
                guard let error else { return logger.notice("lines of the audit file are saved again") }
                logger.error(
                    "lines of the audit file are not saved: administrative acts end with an error",
                    metadata: ["error": "\(error)"])
            }
        } catch { throw .file(error) }
        try identity.begin(in: configuration.data)
        state = Mutex(State(identity: identity))
    }

    static func reserve(of configuration: NodeConfiguration) -> SpaceReserve {
        SegmentLog.reserve(in: configuration.data + "/log")
    }

    var openingShortage: SpaceShortage? { state.withLock { $0.shortage } }
    var identity: NodeIdentity { state.withLock { $0.identity } }
    var stack: ReplicaStack? { state.withLock { $0.stack } }
    var isSupervised: Bool { serviceManager.isThere }

    func note(sendsClientsAway: Bool) { monitor.sendsClientsAway.store(sendsClientsAway, ordering: .relaxed) }

    /// Listens for administrators, and takes up its place in the cluster if it has one. Returns when the node can answer.
    func start() async throws(NodeError) {
        serviceManager.starting()
        if let place = identity.place { try await run(place) }
        let server = AdminServer(self, group: loops.clients)
        try await server.start(address: configuration.listen.admin, identity: tls, clusterName: identity.clusterName)
        administration.withLock { $0 = server }
        monitor.start(self)
        try await metrics.start(self)
        certificates.start()
        encryption.start()
        if let microseconds = serviceManager.watchdog { watchdog.start(microseconds: microseconds) }
        await canAnswer()
        // Stopped meanwhile.
        guard administration.withLock({ $0 != nil }) else { return }
        let place = identity.place
        logger.notice(
            "ready",
            metadata: [
                "node": "\(place.map { "\($0.node)" } ?? "-")", "name": "\(configuration.name)", "role": "\(configuration.role.rawValue)",
                "cluster": "\(place.map { "\($0.cluster)" } ?? "none yet")", "admin": "\(configuration.listen.admin)",
            ])
        serviceManager.ready(statusLine)
    }

    /// Starts the stack. If its files cannot be opened for lack of space, a task tries again each second.
    private func run(_ place: NodeIdentity.Place) async throws(NodeError) {
        guard try await !open(place) else { return }
        let task = Task { [self] in
            while (try? await Task.sleep(for: .seconds(1))) != nil {
                do throws(NodeError) { if try await open(place) { return } } catch { return failed(error) }
            }
        }
        state.withLock { $0.opening = task }
    }

    /// Returns false if space is lacking.
    private func open(_ place: NodeIdentity.Place) async throws(NodeError) -> Bool {
        let (configuration, identity, tls, loops, audit, logger, failed) = (configuration, identity, tls, loops, audit, logger, failed)
        let opened = await Blocking.run { [reserve] () -> Result<ReplicaStack, NodeError> in
            Result { () throws(NodeError) in
                try drawing(on: reserve) { () throws(NodeError) in
                    try ReplicaStack(
                        configuration: configuration, identity: identity, place: place, tls: tls, loops: loops,
                        audit: audit, reserve: reserve, logger: logger, failed: failed)
                }
            }
        }
        if case let .failure(error) = opened, let shortage = error.shortage {
            if state.withLock({ exchange(&$0.shortage, with: shortage) }) == nil { logger.error("\(shortage)") }
            return false
        }
        let stack = try opened.get()
        state.withLock { $0.identity.hasFiles = true }
        try await stack.start(configuration: configuration, tls: tls)
        state.withLock { ($0.stack, $0.shortage) = (stack, nil) }
        return true
    }

    /// Gives the node its place in a cluster, durably, and starts it. The same place a second time is no error.
    func join(_ place: NodeIdentity.Place) async throws(JoinError) {
        let begun: Result<NodeIdentity?, JoinError> = state.withLock { state in
            if let old = state.identity.place {
                return old.cluster == place.cluster && old.node == place.node ? .success(nil) : .failure(.alreadyMember(old))
            }
            guard !state.isForming else { return .failure(.busy) }
            state.isForming = true
            var identity = state.identity
            identity.place = place
            return .success(identity)
        }
        guard let identity = try begun.get() else { return }
        do throws(NodeError) {
            try identity.save(in: configuration.data)
            state.withLock { $0.identity = identity }
            try await run(place)
        } catch {
            state.withLock { $0.isForming = false }
            if error.shortage == nil { failed(error) }
            throw .failed(error)
        }
        state.withLock { $0.isForming = false }
        logger.notice("joined", metadata: ["cluster": "\(place.cluster)", "member": "#\(place.node.rawValue)"])
        serviceManager.show(statusLine)
    }

    /// Opens the audit file again, and checks the certificate files and the encryption. Does not wait.
    func reload() {
        serviceManager.reloading()
        certificates.reload()
        encryption.start()
        audit.reopen { [logger, serviceManager] error in
            defer { serviceManager.reloaded() }
            guard let error else { return logger.notice("the audit file was opened again") }
            logger.error("the audit file cannot be opened again: lines go into the old one", metadata: ["error": "\(error)"])
        }
    }

    /// Stops in order: nobody is served any more, what was decided is on the disk.
    func stop() async {
        encryption.stop()
        await metrics.stop()
        monitor.stop()
        await administration.withLock { $0.take() }?.stop()
        let opening = state.withLock { $0.opening.take() }
        opening?.cancel()
        await opening?.value
        await stack?.stop()
        audit.flush()
    }
}
