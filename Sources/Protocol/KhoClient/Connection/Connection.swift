import Core
import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import Transport
import Wire

/// Why an endpoint could not be connected, or a connection ended.
struct DialError: Error {
    let text: String
    /// What the node said, if it said something.
    let error: WireError?
    /// Whether the node has refused this client's certificate in the TLS handshake.
    var refusesCertificate: Bool = false

    /// The TLS alerts that say so.
    static let certificateAlerts: [String] = [
        "ALERT_CERTIFICATE_", "ALERT_BAD_CERTIFICATE", "ALERT_UNSUPPORTED_CERTIFICATE", "ALERT_UNKNOWN_CA", "ALERT_DECRYPT_ERROR",
    ]

    /// A library's error in a few words.
    static func text(of error: any Error) -> String {
        switch error {
        case let error as IOError: return String(cString: strerror(error.errnoCode))
        default: return tlsText("\(error)")
        }
    }

    /// The TLS library's reason without the place in its source. What happens to people most is said in words.
    private static func tlsText(_ text: String) -> String {
        if text.contains("ALERT_UNKNOWN_CA") { return "the node does not trust this certificate: another authority issued it" }
        if text.contains("CERTIFICATE_VERIFY_FAILED") { return "the node's certificate was not issued by the authority that is trusted here" }
        guard let start = text.firstRange(of: "OPENSSL_internal:")?.upperBound else {
            return text.hasPrefix("handshakeFailed") ? "the node closed the connection during the TLS handshake" : text
        }
        return "TLS: " + text[start...].prefix { $0 != " " && $0 != "]" }
    }

    init(_ text: String) {
        self.text = text
        error = nil
    }

    init(_ error: WireError) {
        text = error.description
        self.error = error
    }
}

/// A connection that was greeted and bound, for use from any thread.
final class Connection: Sendable {
    let endpoint: Endpoint
    let welcome: Welcome
    /// Stands for the principal in requests.
    let handle: UInt32
    let principal: String
    /// What it was made with.
    let tls: NIOSSLContext
    let liveness: Liveness
    let opened: MonotonicTime = .now()
    private let mailbox: Mailbox
    private let handler: NIOLoopBound<ConnectionHandler>
    private let nextID = Atomic<UInt64>(1)

    private init(endpoint: Endpoint, greeting: Greeting, mailbox: Mailbox, tls: NIOSSLContext, liveness: Liveness) {
        self.liveness = liveness
        self.tls = tls
        self.endpoint = endpoint
        welcome = greeting.welcome
        handle = greeting.bound.handle
        principal = greeting.bound.principal
        handler = greeting.handler
        self.mailbox = mailbox
    }

    /// It takes requests. May have ended by the time one arrives.
    var isUsable: Bool { mailbox.takesRequests }

    /// How a `dial` has ended.
    struct Dialled {
        /// The endpoint whose TLS handshake was complete first, and what came of that; nil if none was.
        var reached: (endpoint: Endpoint, result: Result<Connection, DialError>)?
        /// Those that have failed before that.
        var losers: [(endpoint: Endpoint, reason: String)] = []
        var overtaken: [Endpoint]
        /// Whether a lookup is still open, or the addresses of an earlier one have led to another cluster.
        var awaitsLookup: Bool
    }

    /// Connects to the endpoint that answers first: TCP, TLS with both certificates, HELLO, BIND. Each address has the
    /// settings' `connectTimeout`.
    static func dial(
        _ endpoints: [Endpoint], _ dialling: Dialling, _ tls: RenewableContext, liveness: Liveness = Liveness()
    ) async -> Dialled {
        let outcome = await withCheckedContinuation { waiter in
            ConnectionRace<Candidate>.run(
                endpoints, names: dialling.names, on: dialling.loop ?? MultiThreadedEventLoopGroup.singleton.next(),
                timeout: .milliseconds(Int64(clamping: dialling.settings.connectTimeout.milliseconds)), awaitsTLS: true,
                prepare: { try Candidate($0, to: $1.host, dialling, tls, liveness) }, done: { waiter.resume(returning: $0) })
        }
        var dialled = Dialled(overtaken: outcome.overtaken, awaitsLookup: outcome.hasOpenLookup)
        for (endpoint, reason, ended) in outcome.losers {
            var reason = reason
            do { _ = try await ended?.greeting.get() } catch { reason = (error as? DialError)?.text ?? reason }
            dialled.losers.append((endpoint, reason))
        }
        guard let winner = outcome.winner else { return dialled }
        let (endpoint, candidate) = (winner.endpoint, winner.prepared)
        do {
            let connection = Connection(
                endpoint: endpoint, greeting: try await candidate.greeting.get(), mailbox: candidate.mailbox, tls: candidate.tls,
                liveness: liveness)
            let cluster = connection.welcome.clusterID
            let isMisled = (winner.cluster ?? cluster) != cluster
            dialling.names.note(endpoint.host, leadsTo: isMisled ? nil : cluster)
            if isMisled { connection.close() }
            dialled.awaitsLookup = dialled.awaitsLookup || isMisled
            dialled.reached = (endpoint, isMisled ? .failure(DialError("the name's last address now belongs to another cluster")) : .success(connection))
        } catch {
            dialled.reached = (endpoint, .failure(error as? DialError ?? DialError(DialError.text(of: error))))
        }
        return dialled
    }

