import CKhoPlatform
import Core
import NIOCore
import NIOHTTP1
import NIOPosix
import NodeFiles
import ServerSockets
import Synchronization

/// The port for metrics and probes: plain HTTP, for whoever reaches it. It has a thread of its own, so it also answers
/// while other threads of the node hang.
final class MetricsServer: Sendable {
    private struct Open {
        let group: MultiThreadedEventLoopGroup
        let listener: any Channel
    }

    private let open = Mutex<Open?>(nil)

    /// Listens on the configured address, or else on loopback at the administration port plus one. A port in use is an
    /// error only if it was configured.
    func start(_ runtime: NodeRuntime) async throws(NodeError) {
        let configuration = runtime.configuration
        guard let address = configuration.metricsAddress else {
            return runtime.logger.warning("no metrics: set [listen] metrics, since another service has the usual port")
        }
        do throws(NodeError) {
            try await listen(at: address, MetricsSource(runtime: runtime))
        } catch {
            guard configuration.listen.metrics == nil else { throw error }
            runtime.logger.warning("no metrics: set [listen] metrics to a free port", metadata: ["error": "\(error)"])
        }
    }

    func listen(at address: String, _ source: MetricsSource) async throws(NodeError) {
        guard let endpoint = Endpoint(address) else {
            throw .listen(service: "metrics", address: address, reason: "not host:port")
        }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        group.next().execute { kho_name_thread("kho-metrics") }
        let limit = ConnectionLimit(Limits.metricsConnections)
        do {
            let listener = try await ServerBootstrap(group: group)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .serverChannelInitializer { limit.watch($0) }
                // Some probes end their half of the connection after the request.
                .childChannelOption(.allowRemoteHalfClosure, value: true)
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture { try Self.initialise(channel, source) }
                }
                .bind(host: endpoint.host, port: endpoint.port).get()
            open.withLock { $0 = Open(group: group, listener: listener) }
        } catch {
            try? await group.shutdownGracefully()
            throw .listen(service: "metrics", address: address, reason: "\(error)")
        }
    }

    private static func initialise(_ channel: any Channel, _ source: MetricsSource) throws {
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandlers([
            RequestSizeLimit(), HTTPResponseEncoder(),
            ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes)),
        ])
        try pipeline.addHandler(MetricsConnection(answer: source.answer))
    }

    /// Listens no longer, and ends its connections.
    func stop() async {
        guard let open = open.withLock({ $0.take() }) else { return }
        try? await open.listener.close()
        try? await open.group.shutdownGracefully()
    }
}
