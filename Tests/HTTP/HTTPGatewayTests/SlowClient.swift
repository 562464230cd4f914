import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS
import Synchronization
import TestSupport

@testable import HTTPGateway

/// A client that takes nothing of its answers until it is told to.
final class SlowClient: Sendable {
    private let channel: any Channel
    private let inbox = Inbox()

    private final class Inbox: Sendable {
        let bytes = Mutex<[UInt8]>([])
        let hasTLS = Atomic(false)
        let hasEnded = Atomic(false)
    }

    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        private let inbox: Inbox

        init(_ inbox: Inbox) { self.inbox = inbox }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            inbox.bytes.withLock { $0 += unwrapInboundIn(data).readableBytesView }
        }

        func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
            if case .handshakeCompleted? = event as? TLSUserEvent { inbox.hasTLS.store(true, ordering: .relaxed) }
        }

        func channelInactive(context: ChannelHandlerContext) { inbox.hasEnded.store(true, ordering: .relaxed) }
        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }

    init(port: Int, tls: NIOSSLContext?) async throws {
        channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelOption(.socketOption(.so_rcvbuf), value: 1 << 16)
            .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 1 << 14))
            .channelInitializer { [inbox] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls { try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: nil)) }
                    try pipeline.addHandler(Handler(inbox))
                }
            }
            .connect(host: "127.0.0.1", port: port).get()
        if tls != nil { try await until("there is TLS") { inbox.hasTLS.load(ordering: .relaxed) } }
        try await channel.setOption(.autoRead, value: false).get()
    }

    func send(_ text: String) { channel.writeAndFlush(ByteBuffer(string: text), promise: nil) }

    /// Takes the beginning of what comes.
    func begin() async throws {
        try await until("something comes") {
            if inbox.bytes.withLock({ $0.isEmpty }) { channel.read() }
            return inbox.bytes.withLock { !$0.isEmpty }
        }
    }

    /// Takes what one look at the socket gives.
    func takeSome() { channel.read() }

    /// Takes everything until the connection ends.
    func rest() async throws -> [UInt8] {
        // One that has ended already has given everything.
        try? await channel.setOption(.autoRead, value: true).get()
        try await until("the connection ends") { inbox.hasEnded.load(ordering: .relaxed) }
        return inbox.bytes.withLock { $0 }
    }

    func close() { channel.close(promise: nil) }
}