    /// The channel to one address. What becomes of the other addresses' channels must not touch it.
    private struct Candidate: Sendable {
        let mailbox: Mailbox = Mailbox()
        let greeting: EventLoopFuture<Greeting>
        let tls: NIOSSLContext

        init(_ channel: any Channel, to host: String, _ dialling: Dialling, _ renewable: RenewableContext, _ liveness: Liveness) throws {
            // A firewall forgets an idle connection, and tells neither end.
            try channel.syncOptions?.setOption(ChannelOptions.socketOption(.so_keepalive), value: 1)
            try channel.syncOptions?.setOption(ChannelOptions.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 60)
            let (context, trust) = renewable.begin()
            // An address is no name for SNI. The library then compares the certificate with the address connected to.
            let secure = try NIOSSLClientHandler(context: context, serverHostname: HostNames.isAddress(host) ? nil : host)
            let ready = channel.eventLoop.makePromise(of: Greeting.self)
            let handler = ConnectionHandler(host: host, dialling: dialling, mailbox: mailbox, liveness: liveness, ready: ready)
            do { try channel.pipeline.syncOperations.addHandlers([secure, handler]) } catch {
                ready.fail(error)
                throw error
            }
            trust.watch(channel)
            (greeting, tls) = (ready.futureResult, context)
        }
    }

    /// Sends a request and waits for its answer. Cancelling the task sends CANCEL.
    ///
    /// - Parameter caller: whose handle takes the place of the body's first four bytes; nil if it is there already.
    func send(_ opcode: Opcode, body: [UInt8], for caller: CallerToken? = nil, deadline: MonotonicTime) async -> Outcome {
        let id = takeID()
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let request = Outgoing(
                    id: id, opcode: opcode, body: body, deadline: deadline, receiver: .once { continuation.resume(returning: $0) },
                    caller: caller)
                if !post(.request(request)) { continuation.resume(returning: .lost(wasSent: false)) }
                // A task that was cancelled before has sent its CANCEL ahead of the request.
                if Task.isCancelled { post(.cancel(id: id)) }
            }
        } onCancel: {
            post(.cancel(id: id))
        }
    }

    /// Begins a scan; its batches come through the queue.
    func scan(
        body: [UInt8], flags: UInt16 = 0, for caller: CallerToken? = nil, credit: Int, deadline: MonotonicTime
    ) -> (id: UInt64, queue: BatchQueue) {
        let id = takeID()
        let queue = BatchQueue()
        let request = Outgoing(
            id: id, opcode: .scan, body: body, deadline: deadline, receiver: .batches(queue, credit: credit), caller: caller,
            flags: flags)
        if !post(.request(request)) { queue.push(.end(.lost(wasSent: false))) }
        return (id, queue)
    }

    func grant(_ id: UInt64, batches: UInt16, deadline: MonotonicTime) { post(.credit(id: id, batches: batches, deadline: deadline)) }
    func cancel(_ id: UInt64) { post(.cancel(id: id)) }
    /// Takes no new requests, and closes when those under way are answered.
    func retire() { post(.retire) }
    func close() { post(.close) }

    private func takeID() -> UInt64 { nextID.wrappingAdd(1, ordering: .relaxed).oldValue }

    /// False if the connection has ended.
    @discardableResult
    private func post(_ order: Order) -> Bool {
        switch mailbox.post(order) {
        case .closed: return false
        case .waiting: return true
        case .schedule:
            handler.eventLoop.execute { [handler] in handler.value.emptyMailbox() }
            return true
        }
    }
}
