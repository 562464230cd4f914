import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS

extension TLSIdentity {
    /// Checks that the authority has issued the certificate, for servers and for clients, as a node needs it: by a
    /// handshake with itself, which makes the checks that other nodes will make. Blocks for some milliseconds; not for
    /// event loops.
    package func checkAuthority() throws(TransportError) {
        let (server, client) = (try serverContext(protocols: []), try clientContext(protocols: []))
        var sockets: [Int32] = [-1, -1]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &sockets) == 0 else {
            throw .refused(path: files.certificate, reason: "no sockets to try it: " + String(cString: strerror(errno)))
        }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        defer { try? group.syncShutdownGracefully() }
        let served = Self.shakeHands(on: sockets[0], group) { NIOSSLServerHandler(context: server) }
        let called = Self.shakeHands(on: sockets[1], group) {
            try NIOSSLClientHandler(context: client, serverHostname: nil)
        }
        do {
            try called.wait()
            try served.wait()
        } catch {
            guard error is NIOSSLError || error is BoringSSLError else {
                throw .refused(path: files.certificate, reason: "\(error)")
            }
            throw .foreign(certificate: files.certificate, authority: files.authority)
        }
    }

    /// Succeeds when this end has verified the other one.
    private static func shakeHands(
        on socket: Int32, _ group: any EventLoopGroup, _ tls: @escaping @Sendable () throws -> any ChannelHandler
    ) -> EventLoopFuture<Void> {
        let outcome = group.next().makePromise(of: Void.self)
        ClientBootstrap(group: group)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers([try tls(), HandshakeOutcome(outcome)])
                }
            }
            .withConnectedSocket(socket)
            .whenFailure { outcome.fail($0) }
        return outcome.futureResult
    }
}

/// Tells how a connection's handshake ended.
private final class HandshakeOutcome: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let outcome: EventLoopPromise<Void>

    init(_ outcome: EventLoopPromise<Void>) { self.outcome = outcome }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted? = event as? TLSUserEvent { outcome.succeed() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { outcome.fail(error) }

    func channelInactive(context: ChannelHandlerContext) { outcome.fail(ChannelError.eof) }
}
