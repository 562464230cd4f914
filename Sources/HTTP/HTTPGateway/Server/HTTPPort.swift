import Core
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import ServerSockets
import Synchronization
import Transport

/// The timeouts of connections and requests.
package struct HTTPTimeouts: Sendable, Equatable {
    /// The time for a request to come.
    package var requestMilliseconds = Limits.webRequestSeconds * 1_000
    /// The wait for the next request of a connection.
    package var idleMilliseconds = Limits.webIdleSeconds * 1_000
    /// The time for a reader to take something of its answer.
    package var stallMilliseconds = Limits.webStallSeconds * 1_000
    /// The time for a page to be found.
    package var pageMilliseconds = Limits.webRequestSeconds * 1_000
    /// The time from the last change of a dataset, until its files have a tag: `FileTag`.
    package var restMilliseconds = Limits.webRestSeconds * 1_000
    /// The time for a caller that has the last answer of its connection to end it.
    package var closingMilliseconds = 2_000

    package init() {}

    /// Sets the timeouts to one value, for tests.
    package init(milliseconds: Int) {
        requestMilliseconds = milliseconds
        idleMilliseconds = milliseconds
        stallMilliseconds = milliseconds
        pageMilliseconds = milliseconds
        restMilliseconds = milliseconds
        closingMilliseconds = milliseconds
    }

    var tickMilliseconds: Int64 { Int64(max(20, min(requestMilliseconds, stallMilliseconds) / 10)) }
}

/// Bytes that are held for callers: bodies that are coming, and answers that wait for their readers.
final class BodyBytes: Sendable {
    private let most: Int
    private let bytes = Atomic<Int>(0)

    init(most: Int) { self.most = most }

    /// Counts the bytes. Returns false and counts nothing if they exceed the budget.
    func add(_ count: Int) -> Bool {
        if bytes.wrappingAdd(count, ordering: .relaxed).newValue <= most { return true }
        remove(count)
        return false
    }

    func remove(_ count: Int) { bytes.wrappingSubtract(count, ordering: .relaxed) }
}

/// What the connections of a port have in common.
final class PortSettings: Sendable {
    let timeouts: HTTPTimeouts
    let bodies: BodyBytes
    private let stops = Atomic(false)

    init(timeouts: HTTPTimeouts, bodyBytes: Int) {
        self.timeouts = timeouts
        bodies = BodyBytes(most: bodyBytes)
    }

    /// Whether the port is stopping: each connection ends with its next answer.
    var isStopping: Bool { stops.load(ordering: .relaxed) }
    func stop() { stops.store(true, ordering: .relaxed) }
}

/// A port that serves HTTP/1.1.
package final class HTTPPort: Sendable {
    private let tls: Renewable<TLSAcceptor>?
    private let responder: any Responder
    private let settings: PortSettings
    private let limit = ConnectionLimit(Limits.webConnections)
    private let listener = Mutex<(any Channel)?>(nil)
    /// The connections that are open, to be told when the port stops.
    private let connections = Mutex<[ObjectIdentifier: any Channel]>([:])

    /// - Parameters:
    ///   - tls: nil for plain HTTP.
    ///   - bodyBytes: of bodies and answers that are held for all connections.
    package init(
        tls: Renewable<TLSAcceptor>?, timeouts: HTTPTimeouts = HTTPTimeouts(),
        bodyBytes: Int = Limits.webBodyBytesInAll,
        responder: any Responder
    ) {
        self.tls = tls
        self.responder = responder
        settings = PortSettings(timeouts: timeouts, bodyBytes: bodyBytes)
    }

    /// Listens, and returns the port, which is the system's choice if 0 was asked for.
    package func start(_ address: Endpoint) async throws -> Int {
        // Swift 6.3's runtime can crash when two threads are the first to use the decoder's generic class at once.
        _ = Self.decoder()
        let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.backlog, value: 1_024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { [limit] in limit.watch($0) }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            // A caller that has gone wants no answer.
            .childChannelOption(.allowRemoteHalfClosure, value: false)
            .childChannelInitializer { [self] channel in initialise(channel) }
            .bind(host: address.host, port: address.port).get()
        listener.withLock { $0 = channel }
        return channel.localAddress?.port ?? address.port
    }

    private func initialise(_ channel: any Channel) -> EventLoopFuture<Void> {
        let name = ObjectIdentifier(channel)
        connections.withLock { $0[name] = channel }
        channel.closeFuture.whenComplete { [self] _ in connections.withLock { $0[name] = nil } }
        return channel.eventLoop.makeCompletedFuture {
            let pipeline = channel.pipeline.syncOperations
            let begun = tls?.begin()
            try IdleMemory.add(to: channel, tls: try begun?.context.context())
            begun?.trust.watch(channel, endsWithCertificate: true)
            let decoder = Self.decoder()
            try pipeline.addHandler(decoder)
            try pipeline.addHandler(
                HTTPConnection(responder: responder, settings: settings, decoder: pipeline.context(handler: decoder)))
        }
    }

    @inline(never)
    private static func decoder() -> ByteToMessageHandler<HTTPRequestDecoder> {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = Limits.webHeaderBytes
        limits.maxHeaderListSize = Limits.webHeaderBytes
        return ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes, limitConfiguration: limits))
    }

    /// Takes no new connections, and waits until the requests in flight are answered.
    package func stop() async {
        settings.stop()
        try? await listener.withLock { $0.take() }?.close()
        let open = connections.withLock { Array($0.values) }
        for channel in open { channel.pipeline.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent()) }
        for channel in open { try? await channel.closeFuture.get() }
    }
}
