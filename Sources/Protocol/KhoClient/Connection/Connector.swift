import Core
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import Transport
import Wire

/// Keeps one connection to one of the endpoints, and makes another when it is lost. Any number of tasks may wait for it.
final class Connector: Sendable {
    private enum Phase {
        case idle
        case connecting([UInt64: CheckedContinuation<Result<Connection, KhoError>, Never>])
        case ready(Connection)
        case closed
    }

    private struct State {
        var phase = Phase.idle
        var choice: NodeChoice
        /// The newest connection, until its successor is dialled.
        var last: Connection?
        /// The name of the newest connection's node.
        var node: String = ""
        /// Whether other nodes are being tried because the one in use is silent.
        var isSearching = false
        var nextWaiter: UInt64 = 0
        /// Why the last round has failed, while another one waits for a lookup.
        var lastFailure: KhoError?
        /// The hosts whose slow or failed lookups are logged.
        var troubledHosts: Set<String> = []
        /// Reloads the certificate files until the connector is closed.
        var watch: Task<Void, any Error>?
    }

    let dialling: Dialling
    let identity: ClientIdentity
    /// See `KhoClient.onFirstLowSpace`.
    let lowSpaceAction: Mutex<(@Sendable () -> Void)?> = Mutex(nil)
    /// See `KhoClient.onChangeOfNode`.
    let changeAction: Mutex<(@Sendable (String) -> Void)?> = Mutex(nil)
    private let state: Mutex<State>

    init(dialling: Dialling, identity: ClientIdentity) {
        self.dialling = dialling
        self.identity = identity
        state = Mutex(State(choice: NodeChoice(dialling.endpoints)))
        let watch = Task<Void, any Error> { [weak self] in
            while true {
                try await Task.sleep(for: .seconds(ClientIdentity.reloadSeconds))
                guard let self else { return }
                self.identity.reload()
                self.logLookups()
                await self.replaceOutdatedConnection()
                Task { await self.returnToPreferredNode(at: .now()) }
            }
        }
        state.withLock { $0.watch = watch }
    }

    /// A connector like this one whose connections are on this loop.
    func bound(to loop: any EventLoop) -> Connector {
        var dialling = dialling
        dialling.loop = loop
        return Connector(dialling: dialling, identity: identity)
    }

    /// The connection, made if there is none: every endpoint is tried once. Throws `unreachable` when none answers, `timedOut` at the
    /// deadline, `node` if a node says that this client is not welcome.
    func connection(by deadline: MonotonicTime) async throws(KhoError) -> Connection {
        if let ready = state.withLock({ state -> Connection? in if case let .ready(connection) = state.phase { connection } else { nil } }),
            ready.isUsable
        {
            return ready
        }
        let waiter = state.withLock { exchange(&$0.nextWaiter, with: $0.nextWaiter + 1) }
        return try await withTaskCancellationHandler {
            await wait(as: waiter, by: deadline)
        } onCancel: {
            fail(waiter, with: .cancelled)
        }.get()
    }

    private func wait(as waiter: UInt64, by deadline: MonotonicTime) async -> Result<Connection, KhoError> {
        await withCheckedContinuation { (continuation: CheckedContinuation<Result<Connection, KhoError>, Never>) in
            enum Step { case done(Result<Connection, KhoError>), dial, wait }
            let step = state.withLock { state -> Step in
                if case let .ready(connection) = state.phase, !connection.isUsable { state.phase = .idle }
                if Task.isCancelled { return .done(.failure(.cancelled)) }
                switch state.phase {
                case let .ready(connection): return .done(.success(connection))
                case .closed: return .done(.failure(.closed))
                case var .connecting(waiters):
                    waiters[waiter] = continuation
                    state.phase = .connecting(waiters)
                    return .wait
                case .idle:
                    state.phase = .connecting([waiter: continuation])
                    return .dial
                }
            }
            switch step {
            case let .done(result): continuation.resume(returning: result)
            case .wait: expire(waiter, at: deadline)
            case .dial:
                expire(waiter, at: deadline)
                Task { await self.tryEveryEndpoint(by: deadline) }
            }
        }
    }

    /// The connection is lost, or its node cannot do what was asked: the next request goes to the next endpoint. What is under way on it is
    /// still answered.
    func leave(_ connection: Connection) {
        let isCurrent = state.withLock { state -> Bool in
            guard case let .ready(current) = state.phase, current === connection else { return false }
            state.phase = .idle
            return true
        }
        if isCurrent { connection.retire() }
    }

    /// Whether the certificate files in use are others than those that the connection was made with.
    func isOutdated(_ connection: Connection) -> Bool { connection.tls !== identity.context.current }

    /// Connects again with new certificate files. The old connection stays if that fails: the node may not trust them yet.
    func replaceOutdatedConnection() async {
        guard let old = current, isOutdated(old), case let .success(new)? = await dial([old.endpoint]).reached?.result else { return }
        if replace(old, by: new) { old.retire() } else { new.close() }
    }

