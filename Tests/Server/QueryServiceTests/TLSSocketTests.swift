import Core
import Glibc
import NIOCore
import NIOPosix
import Synchronization
import TLSServer
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// The connections of one event loop share its buffers, and none may notice.
@Suite(.serialized) struct TLSSocketTests {
    /// The server's end of a connection. `@unchecked Sendable` because it is used on the event loop only.
    private final class End: TLSSocketDelegate, @unchecked Sendable {
        let socket: TLSSocket
        var plaintext: [UInt8] = []
        var isClosed = false
        /// Runs before the bytes that have come are looked at.
        var onReceived: () -> Void = {}
        var onWritable: () -> Void = {}

        init(_ socket: TLSSocket) { self.socket = socket }

        func send(_ bytes: [UInt8]) { bytes.withUnsafeBytes { socket.send($0) } }
        func handshakeCompleted() { send([0]) }
        func writabilityChanged() { if socket.isWritable { onWritable() } }
        func closed() { isClosed = true }

        func received(_ bytes: RawSpan) {
            onReceived()
            bytes.withUnsafeBytes { plaintext += $0 }
        }
    }

    /// A listener with one event loop.
    private final class Server: Sendable {
        private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        private let ends = Mutex<[End]>([])

        /// Connects clients, each of which has received one zero.
        func connect(_ count: Int) async throws -> [(client: RawClient, end: End)] {
            let files = try Certificates.shared.get()
            let context = try TLSServerContext(try files.identity("node"), protocol: "kho/1")
            let loop = group.next()
            let buffers = try await loop.submit { NIOLoopBound(LoopBuffers(), eventLoop: loop) }.get()
            let listener = try await ServerBootstrap(group: group)
                .childChannelOption(.socketOption(.so_sndbuf), value: 16 << 10)
                .childChannelInitializer { [self] channel in
                    loop.makeCompletedFuture {
                        let end = End(try TLSSocket(channel, context: context, buffers: buffers.value))
                        try end.socket.start(end)
                        ends.withLock { $0.append(end) }
                    }
                }
                .bind(host: "127.0.0.1", port: 0).get()
            var clients: [RawClient] = []
            for _ in 0..<count {
                let client = try await RawClient(
                    port: listener.localAddress?.port ?? 0, identity: files.identity("stat"))
                try await until("the handshake is complete") { client.received == [0] }
                clients.append(client)
            }
            return zip(clients, ends.withLock { $0 }).map { ($0, $1) }
        }

        func onLoop<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async throws -> Value {
            try await group.next().submit(body).get()
        }

        func stop() async throws { try await group.shutdownGracefully() }
    }

    /// swift-nio reads a socket from within a write that fails. Here that is while another one's plaintext is in use.
    @Test func aFailingWriteLeavesAnotherConnectionsPlaintextAlone() async throws {
        let server = Server()
        let pairs = try await server.connect(2)
        let (reader, gone) = (pairs[0], pairs[1])
        let isDone = Mutex(false)
        try await server.onLoop {
            reader.end.onReceived = {
                gone.client.send(Array("foreign bytes".utf8))
                gone.client.close()
                // The loop is held, so the bytes stay in the socket. The first write after the end draws the reset.
                for _ in 0..<30_000 where !gone.end.isClosed {
                    if gone.client.isClosed { gone.end.send([1]) }
                    usleep(1_000)
                }
                isDone.withLock { $0 = true }
            }
        }
        reader.client.send(Array("own bytes".utf8))
        try await until("the bytes have come") { isDone.withLock { $0 } }
        #expect(try await server.onLoop { gone.end.isClosed })
        #expect(try await server.onLoop { String(decoding: reader.end.plaintext, as: UTF8.self) } == "own bytes")
        try await server.stop()
    }

    @Test func largeAnswersReachASlowReaderWholeAndInOrder() async throws {
        let server = Server()
        let (client, end) = try await server.connect(1)[0]
        let answers = (1...12).map { number in
            (0..<(number.isMultiple(of: 3) ? 10 : 300_000)).map { UInt8(($0 + number) % 251) }
        }
        try await client.setReading(false)
        try await server.onLoop {
            var rest = answers[...]
            end.socket.limitBacklog(toBytes: 100_000)
            end.onWritable = {
                while end.socket.isWritable, let next = rest.popFirst() { end.send(next) }
                if rest.isEmpty { end.socket.whenSent { end.socket.close() } }
            }
            end.onWritable()
        }
        #expect(try await server.onLoop { !end.socket.isWritable && end.socket.backlogBytes > 100_000 })
        try await client.setReading(true)
        try await client.waitUntilClosed()
        let isWhole = client.received == [0] + answers.joined()
        #expect(isWhole, "\(client.received.count) bytes")
        try await server.stop()
    }

    @Test func connectionsThatDoNothingAreClosedAndHarmNobody() async throws {
        let (clock, count) = (TestClock(), 300)
        let world = try await World { clock.set(&$0) }
        try await world.fill(1)
        try await until("the writer has left") { world.server.connections == 0 }
        var silent: [any Channel] = []
        for number in 0..<count {
            let channel = try await ClientBootstrap(group: world.group).connect(host: "127.0.0.1", port: world.port)
                .get()
            // Half of them stop within their first record.
            if number.isMultiple(of: 2) {
                try await channel.writeAndFlush(ByteBuffer(bytes: [22, 3, 1, 2, 0, 1])).get()
            }
            silent.append(channel)
        }
        let client = try await RawClient(world, as: "stat")
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: try world.dataset("houses"))
        for (stream, connections) in [(UInt32(1), count + 1), (2, 1)] {
            try await until("there are \(connections) connections") { world.server.connections == connections }
            try client.send(Get(preamble: preamble, key: World.key(0)), stream)
            #expect(try await client.answer(stream).opcode == Opcode.record.rawValue)
            clock.advance(milliseconds: 10_001)
            await world.server.sweep()
        }
        try await until("all have noticed") { !silent.contains { $0.isActive } }
        client.close()
        await world.stop()
    }
}
