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

    /// A library's error in a few words.
    static func text(of error: any Error) -> String {
        switch error {
        case let error as IOError: return String(cString: strerror(error.errnoCode))
        case ChannelError.connectTimeout: return "connection timed out"
        case let error as NIOConnectionError:
            guard let first = error.connectionErrors.first else { return "no such host" }
            return text(of: first.error)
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

    /// Connects: TCP, TLS with both certificates, HELLO, BIND. Ends within the settings' `connectTimeout`.
    ///
    /// - Parameter resolver: finds a name's addresses; nil for the system's.
    static func dial(
        _ endpoint: Endpoint, _ dialling: Dialling, _ tls: RenewableContext, resolver: (any Resolver & Sendable)? = nil,
        liveness: Liveness = Liveness()
    ) async throws(DialError) -> Connection {
        // An address is no name for SNI, and the library then compares the certificate with the address connected to; nor does it need
        // the resolver, whose threads may be busy.
        let address = try? SocketAddress(ipAddress: endpoint.host, port: endpoint.port)
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .resolver(resolver)
            .connectTimeout(.milliseconds(Int64(clamping: dialling.settings.connectTimeout.milliseconds)))
            .channelOption(ChannelOptions.tcpOption(.tcp_nodelay), value: 1)
            // A firewall forgets an idle connection, and tells neither end.
            .channelOption(ChannelOptions.socketOption(.so_keepalive), value: 1)
            .channelOption(ChannelOptions.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 60)
        let prepare: @Sendable (any Channel) -> EventLoopFuture<Candidate> = { channel in
            channel.eventLoop.makeCompletedFuture {
                let (context, trust) = tls.begin()
                let secure = try NIOSSLClientHandler(context: context, serverHostname: address == nil ? endpoint.host : nil)
                let mailbox = Mailbox()
                let ready = channel.eventLoop.makePromise(of: Greeting.self)
                let handler = ConnectionHandler(host: endpoint.host, dialling: dialling, mailbox: mailbox, liveness: liveness, ready: ready)
                do { try channel.pipeline.syncOperations.addHandlers([secure, handler]) } catch {
                    ready.fail(error)
                    throw error
                }
                trust.watch(channel)
                return Candidate(mailbox: mailbox, greeting: ready.futureResult, tls: context)
            }
        }
        do {
            let candidate: Candidate
            if let address {
                candidate = try await bootstrap.connect(to: address, channelInitializer: prepare)
            } else {
                candidate = try await bootstrap.connect(
                    host: endpoint.host, port: endpoint.port, channelInitializer: prepare)
            }
            return Connection(
                endpoint: endpoint, greeting: try await candidate.greeting.get(), mailbox: candidate.mailbox, tls: candidate.tls,
                liveness: liveness)
        } catch {
            throw error as? DialError ?? DialError(DialError.text(of: error))
        }
    }

    /// The channel to one address. A name with several has several of them, tried at once or one after the other
    /// (RFC 8305): the first that connects is taken, and what becomes of the others must not touch it.
    private struct Candidate: Sendable {
        let mailbox: Mailbox
        let greeting: EventLoopFuture<Greeting>
        let tls: NIOSSLContext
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
