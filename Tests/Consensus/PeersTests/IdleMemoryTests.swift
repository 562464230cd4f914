import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS
import Synchronization
import TestSupport
import TestTLS
import Testing

@testable import ServerSockets

/// A connection goes on as before after its buffers were freed.
@Suite struct IdleMemoryTests {
    /// One end of a connection, which notes what it sees.
    private final class End: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        let echoes: Bool
        let channel = Mutex<(any Channel)?>(nil)
        let received = Mutex<[UInt8]>([])
        let handshakes = Atomic(0)
        let shrinks = Atomic(0)
        /// Bytes of the buffer in which the last read came.
        let capacity = Atomic(0)

        init(echoes: Bool) { self.echoes = echoes }

        func handlerAdded(context: ChannelHandlerContext) {
            let own = context.channel
            channel.withLock { $0 = own }
        }

        func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
            if case .handshakeCompleted? = event as? TLSUserEvent { handshakes.add(1, ordering: .relaxed) }
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let buffer = Self.unwrapInboundIn(data)
            capacity.store(buffer.capacity, ordering: .relaxed)
            received.withLock { $0 += buffer.readableBytesView }
            if echoes { context.writeAndFlush(data, promise: nil) }
        }
    }

    /// Keeps back the last byte of what was written until the next write, while `isOn`.
    private final class LastByteLater: ChannelOutboundHandler, Sendable {
        typealias OutboundIn = ByteBuffer

        let isOn = Atomic(false)
        private let kept = Mutex<[UInt8]>([])

        func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
            var bytes = kept.withLock { $0 } + Self.unwrapOutboundIn(data).readableBytesView
            let last = isOn.load(ordering: .relaxed) ? [bytes.removeLast()] : []
            kept.withLock { $0 = last }
            context.write(NIOAny(ByteBuffer(bytes: bytes)), promise: promise)
        }
    }

    /// An echo server, and a client that is connected to it.
    private struct Pair {
        let server = End(echoes: true), client = End(echoes: false), wire = LastByteLater()
        private let listener: any Channel
        let channel: any Channel

        init(usesTLS: Bool) async throws {
            var contexts: (server: NIOSSLContext, client: NIOSSLContext)?
            if usesTLS {
                let certificates = try TestCertificates()
                try certificates.issue("n1", "URI:kho://tinh-demo/node/-/n1")
                let identity = try certificates.identity("n1")
                // It waits for the client's farewell for longer than a connection needs to count as idle.
                var settings = TLSConfiguration.makeServerConfiguration(
                    certificateChain: try NIOSSLCertificate.fromPEMFile(certificates.path("n1.pem")).map {
                        .certificate($0)
                    }, privateKey: .privateKey(try NIOSSLPrivateKey(file: certificates.path("n1.key"), format: .pem)))
                settings.shutdownTimeout = .seconds(3)
                contexts = (try NIOSSLContext(configuration: settings), try identity.clientContext(protocols: []))
            }
            let (server, client, wire, tls) = (server, client, wire, contexts)
            listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try IdleMemory.add(to: channel, tls: tls?.server) { server.shrinks.add(1, ordering: .relaxed) }
                        try channel.pipeline.syncOperations.addHandler(server)
                    }
                }
                .bind(host: "127.0.0.1", port: 0).get()
            channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        let pipeline = channel.pipeline.syncOperations
                        try pipeline.addHandler(wire)
                        if let tls {
                            try pipeline.addHandler(NIOSSLClientHandler(context: tls.client, serverHostname: nil))
                        }
                        try pipeline.addHandler(client)
                    }
                }
                .connect(host: "127.0.0.1", port: listener.localAddress?.port ?? 0).get()
        }

        func send(_ bytes: [UInt8]) async throws { try await channel.writeAndFlush(ByteBuffer(bytes: bytes)).get() }

        func waitForEcho(of bytes: [UInt8]) async throws {
            try await until("all is echoed") { client.received.withLock { $0.count } >= bytes.count }
            let isEqual = client.received.withLock { $0 == bytes }
            #expect(isEqual)
        }

        func end() {
            channel.close(promise: nil)
            listener.close(promise: nil)
        }
    }

    /// The connection falls idle within a TLS record.
    @Test(arguments: [true, false]) func buffersShrinkAndNoByteIsLost(usesTLS: Bool) async throws {
        let pair = try await Pair(usesTLS: usesTLS)
        defer { pair.end() }
        let large = (0..<300_000).map { UInt8($0 % 251) }, small = Array(large[..<300])
        try await pair.send(small)
        try await pair.waitForEcho(of: small)
        let shrinks = pair.server.shrinks.load(ordering: .relaxed)
        pair.wire.isOn.store(true, ordering: .relaxed)
        try await pair.send(large)
        try await until("the buffers are freed") {
            pair.server.received.withLock { $0.count } > 280_000
                && pair.server.shrinks.load(ordering: .relaxed) > shrinks
        }
        pair.wire.isOn.store(false, ordering: .relaxed)
        try await pair.send(small)
        try await pair.waitForEcho(of: small + large + small)
        let capacity = pair.server.capacity.load(ordering: .relaxed)
        #expect(capacity == (usesTLS ? 32 << 10 : 1 << 10))
        try await pair.send(large)
        try await pair.waitForEcho(of: small + large + small + large)
        let handshakes = pair.server.handshakes.load(ordering: .relaxed)
        #expect(handshakes == (usesTLS ? 1 : 0))
    }

    @Test func aConnectionThatIsClosingEndsThoughItsClientIsSilent() async throws {
        let pair = try await Pair(usesTLS: true)
        defer { pair.end() }
        let bytes = [UInt8](repeating: 7, count: 4_000)
        try await pair.send(bytes)
        try await pair.waitForEcho(of: bytes)
        // The client does not hear the server's farewell, and so does not answer it.
        try await pair.channel.pipeline.addHandler(Deaf(), position: .first).get()
        let accepted = try #require(pair.server.channel.withLock { $0 })
        accepted.close(promise: nil)
        try await until("the server's end is closed") { !accepted.isActive }
    }

    private final class Deaf: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {}
    }
}
