import Core
import NIOCore
import NIOPosix
import NodeFiles
import QueryService
import ServerSockets
import Synchronization
import Transport
import Wire

/// The administrators' port: KHO/1's framing with the administration's opcodes, for certificates of the role `administrator`.
package final class AdminServer: Sendable {
    let service: AdminService
    private let group: any EventLoopGroup
    private let listener = Mutex<(any Channel)?>(nil)
    private let connections = Connections()

    /// Administrators are few, and their connections are among the descriptors that the node keeps for itself.
    private let limit = ConnectionLimit(64)

    /// What the connections' times are measured by.
    struct Clocks: Sendable {
        /// By which a connection is slow.
        var monotonic: @Sendable () -> MonotonicTime = { MonotonicTime.now() }
        /// Milliseconds since 1970, by which certificates end.
        var wall: @Sendable () -> Int64 = { WallClock.now() }
    }

    private let clocks: Clocks

    /// Creates the port of a node. Its connections run on `group`.
    package convenience init(_ runtime: any AdministeredNode, group: any EventLoopGroup) {
        self.init(service: AdminService(runtime: runtime), group: group)
    }

    init(service: AdminService, group: any EventLoopGroup, clocks: Clocks = Clocks()) {
        self.service = service
        self.group = group
        self.clocks = clocks
    }

    /// Listens on `address`, given as `host:port`, for certificates of the named cluster.
    package func start(address: String, identity: RenewableIdentity, clusterName: String) async throws(NodeError) {
        guard let listen = Endpoint(address) else { throw .listen(service: "administration", address: address, reason: "not host:port") }
        let tls: Renewable<TLSAcceptor>
        do throws(TransportError) {
            tls = try identity.context { identity throws(TransportError) in try identity.acceptor(protocols: [QueryProtocol.name]) }
        } catch { throw .transport(error) }
        do {
            let channel = try await ServerBootstrap(group: group)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .serverChannelInitializer { [limit] in limit.watch($0) }
                .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
                .childChannelOption(.writeBufferWaterMark, value: .init(low: Limits.outgoingBytesPerConnection / 4, high: Limits.outgoingBytesPerConnection))
                .childChannelInitializer { [service, clocks, connections] channel in
                    channel.eventLoop.makeCompletedFuture {
                        let (acceptor, trust) = tls.begin()
                        try IdleMemory.add(to: channel, tls: try acceptor.context())
                        let connection = AdminConnection(service: service, clusterName: clusterName, clocks: clocks, trust: trust)
                        try channel.pipeline.syncOperations.addHandler(connection)
                        connections.add(channel)
                    }
                }
                .bind(host: listen.host, port: listen.port).get()
            listener.withLock { $0 = channel }
        } catch { throw .listen(service: "administration", address: address, reason: "\(error)") }
    }

    /// Listens no longer, and returns when what is under way was answered, or after so many milliseconds.
    package func stop(withinMilliseconds limit: Int = Limits.stopMilliseconds) async {
        try? await listener.withLock { $0.take() }?.close()
        let end = MonotonicTime.now().adding(milliseconds: UInt64(limit))
        for channel in connections.all { Self.drain(channel) }
        while !connections.all.isEmpty, MonotonicTime.now() < end { try? await Task.sleep(for: .milliseconds(5)) }
        for channel in connections.all { channel.close(promise: nil) }
    }

    private static func drain(_ channel: any Channel) {
        channel.eventLoop.execute {
            let pipeline = channel.pipeline.syncOperations
            guard let context = try? pipeline.context(handlerType: AdminConnection.self) else { return }
            (context.handler as? AdminConnection)?.drain(context)
        }
    }

    /// The connections that are open.
    private final class Connections: Sendable {
        private let open = Mutex<[ObjectIdentifier: any Channel]>([:])

        var all: [any Channel] { open.withLock { Array($0.values) } }

        func add(_ channel: any Channel) {
            let id = ObjectIdentifier(channel)
            open.withLock { $0[id] = channel }
            channel.closeFuture.whenComplete { [self] _ in open.withLock { $0[id] = nil } }
        }
    }
}