    /// Every few minutes, tries the endpoints that were given before the one in use.
    func returnToPreferredNode(at now: MonotonicTime) async {
        guard mayMove, let old = current else { return }
        await move(from: old, toOneOf: state.withLock { $0.choice.takePreferred(to: old.endpoint, at: now) })
    }

    /// Administrators ask a particular node.
    private var mayMove: Bool { dialling.port == .client && state.withLock { $0.choice.endpoints.count > 1 } }

    private var current: Connection? {
        guard case let .ready(connection) = state.withLock({ $0.phase }), connection.isUsable else { return nil }
        return connection
    }

    /// Goes to the first of these nodes that is of the same cluster and well: an old site may not be fenced yet.
    ///
    /// - Parameter ifSilent: only if the node in use has still not answered. Its requests are then repeated.
    private func move(from old: Connection, toOneOf endpoints: [Endpoint]? = nil, ifSilent: Bool = false) async {
        if ifSilent, state.withLock({ exchange(&$0.isSearching, with: true) }) { return }
        defer { if ifSilent { state.withLock { $0.isSearching = false } } }
        func isWanted() -> Bool { current === old && (!ifSilent || old.liveness.isSilent.load(ordering: .relaxed)) }
        var others = (endpoints ?? state.withLock { $0.choice.order(at: .now()) }).filter { $0 != old.endpoint }
        while !others.isEmpty, isWanted(), let (endpoint, result) = await dial(others).reached {
            others.removeAll { $0 == endpoint }
            guard case let .success(new) = result else { continue }
            guard new.welcome.clusterID == old.welcome.clusterID, !new.welcome.isImpaired, isWanted(), replace(old, by: new) else {
                new.close()
                continue
            }
            state.withLock { state in
                if endpoints == nil { state.choice.failed(old.endpoint, at: .now()) }
                if ifSilent { state.choice.leftSilentNode(at: .now()) }
            }
            return ifSilent ? old.close() : old.retire()
        }
    }

    private func replace(_ old: Connection, by new: Connection) -> Bool {
        let isReplaced = state.withLock { state in
            guard case let .ready(current) = state.phase, current === old else { return false }
            state.phase = .ready(new)
            state.last = new
            return true
        }
        if isReplaced { adopt(new) }
        return isReplaced
    }

    /// Takes note of what the connection in use has said.
    private func adopt(_ connection: Connection) {
        let welcome = connection.welcome
        dialling.learnt.note(welcome, learnsNodes: dialling.settings.learnsNodes)
        let before = state.withLock { state in
            state.choice.learn(dialling.learnt.endpoints)
            return exchange(&state.node, with: welcome.node)
        }
        guard !before.isEmpty, before != welcome.node else { return }
        changeAction.withLock { $0 }?("changed from node \(before) to \(welcome.node) at \(connection.endpoint)")
    }

    /// A sentence for each name whose lookup is slow or has failed.
    var lookupTroubles: [(host: String, text: String)] {
        Set(state.withLock { $0.choice.endpoints }.map(\.host)).sorted().compactMap { host in dialling.names.trouble(of: host).map { (host, $0) } }
    }

    /// Logs the first of each series of slow or failed lookups.
    private func logLookups() {
        let troubles = lookupTroubles
        let logged = state.withLock { exchange(&$0.troubledHosts, with: Set(troubles.map(\.host))) }
        for (host, text) in troubles where !logged.contains(host) { changeAction.withLock { $0 }?(text) }
    }

    /// The name of the node that is in use, or was last; empty before the first connection.
    var node: String { state.withLock { $0.node } }

    private func dial(_ endpoints: [Endpoint], within limit: Duration? = nil) async -> Connection.Dialled {
        var dialling = dialling
        if let limit { dialling.settings.connectTimeout = min(dialling.settings.connectTimeout, limit) }
        let watched = Liveness(
            overdueMilliseconds: { [weak self] in self?.state.withLock { $0.choice.overdueMilliseconds(at: .now()) } ?? .max },
            fellSilent: { [weak self] in
                guard let self, let old = current else { return }
                Task { await self.move(from: old, ifSilent: true) }
            })
        let liveness = mayMove || dialling.settings.learnsNodes ? watched : Liveness()
        let dialled = await Connection.dial(endpoints, dialling, identity.context, liveness: liveness)
        logLookups()
        state.withLock { state in
            for loser in dialled.losers { state.choice.failed(loser.endpoint, at: .now()) }
            guard let (winner, result) = dialled.reached else { return }
            for endpoint in (try? result.get()) == nil ? [winner] : dialled.overtaken { state.choice.failed(endpoint, at: .now()) }
        }
        return dialled
    }

    /// There is no connection that takes requests.
    var isWithoutConnection: Bool {
        state.withLock { if case let .ready(connection) = $0.phase { !connection.isUsable } else { true } }
    }

    /// Whether another endpoint is worth a try.
    func mayLeave(_ connection: Connection) -> Bool {
        state.withLock { $0.choice.mayLeave(connection.endpoint, opened: connection.opened, at: .now()) }
    }

    func close() {
        let phase = state.withLock { state -> Phase in
            let phase = state.phase
            state.phase = .closed
            state.watch?.cancel()
            return phase
        }
        switch phase {
        case let .ready(connection): connection.close()
        case let .connecting(waiters): for waiter in waiters.values { waiter.resume(returning: .failure(.closed)) }
        case .idle, .closed: break
        }
    }

    private func expire(_ waiter: UInt64, at deadline: MonotonicTime) {
        let left = deadline.nanoseconds(since: .now())
        MultiThreadedEventLoopGroup.singleton.any().scheduleTask(in: .nanoseconds(Int64(clamping: left))) { [self] in
            logLookups()
            let lookups = dialling.endpoints.map { dialling.names.trouble(of: $0.host) }
            let reasons = zip(dialling.endpoints, lookups).map { "\($0): \($1 ?? "no answer")" }
            let late: KhoError = lookups.allSatisfy { $0 == nil } ? .timedOut : .unreachable(reasons)
            fail(waiter, with: state.withLock { $0.lastFailure } ?? late)
        }
    }

    private func fail(_ waiter: UInt64, with error: KhoError) {
        let found = state.withLock { state -> CheckedContinuation<Result<Connection, KhoError>, Never>? in
            guard case var .connecting(waiters) = state.phase else { return nil }
            defer { state.phase = .connecting(waiters) }
            return waiters.removeValue(forKey: waiter)
        }
        found?.resume(returning: .failure(error))
    }

    private func tryEveryEndpoint(by deadline: MonotonicTime) async {
        state.withLock { $0.choice.learn(dialling.learnt.endpoints) }
        let mayMove = mayMove
        var passes = state.withLock { state -> [(endpoints: [Endpoint], cluster: ClusterID?)] in
            let now = MonotonicTime.now()
            let last = state.last.take()
            if let last { state.choice.failed(last.endpoint, at: now) }
            let choice = state.choice
            let order = choice.order(at: now)
            // A connector that has never connected follows the client's others: an old site may not be fenced yet.
            guard mayMove, last != nil || state.node.isEmpty, let cluster = dialling.learnt.cluster else { return [(order, nil)] }
            // Nodes of the same cluster come first, unless they have failed. One that sent the client away still works.
            let wasSentAway = last?.liveness.wasSentAway.load(ordering: .relaxed) ?? false
            return [(order.filter { wasSentAway || !choice.hasFailed($0, at: now) }, cluster), (order, nil)]
        }
        var round = FailedRound()
        identity.reload()
        let tls = identity.context.current
        while let pass = passes.first {
            let open = pass.endpoints.filter { !round.hasTried($0) }
            guard !open.isEmpty else {
                passes.removeFirst()
                continue
            }
            let isLast = open.count == 1 && passes.last?.endpoints.allSatisfy { $0 == open[0] || round.hasTried($0) } == true
            // The other endpoints keep half of the time.
            let half = max(Duration.nanoseconds(deadline.nanoseconds(since: .now()) / 2), .seconds(1))
            let dialled = await dial(open, within: isLast ? nil : half)
            round.add(dialled)
            guard case let .success(connection)? = dialled.reached?.result else { continue }
            if let cluster = pass.cluster, connection.welcome.clusterID != cluster {
                connection.close()
                passes[0].endpoints.removeAll { $0 == connection.endpoint }
                continue
            }
            adopt(connection)
            publish(.success(connection))
            if self.mayMove, connection.welcome.isImpaired { await move(from: connection) }
            return
        }
        let error = round.error(on: dialling.port, fault: identity.fault)
        if case .node = error {
            // The successor of a refused certificate may have been copied meanwhile, and a call may have begun to wait since.
            identity.reload()
            if identity.context.current !== tls { return await tryEveryEndpoint(by: deadline) }
        } else if round.awaitsLookup, .now() < deadline, case .connecting = state.withLock({ $0.phase }) {
            state.withLock { $0.lastFailure = error }
            return await tryEveryEndpoint(by: deadline)
        }
        publish(.failure(error))
    }

    private func publish(_ result: Result<Connection, KhoError>) {
        let waiters = state.withLock { state -> [CheckedContinuation<Result<Connection, KhoError>, Never>]? in
            guard case let .connecting(waiters) = state.phase else { return nil }
            (state.last, state.lastFailure) = (try? result.get(), nil)
            if case let .success(connection) = result { state.phase = .ready(connection) } else { state.phase = .idle }
            return Array(waiters.values)
        }
        // Closed in the meantime.
        if waiters == nil, case let .success(connection) = result { connection.close() }
        for waiter in waiters ?? [] { waiter.resume(returning: result) }
    }
}
